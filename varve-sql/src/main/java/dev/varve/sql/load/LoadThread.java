package dev.varve.sql.load;

import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.WorkMeter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A second thread that works on one batch of a load, while the load's own thread works on another.
///
/// @threads one at a time
@NullMarked
public final class LoadThread implements AutoCloseable {
  /// The values of a batch take about this much memory.
  public static final long BATCH_BYTES = 128 << 10;

  /// A load with fewer batches starts no thread.
  private static final int BATCHES_MIN = 8;

  /// The work on one batch.
  public interface Task {
    /// Must not use the session or a listener.
    void run() throws IOException;
  }

  private final Tuning tuning;
  private long batches;
  private @Nullable ExecutorService executor;
  private @Nullable CompletableFuture<?> running;

  /// Prepares the thread of one load.
  public LoadThread(Tuning tuning) {
    this.tuning = tuning;
  }

  /// Counts a batch, and returns whether another may be in memory at the same time. A large row has
  /// the memory to itself.
  public boolean mayOverlap(long batchBytes) {
    return ++batches >= BATCHES_MIN
        && batchBytes <= 2 * BATCH_BYTES
        && tuning.allows(Shortcut.LOAD_THREAD);
  }

  /// Waits for the last task, and starts the next.
  public void start(Task task) throws IOException {
    await();
    if (executor == null) {
      executor =
          Executors.newSingleThreadExecutor(
              Thread.ofPlatform().daemon().name("varve-sql-load").factory());
    }
    Runnable strictness = Strict.check(Strict.isOn(), () -> {});
    running =
        CompletableFuture.supplyAsync(() -> WorkMeter.run(strictness, () -> run(task)), executor);
  }

  private static boolean run(Task task) {
    try {
      task.run();
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Waits for the last task, and throws what it has thrown.
  public void await() throws IOException {
    CompletableFuture<?> last = running;
    running = null;
    try {
      var _ = last == null ? null : last.join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case UncheckedIOException failure -> throw failure.getCause();
        case RuntimeException failure -> throw failure;
        case Error failure -> throw failure;
        case null, default -> throw e;
      }
    }
  }

  /// Waits for the last task, whose outcome is no longer needed, and ends the thread.
  @Override
  public void close() {
    if (executor != null) {
      // An interrupt would close the file that the task reads.
      var _ = running == null ? null : running.exceptionally(_ -> null).join();
      executor.shutdown();
    }
  }
}
