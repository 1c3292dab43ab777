package dev.varve.cli.backup;

import dev.varve.cli.command.Subcommand;
import java.util.List;

/// The subcommands of this package.
public final class BackupCommands {
  /// In the order that help lists them.
  public static final List<Subcommand> ALL =
      List.of(
          new Subcommand("checkpoint", CheckpointCommand::new),
          new Subcommand("backup", BackupCommand::new),
          new Subcommand("backups", BackupsCommand::new),
          new Subcommand("restore", RestoreCommand::new),
          new Subcommand("prune", PruneCommand::new));

  private BackupCommands() {}
}
