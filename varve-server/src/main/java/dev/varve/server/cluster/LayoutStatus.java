package dev.varve.server.cluster;

import java.util.List;

/// Where a cluster's slots and load are, and what is moving.
///
/// @param balancing whether replicas, leaders or slots are still to be moved
/// @param waits the moves that are held up
public record LayoutStatus(
    List<Range> slots,
    List<ShardLoad> shards,
    List<Node> nodes,
    List<Move> migrations,
    boolean balancing,
    Identity cluster,
    List<Wait> waits) {

  /// Returns a copy that names no key.
  public LayoutStatus withoutHotKeys() {
    return new LayoutStatus(
        slots,
        shards.stream()
            .map(each ->
                new ShardLoad(
                    each.shard,
                    each.slots,
                    each.keys,
                    each.bytes,
                    each.commandsPerSecond,
                    List.of()))
            .toList(),
        nodes,
        migrations,
        balancing,
        cluster,
        waits);
  }

  /// Work that is held up. The two parts form the sentence "SUBJECT waits for CAUSE".
  public record Wait(String subject, String cause) {
    /// Describes the move of the `keys` or the `rows` of some slots.
    public static Wait ofMove(String what, int first, int last, int from, int to, String cause) {
      return new Wait(
          "moving the %s of slots %s-%s from shard %s to %s".formatted(what, first, last, from, to),
          cause);
    }

    @Override
    public String toString() {
      return subject + " waits for " + cause;
    }
  }

  /// Names a cluster.
  ///
  /// @param id empty until the node has learned it
  /// @param version that of the protocol between the nodes
  public record Identity(String id, int version) {}

  /// Consecutive slots of one shard.
  public record Range(int first, int last, int shard) {}

  /// The size and load of a shard, as its leader last reported them.
  ///
  /// @param slots how many it owns
  /// @param bytes the size of its data files and memtables
  public record ShardLoad(
      int shard, int slots, long keys, long bytes, long commandsPerSecond, List<HotKey> hotKeys) {}

  /// A frequently used key. The rate is estimated from a sample.
  public record HotKey(String key, long commandsPerSecond) {}

  /// A member of the cluster.
  ///
  /// @param state `online`, `unreachable` or `leaving`
  /// @param release the version of its software; empty if unknown
  /// @param keys the ids of the cluster keys that it trusts, beginning with the one that it uses
  public record Node(
      String id, String address, String zone, String state, String release, List<String> keys) {

    /// Creates the status of a node whose software is unknown.
    public Node(String id, String address, String zone, String state) {
      this(id, address, zone, state, "", List.of());
    }
  }

  /// A migration of the slots `first` to `last` between two shards.
  ///
  /// @param id 0 if only SQL rows move, to the shard that has the slots
  /// @param state `queued`, `moving rows`, `copying`, `switching` or `cancelling`
  public record Move(
      int id,
      int first,
      int last,
      int from,
      int to,
      int slotsDone,
      long bytesCopied,
      String state) {}
}
