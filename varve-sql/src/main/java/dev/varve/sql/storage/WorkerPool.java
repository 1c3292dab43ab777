package dev.varve.sql.storage;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.WorkMeter;
import java.util.BitSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The threads that help a database's statements. A statement never waits for a helper to become
/// free: its own thread works too, and helpers join it only while a processor is unused.
///
/// @threads safe
public final class WorkerPool {
  /// The most threads that work on one statement.
  public static final int THREADS_MAX = Math.max(2, Runtime.getRuntime().availableProcessors());

  private static final long IDLE_SECONDS = 5;

  /// Any expression that the caller's thread can evaluate must fit.
  private static final long STACK_BYTES = 8 << 20;

  /// The callers and helpers that are inside [#run], in all databases of the process.
  private static final AtomicInteger BUSY = new AtomicInteger();

  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final ThreadPoolExecutor executor =
      new ThreadPoolExecutor(
          THREADS_MAX - 1,
          THREADS_MAX - 1,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          this::newThread);

  WorkerPool() {
    executor.allowCoreThreadTimeOut(true);
  }

  private Thread newThread(Runnable work) {
    threads.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
    Thread thread =
        Thread.ofPlatform()
            .daemon()
            .name("varve-sql-worker")
            .stackSize(STACK_BYTES)
            .inheritInheritableThreadLocals(false)
            .unstarted(work);
    threads.add(thread);
    return thread;
  }

  /// Calls `step` with the numbers below `lanes` until it returns false, and waits for all calls.
  /// The caller has lane 0, and each other lane has at most one helper at a time. A step must not
  /// throw.
  public void run(int lanes, IntPredicate step) {
    Job job = new Job(lanes, step);
    BUSY.incrementAndGet();
    try {
      do {
        job.recruit();
      } while (step.test(0));
    } finally {
      BUSY.decrementAndGet();
      job.finish();
    }
  }

  private final class Job {
    private final int lanes;
    private final IntPredicate step;
    private final @Nullable Runnable check = WorkMeter.currentCheck();

    // Guarded by this.
    private final BitSet taken = new BitSet();
    private int starting;
    private int running;
    private boolean finished;

    Job(int lanes, IntPredicate step) {
      this.lanes = lanes;
      this.step = step;
    }

    synchronized void recruit() {
      for (int free = taken.nextClearBit(1); free < lanes; free = taken.nextClearBit(free)) {
        int lane = free;
        boolean started = false;
        try {
          if (BUSY.incrementAndGet() > THREADS_MAX) {
            return;
          }
          executor.execute(() -> help(lane));
          started = true;
          starting++;
          taken.set(lane);
        } catch (RejectedExecutionException _) {
          return; // The database is closing.
        } finally {
          if (!started) {
            BUSY.decrementAndGet();
          }
        }
      }
    }

    /// A helper leaves between steps when other statements need its processor.
    private void help(int lane) {
      synchronized (this) {
        if (finished) {
          return;
        }
        starting--;
        running++;
      }
      boolean more = true;
      try {
        while (more && BUSY.get() <= THREADS_MAX) {
          more = WorkMeter.run(check, () -> step.test(lane));
        }
      } finally {
        BUSY.decrementAndGet();
        synchronized (this) {
          taken.set(lane, !more);
          running--;
          notifyAll();
        }
      }
    }

    synchronized void finish() {
      finished = true;
      BUSY.addAndGet(-starting);
      boolean interrupted = false;
      while (running > 0) {
        try {
          wait();
        } catch (InterruptedException _) {
          interrupted = true;
          reportInterrupt();
        }
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }

    /// Shows the interrupt that a wait has cleared to the check, which then stops the helpers.
    private void reportInterrupt() {
      Thread.currentThread().interrupt();
      try {
        if (check != null) {
          check.run();
        }
      } catch (SqlException _) {
        // The helpers get the same error, and their steps report it.
      } finally {
        boolean _ = Thread.interrupted();
      }
    }
  }

  /// Waits for the threads to end.
  void close() {
    executor.shutdown();
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
