package dev.varve.sql.storage.commit;

import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.util.concurrent.CompletableFuture;

/// Applies validated batches, to the local store or through a replicated log.
public interface CommitTarget {
  /// Returns the local store, which SQL uses for reads, memory reservations and spill files.
  Store store();

  /// Returns whether a commit depends on no other node, so that closing may wait for one.
  default boolean isLocal() {
    return true;
  }

  /// Returns whether the transaction that this thread is committing may go to [#submit]. If not,
  /// its batch is built after all earlier ones are visible, and no later batch is built until
  /// [#commit] returns or throws.
  default boolean mayPipeline() {
    return false;
  }

  /// Starts to apply a batch, which is visible and durable together, when the result completes.
  /// Batches take effect in the order of the calls of this method and [#commit]. If the result
  /// fails, so must all later commits. If the call throws, the batch has no effect.
  default CompletableFuture<Void> submit(WriteBatch batch) {
    throw new UnsupportedOperationException("this storage applies one batch at a time");
  }

  /// Like [#submit], for a batch that may wait for the next one, or briefly for [#flush].
  default CompletableFuture<Void> submitLater(WriteBatch batch) {
    return submit(batch);
  }

  /// Starts the batches of [#submitLater].
  default void flush() {}

  /// Applies a batch atomically. It is visible on return, and durable when the result completes.
  /// Calls never overlap. The sync may start only when the result is joined or gets a dependent
  /// stage.
  ///
  /// @param alone true if no other transaction is writing. The call may then sync before it
  ///   returns; otherwise commits should share a sync.
  default CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
    CommitAdditions.addTo(batch);
    if (alone) {
      store().write(batch);
      return CompletableFuture.completedFuture(null);
    }
    long sequence = store().writeUnsynced(batch);
    return switch (store().options().durability()) {
      case SYNC, GROUP -> new DeferredSync(store(), sequence);
      case PERIODIC, NONE -> CompletableFuture.completedFuture(null);
    };
  }
}
