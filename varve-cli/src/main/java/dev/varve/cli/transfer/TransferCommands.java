package dev.varve.cli.transfer;

import dev.varve.cli.command.Subcommand;
import java.util.List;

/// The subcommands of this package.
public final class TransferCommands {
  /// In the order that help lists them.
  public static final List<Subcommand> ALL =
      List.of(
          new Subcommand("load", LoadCommand::new),
          new Subcommand("export", ExportCommand::new),
          new Subcommand("import", ImportCommand::new));

  private TransferCommands() {}
}
