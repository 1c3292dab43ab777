package dev.varve.server.http;

import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.cluster.SiteStatus;
import dev.varve.server.service.Service;

/// The metrics of replicas, shards, migrations and sites, as this node knows them.
final class ClusterMetrics {
  private ClusterMetrics() {}

  static void record(Samples samples, Service service) {
    service.replicas().forEach(replica -> replica(samples, replica));
    LayoutStatus layout = service.layout();
    if (layout != null) {
      layout(samples, layout);
    }
    SiteStatus site = service.lastSiteStatus();
    if (site.paired()) {
      site(samples, site);
    }
  }

  private static void replica(Samples all, ReplicaStatus replica) {
    Samples samples = all.with("shard", replica.shard()).with("node", replica.address());
    samples.with("role", replica.role()).flag("cluster.role", "1 for the replica's role.", true);
    samples.flag(
        "cluster.online", "1 if the replica is reachable and current.", replica.isOnline());
    samples.gauge("cluster.term", "The Raft term.", replica.term());
    samples.gauge("cluster.applied.index", "The last applied log entry.", replica.applied());
    samples.gauge("cluster.lag.entries", "Committed entries not applied yet.", replica.lag());
  }

  private static void layout(Samples all, LayoutStatus layout) {
    all.gauge(
        "cluster.version",
        "The version of the protocol between the nodes.",
        layout.cluster().version());
    for (LayoutStatus.Node node : layout.nodes()) {
      all.with("node", node.address())
          .with("release", node.release())
          .flag("cluster.release", "1 for the version of the node's software.", true);
    }
    for (LayoutStatus.ShardLoad shard : layout.shards()) {
      Samples samples = all.with("shard", shard.shard());
      samples.gauge("shard.slots", "Hash slots that the shard owns.", shard.slots());
      samples.gauge("shard.keys", "Redis keys in the shard.", shard.keys());
      samples.gauge("shard.bytes", "The size of one replica.", shard.bytes());
      samples.gauge("shard.commands.per.second", "The leader's load.", shard.commandsPerSecond());
    }
    all.gauge("migrations", "Migrations that are queued or running.", layout.migrations().size());
    all.gauge(
        "migration.pending.slots",
        "Slots that have yet to move.",
        layout.migrations().stream()
            .mapToInt(move -> move.last() - move.first() + 1 - move.slotsDone())
            .sum());
  }

  private static void site(Samples samples, SiteStatus site) {
    samples.with("role", site.role()).flag("site.role", "1 for this site's role.", true);
    samples.gauge("site.epoch", "Grows with each switchover and failover.", site.epoch());
    samples.flag("site.copying", "1 during a full copy.", site.standby().copying());
    samples.flag("site.stalled", "1 if replication reports a problem.", !site.problem().isEmpty());
    long lag = site.standby().lagMillis();
    samples.gauge(
        "site.lag.seconds",
        "The age of the standby's data; infinite if unknown.",
        lag < 0 ? Double.POSITIVE_INFINITY : lag / 1e3);
  }
}
