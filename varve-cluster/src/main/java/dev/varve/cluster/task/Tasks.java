package dev.varve.cluster.task;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Everything that can differ between two runs of a protocol, besides messages and logs. A task is
/// sequential code that blocks only through this interface or its host.
///
/// @threads safe
public interface Tasks extends Executor, AutoCloseable {
  /// A lock that a task may hold while it blocks. A task must not take it twice.
  interface Mutex {
    <T> T holding(Supplier<T> work);
  }

  long nanoTime();

  long currentTimeMillis();

  /// Returns a positive number that no other call returns, in any cluster.
  long uniqueId();

  Mutex mutex();

  /// Pauses the calling task. [#close] ends the pause early.
  void sleep(Duration time);

  /// Waits until a future is done, and returns it.
  ///
  /// @throws IllegalStateException if [#close] ends the wait
  <T> CompletableFuture<T> done(CompletableFuture<T> future);

  boolean isClosed();

  /// Rejects new tasks, and waits for the running ones.
  @Override
  void close();

  /// Polls a condition, and returns whether it became true in time.
  default boolean until(Duration limit, BooleanSupplier condition) {
    long began = nanoTime();
    while (!condition.getAsBoolean()) {
      long left = limit.toNanos() - (nanoTime() - began);
      if (left <= 0 || isClosed()) {
        return false;
      }
      sleep(Duration.ofNanos(Math.min(left, TimeUnit.MILLISECONDS.toNanos(20))));
    }
    return true;
  }
}
