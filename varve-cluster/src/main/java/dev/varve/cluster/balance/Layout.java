package dev.varve.cluster.balance;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The state of a cluster, as the balancer needs it.
///
/// @param nodes the nodes that may vote; a voter that is not listed counts as dead
/// @param slots every hash slot, by number
/// @param replicas how many voters a shard should have
public record Layout(List<Node> nodes, List<Shard> shards, List<Slot> slots, int replicas) {
  /// Whether a node may keep and receive replicas.
  public enum State {
    UP,
    /// Unreachable for a short time. It keeps its replicas and receives none.
    DOWN,
    /// Unreachable for long enough to be replaced.
    DEAD,
    /// Reachable, and to give up its replicas.
    LEAVING
  }

  /// A node. Nodes with the same zone are expected to fail together.
  ///
  /// @param id any number but zero
  /// @param freeBytes how much more it may hold; negative if it should give some up
  public record Node(int id, String zone, State state, long freeBytes) {
    private static final long UNBOUNDED = Long.MAX_VALUE / 2;

    /// Creates a node without a bound.
    public Node(int id, String zone, State state) {
      this(id, zone, state, UNBOUNDED);
    }

    boolean isBounded() {
      return freeBytes != UNBOUNDED;
    }
  }

  /// A Raft group.
  ///
  /// @param leader the id of the leading node, or zero if unknown
  /// @param draining whether the shard is to give up all its slots
  /// @param bytes the size of one replica
  public record Shard(int id, List<Integer> voters, int leader, boolean draining, long bytes) {
    /// Creates an empty shard.
    public Shard(int id, List<Integer> voters, int leader, boolean draining) {
      this(id, voters, leader, draining, 0);
    }

    public Shard {
      voters = List.copyOf(voters);
    }
  }

  /// A hash slot.
  ///
  /// @param load operations per second
  public record Slot(int shard, long bytes, double load) {
    public Slot {
      if (bytes < 0 || load < 0 || !Double.isFinite(load)) {
        throw new IllegalArgumentException("a slot's size and load must be finite and at least 0");
      }
    }
  }

  public Layout {
    nodes = List.copyOf(nodes);
    shards = List.copyOf(shards);
    slots = List.copyOf(slots);
    if (replicas < 1) {
      throw new IllegalArgumentException("a shard needs at least one replica, not " + replicas);
    }
    Set<Integer> ids = shards.stream().map(Shard::id).collect(Collectors.toSet());
    if (ids.size() != shards.size()
        || nodes.stream().map(Node::id).filter(id -> id != 0).distinct().count() != nodes.size()) {
      throw new IllegalArgumentException("ids must be distinct, and no node may have id 0");
    }
    if (!slots.stream().allMatch(slot -> ids.contains(slot.shard()))) {
      throw new IllegalArgumentException("a slot belongs to an unknown shard");
    }
  }
}
