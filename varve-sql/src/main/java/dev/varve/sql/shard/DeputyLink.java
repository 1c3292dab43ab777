package dev.varve.sql.shard;

/// Connects a follower's database to the shards on which it coordinates transactions.
///
/// @threads safe
public interface DeputyLink extends ShardCalls {
  /// Waits until the copy of shard 0 has every acknowledged commit, or throws.
  void catchUp();
}
