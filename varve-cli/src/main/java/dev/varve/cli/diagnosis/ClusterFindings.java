package dev.varve.cli.diagnosis;

import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;

/// What an operator should know or do about a cluster, for `cluster status` and `doctor`.
public final class ClusterFindings {
  private ClusterFindings() {}

  /// Returns the ids of the keys that any node trusts.
  public static List<String> keys(LayoutStatus layout) {
    return layout.nodes().stream().flatMap(node -> node.keys().stream()).distinct().toList();
  }

  /// Returns one line for each finding.
  public static List<String> of(List<ReplicaStatus> replicas, LayoutStatus layout) {
    List<String> lines = new ArrayList<>();
    replicas.stream()
        .filter(each -> !each.problem().isEmpty())
        .map(each -> each.address() + ": " + each.problem())
        .distinct()
        .forEach(lines::add);
    replicas.stream()
        .filter(each -> each.shard() == 0 && !each.isReachable() && each.problem().isEmpty())
        .forEach(each ->
            lines.add(
                "%s is unreachable; start it, or run 'varve cluster remove %s' if it will not return"
                    .formatted(each.address(), each.id())));
    layout.waits().forEach(wait -> lines.add(wait.toString().replaceAll("\\p{C}", "?")));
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
}
