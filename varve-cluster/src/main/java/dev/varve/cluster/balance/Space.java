package dev.varve.cluster.balance;

import java.util.List;
import java.util.Map;

/// The free disk space of the nodes, as a plan moves slots.
///
/// @param free by node
/// @param voters those with a bound, by shard
record Space(Map<Integer, Long> free, Map<Integer, List<Integer>> voters) {
  private List<Integer> nodes(int shard) {
    return voters.getOrDefault(shard, List.of());
  }

  private long freeOn(int node) {
    return free.getOrDefault(node, 0L);
  }

  /// A node of both shards gains nothing, but it holds a chunk twice while that moves.
  boolean fits(long bytes, int from, int to) {
    for (int node : nodes(to)) {
      if (freeOn(node) < bytes && (freeOn(node) < 0 || !nodes(from).contains(node))) {
        return false;
      }
    }
    return true;
  }

  /// Returns whether one of a shard's nodes holds too much.
  boolean isShort(int shard) {
    return nodes(shard).stream().anyMatch(node -> freeOn(node) < 0);
  }

  void move(long bytes, int from, int to) {
    if (bytes > 0) {
      nodes(from).forEach(node -> free.merge(node, bytes, Long::sum));
      nodes(to).forEach(node -> free.merge(node, -bytes, Long::sum));
    }
  }
}
