package dev.varve.cli.server;

import dev.varve.cli.command.Subcommand;
import java.util.List;

/// The subcommands of this package.
public final class ServerCommands {
  /// In the order that help lists them.
  public static final List<Subcommand> ALL =
      List.of(
          new Subcommand("serve", ServeCommand::new),
          new Subcommand("record", RecordCommand::new),
          new Subcommand("sync", SyncCommand::new));

  private ServerCommands() {}
}
