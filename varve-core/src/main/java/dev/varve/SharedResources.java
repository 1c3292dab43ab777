package dev.varve;

import dev.varve.kv.ByteSize;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.store.state.ResourcePool;

/// A memory budget, block cache and thread pool for several stores. Pass the same instance to
/// [StoreBuilder#resources] for each of them.
///
/// It needs no closing: its memory is freed when the last store closes, and idle threads exit.
///
/// @threads safe
public final class SharedResources {
  /** Some background jobs wait for another of their kind. */
  private static final int THREADS_MIN = 2;

  private static final int THREADS_MAX = 1024;

  private final ResourcePool pool;

  private SharedResources(ResourcePool pool) {
    this.pool = pool;
  }

  /// As [#of(ByteSize, int)], with one thread per processor, and at least two.
  public static SharedResources of(ByteSize memory) {
    return of(
        memory, Math.clamp(Runtime.getRuntime().availableProcessors(), THREADS_MIN, THREADS_MAX));
  }

  /// Creates resources to share.
  ///
  /// @param memory the budget of all stores together, block cache included; at least 1 MiB
  /// @param threads the most threads for each of flushes, log maintenance and compactions; 2 to
  ///   1024
  /// @throws UsageException when a value is out of range
  public static SharedResources of(ByteSize memory, int threads) {
    if (threads < THREADS_MIN || threads > THREADS_MAX) {
      throw new UsageException(
          "threads must be " + THREADS_MIN + " to " + THREADS_MAX + ", not " + threads);
    }
    ByteSize checked = StoreOptions.defaults().withMemory(memory).memory();
    return new SharedResources(new ResourcePool(checked.bytes(), threads));
  }

  /// Returns the budget.
  public ByteSize memory() {
    return ByteSize.ofBytes(pool.budget().bytesMax());
  }

  /// Returns the memory that the stores use now, caches included.
  public ByteSize memoryUsed() {
    return ByteSize.ofBytes(Math.max(0, pool.budget().used()));
  }

  ResourcePool pool() {
    return pool;
  }
}
