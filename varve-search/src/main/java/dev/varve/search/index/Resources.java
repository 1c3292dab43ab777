package dev.varve.search.index;

import dev.varve.kv.MemoryReservation;
import dev.varve.kv.Store;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The indexing thread and the cache memory that a database's indexes share.
public final class Resources {
  private static final int BUDGET_SHARE = 8;

  /// An encrypted store cannot map its index files, so it keeps more of them in memory.
  private static final int ENCRYPTED_BUDGET_SHARE = 2;

  private @Nullable ScheduledThreadPoolExecutor executor;
  private @Nullable MemoryReservation memory;

  /// Runs a task on the indexing thread, which exits when it is idle.
  synchronized ScheduledFuture<?> schedule(Runnable task, long delayMillis) {
    if (executor == null) {
      executor =
          new ScheduledThreadPoolExecutor(
              1, Thread.ofPlatform().daemon().name("varve-indexer").factory());
      executor.setKeepAliveTime(1, TimeUnit.SECONDS);
      executor.allowCoreThreadTimeOut(true);
      executor.setRemoveOnCancelPolicy(true);
    }
    return executor.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
  }

  /// Charges cached data to the store's budget, unless the caches have used their share.
  public synchronized boolean tryReserve(Store store, long bytes) {
    if (memory == null) {
      memory = store.memoryReservation();
    }
    int share = store.keyProvider().isPresent() ? ENCRYPTED_BUDGET_SHARE : BUDGET_SHARE;
    return memory.bytes() + bytes <= store.options().memory().bytes() / share
        && memory.tryReserve(bytes);
  }

  public synchronized void release(long bytes) {
    if (memory != null) {
      memory.release(bytes);
    }
  }
}
