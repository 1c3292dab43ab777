package dev.varve.store.state;

import dev.varve.base.Background;
import dev.varve.base.BackgroundThreads;
import dev.varve.cache.BlockCache;
import dev.varve.cache.MemoryBudget;
import dev.varve.kv.StoreOptions;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A memory budget, a block cache and optionally background threads, used by one or more stores. It
/// holds no memory while no store is open.
///
/// @threads safe
public final class ResourcePool {
  /// The kinds of background work. Each has its own threads, so that none waits for a slower kind.
  public enum Work {
    FLUSH,
    LOG,
    COMPACTION
  }

  /// One store's handles on the pool.
  ///
  /// @param budget the store's account
  /// @param cache the store's view of the block cache
  /// @param buffers the unflushed writes of all stores
  public record Lease(MemoryBudget budget, BlockCache cache, WriteBuffers buffers) {}

  private static final ResourcePool DEFAULT =
      new ResourcePool(StoreOptions.defaults().memory().bytes());

  private final MemoryBudget budget;
  private final WriteBuffers buffers;
  private final Map<Work, BackgroundThreads> threads = new EnumMap<>(Work.class);
  private @Nullable BlockCache cache;
  private int leases;

  /// Creates a pool whose stores run their own threads.
  public ResourcePool(long bytes) {
    this.budget = new MemoryBudget(bytes);
    this.buffers = new WriteBuffers(budget);
  }

  /// Creates a pool with at most `threadCount` threads for each kind of work.
  public ResourcePool(long bytes, int threadCount) {
    this(bytes);
    for (Work work : Work.values()) {
      // All work is submitted through shares, which report their own failures.
      threads.put(
          work,
          new BackgroundThreads(
              "varve-shared-" + work.name().toLowerCase(Locale.ROOT), threadCount, _ -> {}));
    }
  }

  /// Returns the process-wide pool for options with the default memory, else a new pool.
  public static ResourcePool of(StoreOptions options) {
    long bytes = options.memory().bytes();
    return bytes == DEFAULT.budget.bytesMax() ? DEFAULT : new ResourcePool(bytes);
  }

  /// Returns the budget of all stores together.
  public MemoryBudget budget() {
    return budget;
  }

  /// Returns a store's handle on the pool's threads, or threads from `own` if the pool has none.
  public Background background(
      Work work, Consumer<Throwable> onFailure, Function<Consumer<Throwable>, Background> own) {
    BackgroundThreads shared = threads.get(work);
    return shared == null ? own.apply(onFailure) : shared.share(onFailure);
  }

  /// Adds a store, which must call [#release] once.
  public synchronized Lease lease() {
    if (cache == null) {
      // The cache stops short of the budget, so that it does not fill what writers need next.
      cache = new BlockCache(budget, budget.bytesMax() / 8 * 7);
    }
    leases++;
    return new Lease(budget.newAccount(), cache.newView(), buffers);
  }

  /// Removes a store and frees its memory.
  public synchronized void release(Lease lease) {
    lease.cache.close();
    lease.budget.release();
    if (--leases == 0 && cache != null) {
      cache.close();
      cache = null;
    }
  }
}
