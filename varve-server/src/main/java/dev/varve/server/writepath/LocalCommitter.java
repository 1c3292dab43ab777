package dev.varve.server.writepath;

import dev.varve.kv.Durability;
import dev.varve.kv.Store;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.WriteBatch;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Commits to the local store, at the store's durability.
public final class LocalCommitter implements Committer {
  private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(true);

  private final Store store;
  private final boolean waitsForSync;
  private volatile CompletableFuture<?> lastCommit = DONE;

  public LocalCommitter(Store store) {
    this.store = store;
    Durability durability = store.options().durability();
    this.waitsForSync = durability == Durability.SYNC || durability == Durability.GROUP;
  }

  @Override
  public long term() {
    return 0;
  }

  @Override
  public CompletableFuture<?> commit(long term, WriteBatch batch) {
    return write(batch, () -> store.whenDurable(store.writeAsync(batch)));
  }

  @Override
  public CompletableFuture<?> commitAndSync(long term, WriteBatch batch, Executor syncer) {
    return write(
        batch,
        () -> {
          long sequence = store.writeUnsynced(batch);
          return CompletableFuture.runAsync(() -> store.syncThrough(sequence), syncer);
        });
  }

  private CompletableFuture<?> write(WriteBatch batch, Supplier<CompletableFuture<?>> synced) {
    try {
      if (waitsForSync) {
        lastCommit = synced.get();
      } else {
        store.write(batch);
      }
    } catch (StoreFailedException e) {
      // The record may have reached the log before the store failed.
      lastCommit = CompletableFuture.failedFuture(e);
    }
    return lastCommit;
  }

  @Override
  public boolean prefersFullBatches() {
    return waitsForSync;
  }

  @Override
  public CompletableFuture<?> readBarrier(long term, boolean plainKeyspaces) {
    return plainKeyspaces && waitsForSync ? store.whenDurable(store.lastSequence()) : lastCommit;
  }

  @Override
  public boolean appliesImmediately() {
    return true;
  }
}
