package dev.varve.cli.encryption;

import dev.varve.cli.command.Subcommand;
import java.util.List;

/// The subcommands of this package.
public final class EncryptionCommands {
  /// In the order that help lists them.
  public static final List<Subcommand> ALL =
      List.of(
          new Subcommand("keygen", KeygenCommand::new),
          new Subcommand("encrypt", EncryptCommand::new),
          new Subcommand("rotate-key", RotateKeyCommand::new));

  private EncryptionCommands() {}
}
