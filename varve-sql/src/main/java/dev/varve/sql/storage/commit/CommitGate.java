package dev.varve.sql.storage.commit;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.row.PendingBatch;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Fits a data shard's commit into the cluster's protocol. A step may wait, or throw to abort.
///
/// @threads the transaction's
public interface CommitGate {
  /// What is stored as an intent before the outcome is known.
  enum Intent {
    NONE,
    /// The writes, which their key locks keep valid. The gate validates the reads.
    KEYS,
    /// The finished batch, which the commit lock keeps valid.
    BATCH
  }

  /// Returns what the gate stores.
  Intent intent();

  /// Receives the transaction's own writes, before the commit lock is taken.
  default void written(WriteBatch batch) {}

  /// Receives the finished batch under the commit lock. The batch is committed next.
  void finished(WriteBatch batch);

  /// Returns the finished batch for reading, if it will take effect even after a crash.
  default @Nullable PendingBatch promised(WriteBatch batch) {
    return null;
  }

  /// Reports that such a batch is stored only when a future succeeds, possibly after [#ended].
  default void storedLater(CompletableFuture<Void> stored) {}

  /// Reports that the commit has failed, while the transaction still has its locks.
  default void failed(Throwable cause) {}

  /// Reports that the transaction has ended and released its locks.
  void ended();
}
