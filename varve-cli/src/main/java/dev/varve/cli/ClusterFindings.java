package dev.varve.cli;

import dev.varve.cli.text.Amounts;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What an operator should know or do about a cluster, for `cluster status` and `doctor`.
final class ClusterFindings {
  private ClusterFindings() {}

  /// Returns the ids of the keys that any node trusts.
  static List<String> keys(LayoutStatus layout) {
    return layout.nodes().stream().flatMap(node -> node.keys().stream()).distinct().toList();
  }

  /// Returns one line for each finding.
  static List<String> of(List<ReplicaStatus> replicas, LayoutStatus layout) {
    List<String> lines = new ArrayList<>();
    replicas.stream()
        .filter(each -> !each.problem().isEmpty())
        .map(each -> each.address() + ": " + each.problem())
        .distinct()
        .forEach(lines::add);
    replicas.stream()
        .filter(each -> each.shard() == 0 && !each.isReachable() && each.problem().isEmpty())
        .forEach(
            each ->
                lines.add(
                    "%s is unreachable; start it, or run 'varve cluster remove %s' if it will not return"
                        .formatted(each.address(), each.id())));
    int newest = layout.nodes().stream().mapToInt(ClusterFindings::supported).max().orElse(0);
    List<String> old =
        layout.nodes().stream()
            .filter(node -> supported(node) != 0 && supported(node) < newest)
            .map(LayoutStatus.Node::address)
            .sorted()
            .toList();
    if (!old.isEmpty()) {
      lines.add(
          "cluster version " + newest + " waits for the upgrade of " + String.join(", ", old));
    }
    if (keys(layout).size() > 1) {
      lines.add(
          "the nodes trust the keys "
              + String.join(", ", keys(layout))
              + "; unless a rotation is running, repeat 'varve cluster rotate-key'");
    }
    return lines;
  }

  /// As [#of], with advice on a cluster that works.
  static List<String> withAdvice(List<ReplicaStatus> replicas, LayoutStatus layout) {
    List<String> lines = new ArrayList<>(of(replicas, layout));
    long voters =
        replicas.stream()
            .filter(each -> each.shard() == 0 && !each.role().equals("learner"))
            .count();
    if (voters < 3) {
      lines.add("with fewer than three voters it cannot lose a node; add nodes");
    }
    if (layout.nodes().stream()
            .map(LayoutStatus.Node::release)
            .filter(each -> !each.isEmpty())
            .distinct()
            .count()
        > 1) {
      lines.add("the nodes run different releases; see 'varve cluster status'");
    }
    return lines;
  }

  /// Explains what the option `disk` bounds on the node that answered, if it is set.
  static Optional<String> onDiskBound(List<ReplicaStatus> replicas, long boundBytes) {
    long stores = replicas.stream().filter(ReplicaStatus::self).count();
    return boundBytes == 0
        ? Optional.empty()
        : Optional.of(
            "store.disk bounds each shard, not the node: with %s, this node's data can take %s, plus the Raft log and snapshots; to bound the node, give it a volume of its own"
                .formatted(Amounts.count(stores, "shard"), Amounts.bytes(stores * boundBytes)));
  }

  private static int supported(LayoutStatus.Node node) {
    return node.supported() == null ? 0 : node.supported();
  }
}
