package dev.varve.sql.storage.commit;

import dev.varve.kv.Store;
import java.util.concurrent.CompletableFuture;

/// The durability of a visible commit. A joining thread syncs the log or shares a sync, so no
/// thread is woken under the commit lock.
///
/// @threads safe
final class DeferredSync extends CompletableFuture<Void> {
  private final Store store;
  private final long sequence;

  DeferredSync(Store store, long sequence) {
    this.store = store;
    this.sequence = sequence;
  }

  @Override
  public Void join() {
    if (!isDone()) {
      try {
        store.syncThrough(sequence);
        complete(null);
      } catch (RuntimeException e) {
        completeExceptionally(e);
      }
    }
    return super.join();
  }

  /// A dependent stage completes even if no thread joins this future.
  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    var _ =
        store
            .whenDurable(sequence)
            .handle(
                (_, failure) -> failure == null ? complete(null) : completeExceptionally(failure));
    return new CompletableFuture<>();
  }
}
