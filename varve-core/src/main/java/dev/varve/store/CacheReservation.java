package dev.varve.store;

import dev.varve.cache.MemoryBudget;
import dev.varve.cache.MemoryReclaimer;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.StoreClosedException;
import java.util.function.LongConsumer;

/// The memory of a cache outside the engines, which the budget reclaims like that of the store's
/// own caches. The budget refers to it only while it holds memory, so an abandoned cache can be
/// collected.
///
/// @threads safe. Its lock is never held while memory is reclaimed, so any thread may release.
final class CacheReservation implements MemoryReservation, MemoryReclaimer {
  private final MemoryBudget budget;
  private final LongConsumer evict;
  private final Runnable requireOpenStore;
  private volatile long held;
  private volatile boolean closed;

  CacheReservation(MemoryBudget budget, LongConsumer evict, Runnable requireOpenStore) {
    this.budget = budget;
    this.evict = evict;
    this.requireOpenStore = requireOpenStore;
  }

  @Override
  public boolean tryReserve(long bytes) {
    requireReservable(bytes);
    boolean fits = budget.fitsSoon(bytes);
    if (fits) {
      reserve(bytes);
    }
    return fits;
  }

  @Override
  public void reserve(long bytes) {
    requireReservable(bytes);
    budget.use(bytes);
    synchronized (this) {
      if (closed) {
        budget.use(-bytes);
      } else {
        hold(held + bytes);
      }
    }
  }

  private void hold(long bytes) {
    if (bytes == 0) {
      budget.unregister(this);
    } else if (held == 0) {
      budget.register(this);
    }
    held = bytes;
  }

  private void requireReservable(long bytes) {
    requireOpenStore.run();
    if (closed) {
      throw new StoreClosedException("the memory reservation is closed");
    }
    if (bytes < 0) {
      throw new IllegalArgumentException("cannot reserve " + bytes + " bytes");
    }
  }

  @Override
  public synchronized void release(long bytes) {
    if (closed) {
      return;
    }
    if (bytes < 0 || bytes > held) {
      throw new IllegalArgumentException("cannot release " + bytes + " of " + held + " bytes");
    }
    hold(held - bytes);
    budget.use(-bytes);
  }

  @Override
  public long bytes() {
    return held;
  }

  @Override
  public long reclaim(long bytes) {
    long before = held;
    if (before > 0) {
      evict.accept(bytes);
    }
    return Math.max(0, before - held);
  }

  @Override
  public long cachedBytes() {
    return held;
  }

  @Override
  public synchronized void close() {
    release(held);
    closed = true;
  }
}
