package dev.varve.cluster.task;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/// Runs each task on a thread, with the system's clocks.
public final class Threads implements Tasks {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final ExecutorService pool;

  public Threads(String namePrefix) {
    pool =
        Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name(namePrefix, 0).factory());
  }

  @Override
  public void execute(Runnable task) {
    pool.execute(task);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public long uniqueId() {
    return RANDOM.nextLong(1, Long.MAX_VALUE);
  }

  @Override
  public Mutex mutex() {
    return new Mutex() {
      @Override
      public synchronized <T> T holding(Supplier<T> work) {
        return work.get();
      }
    };
  }

  @Override
  public void sleep(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public <T> CompletableFuture<T> done(CompletableFuture<T> future) {
    try {
      future.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the node is stopping", e);
    } catch (ExecutionException _) {
      // The caller reads the outcome.
    }
    return future;
  }

  @Override
  public boolean isClosed() {
    return pool.isShutdown();
  }

  @Override
  public void close() {
    pool.shutdownNow();
    pool.close();
  }
}
