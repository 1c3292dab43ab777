package dev.varve.base;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// One store's use of threads that several stores share. Closing it ends only that store's work.
///
/// @threads safe
final class BackgroundShare implements Background {
  private final ScheduledThreadPoolExecutor executor;
  private final Consumer<Throwable> onFailure;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition idle = lock.newCondition();

  // Guarded by the lock.
  private final Map<Object, Future<?>> delayed = new HashMap<>();
  private int unfinished;
  private boolean closed;

  BackgroundShare(ScheduledThreadPoolExecutor executor, Consumer<Throwable> onFailure) {
    this.executor = executor;
    this.onFailure = onFailure;
  }

  @Override
  public void submit(Runnable work) {
    locked(
        () -> {
          if (!closed) {
            executor.execute(() -> run(work));
            unfinished++;
          }
        });
  }

  @Override
  public void submitAfter(Duration delay, Runnable work) {
    Object key = new Object();
    Runnable due =
        () -> {
          locked(() -> delayed.keySet().remove(key));
          submit(work);
        };
    locked(
        () -> {
          if (!closed) {
            var _ = delayed.put(key, executor.schedule(due, delay.toNanos(), TimeUnit.NANOSECONDS));
          }
        });
  }

  private void run(Runnable work) {
    try {
      work.run();
    } catch (Throwable failure) {
      onFailure.accept(failure);
    } finally {
      locked(
          () -> {
            unfinished--;
            idle.signalAll();
          });
    }
  }

  @Override
  public void close() {
    locked(
        () -> {
          closed = true;
          delayed.values().forEach(timer -> timer.cancel(false));
          delayed.clear();
          while (unfinished > 0) {
            idle.awaitUninterruptibly();
          }
        });
  }

  private void locked(Runnable step) {
    lock.lock();
    try {
      step.run();
    } finally {
      lock.unlock();
    }
  }
}
