package dev.varve.server.writepath;

import dev.varve.kv.Durability;
import dev.varve.kv.Store;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.WriteBatch;
import java.util.concurrent.CompletableFuture;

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
    try {
      if (waitsForSync) {
        lastCommit = store.whenDurable(store.writeAsync(batch));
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
  public CompletableFuture<?> readBarrier(long term, boolean plainKeyspaces) {
    return plainKeyspaces && waitsForSync ? store.whenDurable(store.lastSequence()) : lastCommit;
  }

  @Override
  public boolean appliesImmediately() {
    return true;
  }
}
