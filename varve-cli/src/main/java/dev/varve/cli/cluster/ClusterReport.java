package dev.varve.cli.cluster;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Table;
import dev.varve.cli.diagnosis.ClusterFindings;
import dev.varve.kv.ByteSize;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Prints the results of the `cluster` commands, and returns their exit codes.
record ClusterReport(Console console) {
  void plan(List<String> steps) {
    if (console.isJson()) {
      console.json(new JsonLine().put("plan", steps));
    } else {
      (steps.isEmpty() ? List.of("the cluster is balanced") : steps).forEach(console::line);
    }
    console.flush();
  }

  int status(List<ReplicaStatus> replicas, LayoutStatus layout) {
    Map<String, LayoutStatus.Node> nodes = new HashMap<>();
    layout.nodes().forEach(node -> nodes.put(node.id(), node));
    Table table =
        new Table("", "rlllllrrrl")
            .row(
                "shard", "id", "node", "zone", "role", "state", "term", "applied", "lag",
                "release");
    for (ReplicaStatus each : replicas) {
      LayoutStatus.Node node =
          nodes.getOrDefault(each.id(), new LayoutStatus.Node(each.id(), each.address(), "", ""));
      if (console.isJson()) {
        console.json(
            new JsonLine()
                .put("shard", each.shard())
                .put("id", each.id())
                .put("node", each.address())
                .put("zone", node.zone())
                .put("peerPort", each.peerPort())
                .put("role", each.role())
                .put("state", each.state())
                .put("term", each.term())
                .put("applied", each.applied())
                .put("lag", each.lag())
                .put("snapshotReceived", each.snapshotReceived())
                .put("snapshotBytes", each.snapshotBytes())
                .put("problem", each.problem())
                .put("cluster", layout.cluster().id())
                .put("clusterVersion", layout.cluster().version())
                .put("release", node.release())
                .put("keys", node.keys()));
      }
      table.row(
          "" + each.shard(),
          each.id(),
          each.address(),
          node.zone(),
          each.role(),
          state(each),
          "" + each.term(),
          "" + each.applied(),
          "" + each.lag(),
          node.release());
    }
    if (!console.isJson()) {
      console.table(table);
    }
    if (!console.isJson() || layout.shards().size() > 1) {
      shards(layout);
    }
    if (!console.isJson()) {
      notes(replicas, layout);
    }
    return replicas.stream().allMatch(each -> each.isOnline() && each.problem().isEmpty())
            && replicas.stream().filter(ReplicaStatus::isLeader).count() == layout.shards().size()
        ? ExitCode.DONE
        : ExitCode.DIFFERS;
  }

  private void notes(List<ReplicaStatus> replicas, LayoutStatus layout) {
    LayoutStatus.Identity cluster = layout.cluster();
    List<String> keys = ClusterFindings.keys(layout);
    console.line("");
    console.line(
        cluster.id().isEmpty()
            ? "cluster version " + cluster.version() + "; this node has not learned its id yet"
            : "cluster "
                + cluster.id()
                + ", version "
                + cluster.version()
                + (keys.size() == 1 ? ", key " + keys.getFirst() : ""));
    ClusterFindings.of(replicas, layout).forEach(console::line);
  }

  private void shards(LayoutStatus layout) {
    Table table =
        new Table("", "rrrrrl").row("shard", "slots", "keys", "size", "commands/s", "hot keys");
    for (LayoutStatus.ShardLoad shard : layout.shards()) {
      List<String> hot =
          shard.hotKeys().stream()
              .map(key ->
                  key.key().replaceAll("\\p{C}", "?") + " (" + key.commandsPerSecond() + "/s)")
              .toList();
      table.row(
          "" + shard.shard(),
          "" + shard.slots(),
          "" + shard.keys(),
          "" + ByteSize.ofBytes(shard.bytes()).rounded(),
          "" + shard.commandsPerSecond(),
          String.join(", ", hot));
      if (console.isJson()) {
        console.json(
            new JsonLine()
                .put("shard", shard.shard())
                .put("slots", shard.slots())
                .put("keys", shard.keys())
                .put("bytes", shard.bytes())
                .put("commandsPerSecond", shard.commandsPerSecond())
                .put("hotKeys", shard.hotKeys().stream().map(LayoutStatus.HotKey::key).toList()));
      }
    }
    if (!console.isJson()) {
      console.line("");
      console.table(table);
      layout.nodes().stream()
          .filter(node -> node.state().equals("leaving"))
          .forEach(node -> console.line(node.address() + " is leaving"));
    }
    layout.migrations().forEach(this::migration);
    if (console.isJson()) {
      layout
          .waits()
          .forEach(wait ->
              console.json(new JsonLine().put("waiting", wait.subject()).put("for", wait.cause())));
    }
  }

  private void migration(LayoutStatus.Move move) {
    if (console.isJson()) {
      console.json(
          new JsonLine()
              .put("migration", move.id())
              .put("first", move.first())
              .put("last", move.last())
              .put("from", move.from())
              .put("to", move.to())
              .put("slotsDone", move.slotsDone())
              .put("bytesCopied", move.bytesCopied())
              .put("state", move.state()));
    } else if (move.id() == 0) {
      console.line(
          "slots %s-%s from shard %s to %s: %s"
              .formatted(move.first(), move.last(), move.from(), move.to(), move.state()));
    } else {
      console.line(
          "slots %s-%s from shard %s to %s: %s, %s slots done, %s copied"
              .formatted(
                  move.first(),
                  move.last(),
                  move.from(),
                  move.to(),
                  move.state(),
                  move.slotsDone(),
                  ByteSize.ofBytes(move.bytesCopied()).rounded()));
    }
  }

  static String state(ReplicaStatus replica) {
    return replica.snapshotBytes() == 0
        ? replica.state()
        : "snapshot "
            + 10 * replica.snapshotReceived() / replica.snapshotBytes() * 10
            + "% of "
            + ByteSize.ofBytes(replica.snapshotBytes()).rounded();
  }

  int checksums(int shard, Cluster.Checksums sums) {
    boolean equal =
        Set.copyOf(sums.byAddress().values()).size() == 1 && !sums.byAddress().containsValue("");
    if (console.isJson()) {
      console.json(
          new JsonLine()
              .put("shard", shard)
              .put("index", sums.index())
              .put("equal", equal)
              .put("checksums", sums.byAddress()));
    } else {
      sums.byAddress()
          .forEach((node, sum) -> console.line(node + "  " + (sum.isEmpty() ? "no answer" : sum)));
      console.line(
          (equal ? "all replicas match" : "not all replicas match")
              + " in shard "
              + shard
              + " at index "
              + sums.index());
    }
    return equal ? ExitCode.DONE : ExitCode.DIFFERS;
  }
}
