package dev.varve.sql.shard;

import java.util.concurrent.CompletableFuture;

/// Sends a database's requests to the leaders of the shards.
///
/// @threads safe
public interface ShardCalls {
  /// Passes a request to the leader of a shard: to the `ShardCoordinator` for shard 0, and
  /// otherwise to a `ShardHost`. The reply is empty if the request was certainly not delivered. If
  /// the future fails, it may have been.
  CompletableFuture<byte[]> send(int shard, byte[] request);

  /// Returns whether this node has kept the database's role without a break, as far as it knows.
  boolean isCurrent();
}
