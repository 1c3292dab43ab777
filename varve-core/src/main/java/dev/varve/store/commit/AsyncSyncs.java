package dev.varve.store.commit;

import dev.varve.kv.UsageException;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Syncs the log for asynchronous commits and completes their futures.
///
/// It has a thread of its own, started on demand, because completing a future runs the caller's
/// code. On a background pool that code could block the flush or segment that it waits for. A store
/// in memory syncs on the caller's thread, since that takes no time.
///
/// @threads safe
public final class AsyncSyncs {
  private static final long IDLE_MILLIS = 10_000;

  private final StoreCore store;

  // Guarded by this.
  private final PriorityQueue<Waiter> waiters =
      new PriorityQueue<>((a, b) -> Long.compare(a.sequence(), b.sequence()));
  private long requested;
  private boolean closed;

  private volatile @Nullable Thread worker;

  private record Waiter(long sequence, CompletableFuture<Void> future) {}

  public AsyncSyncs(StoreCore store) {
    this.store = store;
  }

  /// Starts making a visible commit durable.
  public void request(long sequence) {
    if (store.isEphemeral()) {
      sync(sequence);
    } else {
      wake(sequence);
    }
  }

  private synchronized void wake(long sequence) {
    requested = Math.max(requested, sequence);
    if (worker == null) {
      worker = Thread.ofPlatform().daemon().name("varve-sync").start(this::run);
    } else {
      notifyAll();
    }
  }

  /// Returns a future that completes when a visible commit is durable.
  public CompletableFuture<Void> whenSynced(long sequence) {
    CompletableFuture<Void> future = new SyncFuture<>();
    if (store.isEphemeral()) {
      sync(sequence);
    }
    if (store.log().durableThrough() >= sequence) {
      future.complete(null);
      return future;
    }
    synchronized (this) {
      wake(sequence);
      waiters.add(new Waiter(sequence, future));
    }
    return future;
  }

  /// Completes the remaining futures and lets the thread end. Called after the log is closed.
  public void close() {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    syncAndComplete();
  }

  private void run() {
    while (awaitRequest()) {
      syncAndComplete();
    }
  }

  @SuppressWarnings("WaitNotInLoop") // After an early wake-up the next request starts a new thread.
  private synchronized boolean awaitRequest() {
    if (requested == 0 && !closed) {
      try {
        wait(IDLE_MILLIS);
      } catch (InterruptedException e) {
        // Only a caller's action interrupts this thread; it counts as an early wake-up.
      }
    }
    if (requested == 0) {
      worker = null;
    }
    return requested != 0;
  }

  private void sync(long target) {
    try {
      if (target > store.log().durableThrough()) {
        store.log().syncThrough(target);
      }
    } catch (RuntimeException | Error e) {
      if (!store.failure().isFailed()) {
        Throwable _ = store.failure().fail(e);
      }
    }
  }

  private void syncAndComplete() {
    sync(takeRequest());
    for (Waiter waiter = nextDecided(); waiter != null; waiter = nextDecided()) {
      if (waiter.sequence <= store.log().durableThrough()) {
        waiter.future.complete(null);
      } else {
        waiter.future.completeExceptionally(store.pipeline().failed());
      }
    }
  }

  private synchronized long takeRequest() {
    long target = requested;
    requested = 0;
    return target;
  }

  private synchronized @Nullable Waiter nextDecided() {
    Waiter first = waiters.peek();
    return first != null
            && (first.sequence <= store.log().durableThrough() || store.failure().isFailed())
        ? waiters.poll()
        : null;
  }

  /** A future that throws instead of deadlocking when the sync thread waits for it. */
  private final class SyncFuture<T> extends CompletableFuture<T> {
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
      return new SyncFuture<>();
    }

    @Override
    public T join() {
      requireMayBlock();
      return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
      requireMayBlock();
      return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException {
      requireMayBlock();
      return super.get(timeout, unit);
    }

    private void requireMayBlock() {
      if (Thread.currentThread() == worker && !isDone()) {
        throw new UsageException(
            "an action on the sync thread cannot wait for another commit's future; use thenCompose,"
                + " or run the action on an executor");
      }
    }
  }
}
