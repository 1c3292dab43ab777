package dev.varve.sql.shard;

import dev.varve.kv.SortedRun;
import dev.varve.kv.WriteBatch;
import java.util.concurrent.Executor;

/// What the database of a shard's leader needs from its cluster, for one term as the leader.
///
/// @threads safe
public interface ShardLink extends ShardCalls, StoredRuns {
  /// Returns the shard that this database leads.
  int shard();

  /// Throws unless a majority confirms that no other node had become the leader before this call.
  void confirmReads();

  /// Throws if the storage would reject a batch.
  void check(WriteBatch batch);

  /// Returns the id under which the shard stores a run.
  long idOf(SortedRun run);

  /// Commits the batch of an intent, even if tables have reached a memory limit since its [#check].
  void commitDecided(WriteBatch batch);

  /// Makes the storage reject all further commits, so that the database is opened again.
  void resign();

  /// Returns threads on which statements may block.
  Executor workers();

  /// Returns the shard to which the cluster's layout gives a slot.
  int plannedShard(int slot);

  /// Returns whether the cluster has deleted a shard, or may do so once its rows have left.
  boolean isLeaving(int shard);

  /// Reports a step of the protocol, at which a test may cause a fault.
  void reached(String step);
}
