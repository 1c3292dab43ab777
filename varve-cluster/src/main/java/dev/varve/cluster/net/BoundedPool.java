package dev.varve.cluster.net;

import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Creates thread pools that grow on demand up to a limit. Further tasks wait, and none is rejected
/// before shutdown.
public final class BoundedPool {
  private BoundedPool() {}

  /// Accepts an offer only for an idle thread, so that the pool grows before tasks wait.
  @SuppressWarnings("serial")
  private static final class Handoff extends LinkedTransferQueue<Runnable> {
    @Override
    public boolean offer(Runnable task) {
      return tryTransfer(task);
    }

    void enqueue(Runnable task) {
      var _ = super.offer(task);
    }
  }

  /// Returns a pool of daemon threads whose names begin with `name`.
  public static ThreadPoolExecutor create(String name, int threadsMax) {
    Handoff queue = new Handoff();
    return new ThreadPoolExecutor(
        1,
        threadsMax,
        1,
        TimeUnit.MINUTES,
        queue,
        Thread.ofPlatform().daemon().name(name, 0).factory(),
        (task, pool) -> {
          if (pool.isShutdown()) {
            throw new RejectedExecutionException("the pool is shut down");
          }
          queue.enqueue(task);
        });
  }
}
