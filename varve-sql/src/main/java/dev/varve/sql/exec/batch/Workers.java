package dev.varve.sql.exec.batch;

import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.WorkerPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Runs independent tasks on rows in memory, with as many threads as the statement may use.
///
/// @param pool null if the caller's thread works alone
public record Workers(@Nullable WorkerPool pool, int threads) {
  static final Workers ALONE = new Workers(null, 1);

  /// The share of the memory budget, and of a third of the heap, that each thread needs.
  private static final long THREAD_BYTES = 8 << 20;

  /// Returns the most threads that one operator of a statement may use.
  public static int limit(StatementContext statement) {
    int helpers = statement.settings().get(SettingTable.MAX_PARALLEL_WORKERS_PER_GATHER);
    long memory =
        Math.min(
            statement.store().options().memory().bytes(), Runtime.getRuntime().maxMemory() / 3);
    return Math.clamp(memory / THREAD_BYTES, 1, Math.min(1 + helpers, WorkerPool.THREADS_MAX));
  }

  /// Runs the tasks with the numbers below `count`. After a failure no further one starts.
  void forEach(int count, IntConsumer task) {
    if (pool == null || count < 2) {
      for (int i = 0; i < count; i++) {
        task.accept(i);
      }
      return;
    }
    AtomicInteger next = new AtomicInteger();
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    pool.run(
        Math.min(threads, count),
        _ -> {
          int number = next.getAndIncrement();
          try {
            if (number < count) {
              task.accept(number);
            }
          } catch (RuntimeException | Error e) {
            failure.compareAndSet(null, e);
          }
          return number < count && failure.get() == null;
        });
    if (failure.get() instanceof RuntimeException e) {
      throw e;
    }
    if (failure.get() instanceof Error e) {
      throw e;
    }
  }
}
