package dev.varve.cli.cluster;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.VarveCommand;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.SiteStatus;
import dev.varve.server.redis.client.RemoteCluster;
import dev.varve.server.redis.client.RemoteSites;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Administers replication between two clusters.
@Command(
    name = "site",
    header = "Replicate a cluster to a second site.",
    description =
        "Each command concerns the site of the node at --server, the one running in -d, or"
            + " 127.0.0.1:7000.")
final class SiteCommand {
  private final VarveCommand root;
  private final SiteReport report;

  SiteCommand(VarveCommand root) {
    this.root = root;
    this.report = new SiteReport(root.console());
  }

  @Command(
      name = "status",
      header = "Show the roles of both sites and the lag.",
      description = "Exits with 1 unless a standby is following the primary.")
  int status() {
    SiteStatus status = call(RemoteSites::status);
    report.print(status);
    return status.standby().lagMillis() >= 0
            && !status.standby().copying()
            && status.problem().isEmpty()
        ? ExitCode.DONE
        : ExitCode.DIFFERS;
  }

  @Command(
      name = "follow",
      header = "Make this cluster the standby of another.",
      description = "Both need the same cluster key; see --key of 'cluster init'.")
  void follow(
      @Parameters(
              paramLabel = "PEER",
              arity = "1..*",
              description = "The host and peer port of a node of the primary, such as db1:17000.")
          List<String> peers,
      @Option(
              names = "--discard-data",
              description = "Confirm that the primary's data and users replace this site's.")
          boolean discard) {
    report.print(call(sites -> sites.follow(peers, discard)));
  }

  @Command(name = "switchover", header = "Make this standby the primary, losing nothing.")
  void switchOver() {
    report.print(call(RemoteSites::switchOver));
  }

  @Command(
      name = "failover",
      header = "Make this site the primary while the other is unavailable.",
      description = "Without --accept-data-loss, only states what would be lost.")
  void failOver(
      @Option(
              names = "--accept-data-loss",
              description = "Confirm that writes which this site has not received are lost.")
          boolean accepted) {
    if (!accepted) {
      throw new UsageException(SiteReport.failoverRisk(call(RemoteSites::status)));
    }
    report.print(call(RemoteSites::failOver));
  }

  @Command(
      name = "detach",
      header = "End the pairing; this cluster then accepts writes.",
      description = "The other site keeps its role and is not fenced.")
  void detach() {
    report.print(call(RemoteSites::detach));
  }

  private SiteStatus call(Function<RemoteSites, SiteStatus> command) {
    try (RemoteCluster node = new ClusterCommand(root).connect()) {
      return command.apply(node.sites());
    }
  }
}
