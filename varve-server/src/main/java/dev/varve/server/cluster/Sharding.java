package dev.varve.server.cluster;

import dev.varve.kv.Store;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The shards of a cluster, as one server sees them. Shard 0 is on every node; it owns all slots
/// until others are added.
///
/// @threads safe
public interface Sharding {
  /// Returns whether shards besides shard 0 exist.
  boolean isSharded();

  /// Returns a number that identifies a restored cluster, and 0 for any other.
  default long history() {
    return 0;
  }

  /// Returns the last known owner of a slot. Only the shard itself knows for certain.
  int shardOf(int slot);

  /// Returns the last known slot map, in slot order.
  List<LayoutStatus.Range> slots();

  /// Returns the ids of all running shards in ascending order.
  List<Integer> shards();

  /// Returns whether a shard has been deleted. It had no undelivered decision then.
  boolean isDeleted(int shard);

  /// Returns whether a shard has given up its last slot and is to be deleted, or has been.
  boolean isLeaving(int shard);

  /// Returns whether the local replica may evaluate commands in this committer term.
  boolean leads(int shard, long term);

  /// Returns the client address of the leader, or null unless it is another, reachable node.
  @Nullable String remoteLeader(int shard);

  /// Returns whether the local replica is within the staleness bound.
  boolean isFresh(int shard);

  /// Returns the index of the last log entry that the local replica has applied.
  long appliedIndex(int shard);

  /// Passes a request to the server on the shard's presumed leader, which may be this node. Fails
  /// with [dev.varve.server.writepath.NotCommittedException] if the request was not sent.
  CompletableFuture<byte[]> send(int shard, byte[] request);

  /// Returns the error with which this cluster rejects all writes, or null.
  @Nullable String writeRefusal();

  /// Returns whether a standby's shard lacks changes that its other shards may already show.
  boolean isSealed(int shard);

  /// Reports a step of a protocol, at which the fault harness may end the process.
  void reached(String step);

  /// Returns the slot map, the load and the migrations.
  LayoutStatus layout();

  /// Plans, and unless `dryRun` starts, the moves that balance the cluster. Returns one line each.
  ///
  /// @param shards the number of data shards to have, or 0 to keep it
  /// @param replicas the number of replicas for each, or 0 to keep it
  List<String> rebalance(int shards, int replicas, boolean dryRun);

  /// Queues the migration of the slots from `first` to `last`.
  void migrate(int first, int last, int shard);

  /// Cancels all migrations. Slots that have moved stay where they are.
  void cancelMigrations();

  /// Limits the bytes that a migration copies per second.
  void limitMigrations(long bytesPerSecond);

  /// Passes `use` a temporary store with a copy of shard 0.
  <T> T withCopyOfFirstShard(Function<Store, T> use);
}
