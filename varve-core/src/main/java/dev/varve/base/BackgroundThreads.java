package dev.varve.base;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// [Background] on a few named daemon threads, which end by themselves when idle.
///
/// @threads safe
public final class BackgroundThreads implements Background {
  private static final long IDLE_SECONDS = 10;

  private final ScheduledThreadPoolExecutor executor;
  private final Consumer<Throwable> onFailure;

  /// Threads are called `name-1`, `name-2`, … What work throws goes to `onFailure`.
  public BackgroundThreads(String name, int threads, Consumer<Throwable> onFailure) {
    AtomicInteger number = new AtomicInteger();
    this.onFailure = onFailure;
    this.executor =
        new ScheduledThreadPoolExecutor(
            threads, work -> newThread(name + "-" + number.incrementAndGet(), work));
    executor.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    executor.allowCoreThreadTimeOut(true);
    executor.setRemoveOnCancelPolicy(true);
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /// The thread may serve several applications, so it inherits nothing from the one that starts it.
  private static Thread newThread(String name, Runnable work) {
    Thread thread =
        Thread.ofPlatform()
            .daemon()
            .name(name)
            .inheritInheritableThreadLocals(false)
            .unstarted(work);
    thread.setContextClassLoader(BackgroundThreads.class.getClassLoader());
    return thread;
  }

  @Override
  public void submit(Runnable work) {
    try {
      executor.execute(guarded(work));
    } catch (RejectedExecutionException closed) {
      if (!executor.isShutdown()) {
        throw closed;
      }
    }
  }

  @Override
  public void submitAfter(Duration delay, Runnable work) {
    try {
      var _ = executor.schedule(guarded(work), delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      if (!executor.isShutdown()) {
        throw closed;
      }
    }
  }

  /// Returns a handle on these threads that closes independently and reports its own failures.
  public Background share(Consumer<Throwable> onShareFailure) {
    return new BackgroundShare(executor, onShareFailure);
  }

  /** A scheduled executor drops what its tasks throw; nothing may be lost here. */
  private Runnable guarded(Runnable work) {
    return () -> {
      try {
        work.run();
      } catch (Throwable failure) {
        onFailure.accept(failure);
      }
    };
  }

  @Override
  public void close() {
    executor.shutdown();
    boolean interrupted = false;
    while (true) {
      try {
        if (executor.awaitTermination(1, TimeUnit.DAYS)) {
          break;
        }
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
