package dev.varve.sql.shard;

/// What a follower's database needs from its cluster to coordinate transactions.
///
/// @threads safe
public interface DeputyLink extends ShardCalls {
  /// Waits until the copy of shard 0 has every acknowledged commit, or throws.
  void catchUp();
}
