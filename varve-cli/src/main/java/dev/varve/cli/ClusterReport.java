package dev.varve.cli;

import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Table;
import dev.varve.kv.ByteSize;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.ReplicaStatus;
import java.util.List;
import java.util.Set;

/// Prints the results of `cluster status` and `cluster verify`, and returns their exit codes.
record ClusterReport(Console console) {
  int status(List<ReplicaStatus> replicas) {
    Table table =
        new Table("", "llllrrr").row("id", "node", "role", "state", "term", "applied", "lag");
    for (ReplicaStatus each : replicas) {
      if (console.isJson()) {
        console.json(
            new JsonLine()
                .put("shard", each.shard())
                .put("id", each.id())
                .put("node", each.address())
                .put("peerPort", each.peerPort())
                .put("role", each.role())
                .put("state", each.state())
                .put("term", each.term())
                .put("applied", each.applied())
                .put("lag", each.lag())
                .put("snapshotReceived", each.snapshotReceived())
                .put("snapshotBytes", each.snapshotBytes()));
      }
      table.row(
          each.id(),
          each.address(),
          each.role(),
          state(each),
          "" + each.term(),
          "" + each.applied(),
          "" + each.lag());
    }
    if (!console.isJson()) {
      console.table(table);
    }
    return replicas.stream().allMatch(ReplicaStatus::isOnline)
            && replicas.stream().anyMatch(ReplicaStatus::isLeader)
        ? ExitCode.DONE
        : ExitCode.DIFFERS;
  }

  static String state(ReplicaStatus replica) {
    return replica.snapshotBytes() == 0
        ? replica.state()
        : "snapshot "
            + 10 * replica.snapshotReceived() / replica.snapshotBytes() * 10
            + "% of "
            + ByteSize.ofBytes(replica.snapshotBytes()).rounded();
  }

  int checksums(Cluster.Checksums sums) {
    boolean equal =
        Set.copyOf(sums.byAddress().values()).size() == 1 && !sums.byAddress().containsValue("");
    if (console.isJson()) {
      console.json(
          new JsonLine()
              .put("index", sums.index())
              .put("equal", equal)
              .put("checksums", sums.byAddress()));
    } else {
      sums.byAddress()
          .forEach((node, sum) -> console.line(node + "  " + (sum.isEmpty() ? "no answer" : sum)));
      console.line(
          (equal ? "all replicas match" : "not all replicas match") + " at index " + sums.index());
    }
    return equal ? ExitCode.DONE : ExitCode.DIFFERS;
  }
}
