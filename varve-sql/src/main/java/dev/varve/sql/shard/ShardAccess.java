package dev.varve.sql.shard;

import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The shards of a cluster, as one statement on the coordinator sees them.
///
/// The statement has a counterpart on each shard that it calls: a statement with one snapshot, in a
/// branch of the transaction. Counterparts complete, restart, roll back and close with the
/// statement, so a query can still be read after its transaction has committed.
///
/// @threads the statement's
public interface ShardAccess {
  /// The coordinator's own shard. Calls to it run on the caller's thread, in the statement itself.
  int LOCAL = 0;

  /// Declares all slots that the statement may read, before it reads or changes anything. Their
  /// shards and the local one are then seen at one consistent cut. The statement may be restarted.
  void read(BitSet slots);

  /// Keeps these slots from moving until the transaction ends. It precedes each call that changes
  /// or locks their rows. The statement is restarted if one has moved since its snapshot.
  void write(BitSet slots);

  /// Keeps all slots from moving, and shards from joining, until the transaction ends.
  void writeAll();

  /// Returns the shard that holds a slot's rows for this statement.
  int shardOf(int slot);

  /// Returns the shards that have the distributed tables, in ascending order.
  List<Integer> shards();

  /// Passes a request to the [Handler] of a shard's counterpart. Calls to one shard run in order.
  ///
  /// @param last whether the statement will not call this shard again, which can save messages
  CompletableFuture<byte[]> call(int shard, byte[] request, boolean last);

  /// Waits for the result of a call, and throws the shard's error or the statement's cancellation.
  byte[] await(CompletableFuture<byte[]> call);

  /// Serves the calls to one counterpart.
  interface Handler extends AutoCloseable {
    /// Returns the reply to a request.
    byte[] handle(byte[] request);

    @Override
    void close();
  }
}
