package dev.varve.server.shard;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Runs the tasks of all shards of a server, one at a time. An event loop runs short tasks itself,
/// and the evaluator's own thread runs those that are queued.
///
/// @threads [#execute], [#tryRun] and [#endRound] are safe; the rest is for tasks, or for the time
///   before [#start]
final class Evaluator {
  private static final System.Logger LOG = System.getLogger(Evaluator.class.getName());

  /// An event loop waits this long for other tasks before it queues its own.
  private static final long PATIENCE_NANOS = 5_000_000;

  /// After waiting in vain, the event loops queue their tasks at once for this long.
  private static final long IMPATIENCE_NANOS = 50_000_000;

  /// Every task uses the first.
  final List<Shard> shards = new ArrayList<>();

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Thread thread = new Thread(this::run, "varve-shard");
  private final ReentrantLock lock = new ReentrantLock();
  private volatile boolean started;
  private volatile boolean closing;
  private volatile boolean crashed;

  /// An error outside a task on an event loop. The evaluator's thread ends with it.
  private volatile @Nullable Throwable lost;

  private volatile long gaveUpAt = System.nanoTime() - IMPATIENCE_NANOS;

  /// Records a wake-up, since waiting for a lock or a commit can consume the thread's permit.
  private volatile boolean signalled;

  private boolean lingers;

  /// Fails each result that another thread waits for, if this thread dies.
  private final Set<Runnable> abandoners = ConcurrentHashMap.newKeySet();

  void start() {
    started = true;
    thread.start();
  }

  boolean isClosing() {
    return closing;
  }

  /// Returns whether a task would have to wait.
  boolean isBusy() {
    return lock.isLocked() || !tasks.isEmpty();
  }

  boolean hasCrashed() {
    return crashed;
  }

  /// Returns a future for a task to complete.
  <T> CompletableFuture<T> promise() {
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable abandon =
        () -> result.completeExceptionally(new RejectedExecutionException("the server has failed"));
    abandoners.add(abandon);
    var _ = result.whenComplete((_, _) -> abandoners.remove(abandon));
    if (crashed) {
      abandon.run();
    }
    return result;
  }

  void execute(Runnable task) {
    tasks.add(task);
    wake();
  }

  void wake() {
    signalled = true;
    LockSupport.unpark(thread);
  }

  /// See [Shard#tryRun]. The task does not overtake queued ones.
  boolean tryRun(Runnable task) {
    if (!acquire()) {
      return false;
    }
    try {
      if (!mayRunHere()) {
        return false;
      }
      evaluate(task);
      for (int i = 0; i < shards.size(); i++) {
        shards.get(i).submitIfFree();
      }
    } catch (RuntimeException | Error e) {
      lose(e);
    } finally {
      lock.unlock();
    }
    return true;
  }

  /// See [Shard#endRound].
  void endRound() {
    if (!acquire()) {
      wake();
      return;
    }
    try {
      if (mayRunHere()) {
        submitDue();
      }
      if (!mayRunHere() || hasUnhurried()) {
        wake();
      }
    } catch (RuntimeException | Error e) {
      lose(e);
    } finally {
      lock.unlock();
    }
  }

  private boolean acquire() {
    if (lock.isHeldByCurrentThread()) {
      return false;
    }
    if (lock.tryLock()) {
      return true;
    }
    if (System.nanoTime() - gaveUpAt < IMPATIENCE_NANOS) {
      return false;
    }
    try {
      if (lock.tryLock(PATIENCE_NANOS, TimeUnit.NANOSECONDS)) {
        return true;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    gaveUpAt = System.nanoTime();
    return false;
  }

  private boolean mayRunHere() {
    if (!started || closing || crashed || lost != null || !tasks.isEmpty()) {
      return false;
    }
    for (int i = 0; i < shards.size(); i++) {
      if (shards.get(i).isCongested()) {
        return false;
      }
    }
    return true;
  }

  private void lose(Throwable error) {
    lost = error;
    wake();
  }

  private void run() {
    try {
      while (runTasks()) {
        if (!signalled) {
          LockSupport.parkNanos(this, lingers ? Shard.LINGER_NANOS : Long.MAX_VALUE);
        }
      }
    } catch (RuntimeException | Error e) {
      abandoners.forEach(Runnable::run);
      throw e;
    }
  }

  /// Runs the queued tasks and submits their writes. Returns false once the evaluator has closed.
  private boolean runTasks() {
    lock.lock();
    try {
      signalled = false;
      if (lost != null) {
        throw new IllegalStateException("an event loop failed between commands", lost);
      }
      do {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
          evaluate(task);
        }
      } while (submitDue());
      if (closing && tasks.isEmpty()) {
        shards.forEach(Shard::settle);
        return false;
      }
      lingers = hasUnhurried();
      return true;
    } catch (RuntimeException | Error e) {
      crashed = true;
      throw e;
    } finally {
      lock.unlock();
    }
  }

  private boolean hasUnhurried() {
    for (int i = 0; i < shards.size(); i++) {
      if (shards.get(i).isUnhurried()) {
        return true;
      }
    }
    return false;
  }

  private boolean submitDue() {
    boolean submitted = false;
    for (int i = 0; i < shards.size(); i++) {
      submitted |= shards.get(i).submitIfDue();
    }
    return submitted;
  }

  private void evaluate(Runnable task) {
    try {
      shards.getFirst().enter();
      task.run();
    } catch (RuntimeException | Error e) {
      shards.forEach(shard -> shard.view().rollback(0));
      LOG.log(System.Logger.Level.ERROR, "A task failed and its writes were undone", e);
    }
    for (int i = 0; i < shards.size(); i++) {
      shards.get(i).endTask();
    }
  }

  void close() {
    closing = true;
    wake();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
