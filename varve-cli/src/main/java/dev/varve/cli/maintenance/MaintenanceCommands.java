package dev.varve.cli.maintenance;

import dev.varve.cli.command.Subcommand;
import java.util.List;

/// The subcommands of this package.
public final class MaintenanceCommands {
  /// In the order that help lists them.
  public static final List<Subcommand> ALL =
      List.of(
          new Subcommand("keyspaces", KeyspacesCommand::new),
          new Subcommand("drop", DropCommand::new),
          new Subcommand("compact", CompactCommand::new),
          new Subcommand("options", OptionsCommand::new),
          new Subcommand("switch", SwitchCommand::new),
          new Subcommand("prepared", PreparedCommand::new),
          new Subcommand("snapshots", SnapshotsCommand::new));

  private MaintenanceCommands() {}
}
