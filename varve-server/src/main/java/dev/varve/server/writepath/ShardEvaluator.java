package dev.varve.server.writepath;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/// Runs the tasks that use only one of a node's shards, concurrently with those of other shards.
/// The node's [Evaluator] holds every shard's lock during its own tasks, so what it owns does not
/// change during these.
///
/// @threads safe
final class ShardEvaluator {
  private static final long IDLE_SECONDS = 10;

  /// It is fair, so that a busy shard cannot keep the node's evaluator out.
  final ReentrantLock lock = new ReentrantLock(true);

  /// Whether the node's evaluator waits for the lock. Otherwise a thread may take it out of turn.
  volatile boolean wanted;

  private final Evaluator node;
  private final Shard shard;
  private final ThreadPoolExecutor thread;
  private final Runnable waker = this::submitSoon;
  private final AtomicBoolean submissionQueued = new AtomicBoolean();

  /// Whether a task has run since the open batch was last considered for submission.
  private volatile boolean used;

  private volatile long gaveUpAt = System.nanoTime() - Evaluator.IMPATIENCE_NANOS;

  ShardEvaluator(Evaluator node, Shard shard) {
    this.node = node;
    this.shard = shard;
    thread =
        new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("varve-shard-own").factory());
    thread.allowCoreThreadTimeOut(true);
  }

  /// See [Shard#runAlone].
  boolean run(Runnable task, boolean waits) {
    if (!acquire(waits)) {
      return false;
    }
    try {
      if (!isOpen() || (!waits && shard.isCongested())) {
        return false;
      }
      used = true;
      try {
        shard.enter();
        task.run();
      } catch (RuntimeException | Error e) {
        shard.view().rollback(0);
        Evaluator.logFailure(e);
      }
      shard.endTask();
    } catch (RuntimeException | Error e) {
      node.lose(e);
    } finally {
      lock.unlock();
    }
    return true;
  }

  private boolean isOpen() {
    return node.isOpen() && !thread.isShutdown();
  }

  private boolean acquire(boolean waits) {
    if (waits) {
      lock.lock();
      return true;
    }
    if (!wanted && lock.tryLock()) {
      return true;
    }
    if (System.nanoTime() - gaveUpAt < Evaluator.IMPATIENCE_NANOS) {
      return false;
    }
    if (Evaluator.lockSoon(lock)) {
      return true;
    }
    gaveUpAt = System.nanoTime();
    return false;
  }

  /// See [Shard#executeAlone].
  boolean execute(Runnable work) {
    if (!isOpen()) {
      return false;
    }
    try {
      thread.execute(() -> {
        try {
          work.run();
          node.endRoundsOfShards();
        } catch (RuntimeException | Error e) {
          node.lose(e);
        }
      });
      return true;
    } catch (RejectedExecutionException _) {
      return false;
    }
  }

  /// Commits what the tasks have written, here or on the shard's own thread.
  void endRound() {
    if (used && !(thread.getQueue().isEmpty() && lock.tryLock() && submitAndUnlock(false))) {
      submitSoon();
    }
  }

  private void submitSoon() {
    if (!submissionQueued.getAndSet(true)) {
      var _ =
          execute(() -> {
            lock.lock();
            submissionQueued.set(false);
            var _ = submitAndUnlock(true);
          });
    }
  }

  /// Returns false if it would have to wait for a commit, and may not.
  private boolean submitAndUnlock(boolean waits) {
    try {
      if (!waits && shard.isCongested()) {
        return false;
      }
      used = false;
      if (isOpen() && !shard.submitIfDue(waker, null) && shard.isUnhurried()) {
        node.wake();
      }
    } catch (RuntimeException | Error e) {
      node.lose(e);
    } finally {
      lock.unlock();
    }
    return true;
  }

  /// Rejects all further tasks. The caller holds the lock.
  void close() {
    thread.shutdown();
  }
}
