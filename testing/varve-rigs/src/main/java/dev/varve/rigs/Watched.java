package dev.varve.rigs;

import java.lang.management.ManagementFactory;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Runs attempts that must end in time, take little memory, and throw nothing.
///
/// @threads one caller at a time
/// @lifetime until [#close]
final class Watched implements AutoCloseable {
  private static final long ALLOCATED_BYTES_MAX = 64 << 20;

  /** On a machine with other work an attempt takes so many times as long as it works, at most. */
  private static final int PATIENCE = 12;

  private final long timeoutMillis;
  private final AtomicReference<@Nullable Thread> thread = new AtomicReference<>();
  private ExecutorService worker = newWorker();

  /// @param timeoutMillis how long one attempt may work
  Watched(long timeoutMillis) {
    this.timeoutMillis = timeoutMillis;
  }

  private ExecutorService newWorker() {
    return Executors.newSingleThreadExecutor(
        work -> {
          Thread made = Thread.ofPlatform().daemon().name("watched").unstarted(work);
          thread.set(made);
          return made;
        });
  }

  /// What was wrong with an attempt.
  ///
  /// @param what in words
  /// @param cause the exception that showed it, if one did
  record Problem(String what, @Nullable Throwable cause) {}

  /// Runs an attempt, which answers what is wrong, or null; answers that, or what was wrong with
  /// how it ran.
  @Nullable Problem run(Callable<@Nullable String> attempt) {
    Future<@Nullable String> running = worker.submit(() -> measured(attempt));
    try {
      @Nullable String problem = await(running, cpuMillis());
      return problem == null ? null : new Problem(problem, null);
    } catch (TimeoutException e) {
      boolean _ = running.cancel(true);
      // That thread may never end; nobody waits for it again.
      worker.shutdown();
      worker = newWorker();
      return new Problem("it hangs", null);
    } catch (ExecutionException e) {
      return new Problem("an exception that is not a store's", e.getCause());
    } catch (InterruptedException e) {
      throw new IllegalStateException("a rig is not interrupted", e);
    }
  }

  private @Nullable String await(Future<@Nullable String> running, long cpuBefore)
      throws TimeoutException, ExecutionException, InterruptedException {
    for (int round = 1; ; round++) {
      try {
        return running.get(timeoutMillis, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        if (round == PATIENCE || cpuMillis() - cpuBefore >= timeoutMillis) {
          throw e;
        }
      }
    }
  }

  private long cpuMillis() {
    Thread watched = thread.get();
    long nanos =
        watched == null
            ? 0
            : ManagementFactory.getThreadMXBean().getThreadCpuTime(watched.threadId());
    return TimeUnit.NANOSECONDS.toMillis(Math.max(0, nanos));
  }

  private static @Nullable String measured(Callable<@Nullable String> attempt) throws Exception {
    long before = allocated();
    @Nullable String problem = attempt.call();
    long bytes = allocated() - before;
    return problem == null && bytes > ALLOCATED_BYTES_MAX
        ? "it allocated " + bytes + " bytes"
        : problem;
  }

  private static long allocated() {
    return ManagementFactory.getThreadMXBean() instanceof com.sun.management.ThreadMXBean threads
        ? threads.getCurrentThreadAllocatedBytes()
        : 0;
  }

  @Override
  public void close() {
    worker.shutdown();
  }
}
