package dev.varve.cli.cluster;

import dev.varve.cli.command.Subcommand;
import java.util.List;

/// The subcommands of this package.
public final class ClusterCommands {
  /// In the order that help lists them.
  public static final List<Subcommand> ALL =
      List.of(
          new Subcommand("cluster", ClusterCommand::new), new Subcommand("site", SiteCommand::new));

  private ClusterCommands() {}
}
