package dev.varve.server.shard;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;

/// The thread that runs the tasks of all shards of a server.
///
/// @threads [#execute] is safe; the rest is for tasks, or for the time before [#start]
final class Evaluator {
  private static final System.Logger LOG = System.getLogger(Evaluator.class.getName());

  /// Every task uses the first.
  final List<Shard> shards = new ArrayList<>();

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Thread thread = new Thread(this::run, "varve-shard");
  private volatile boolean closing;
  private volatile boolean crashed;

  /// Fails each result that another thread waits for, if this thread dies.
  private final Set<Runnable> abandoners = ConcurrentHashMap.newKeySet();

  void start() {
    thread.start();
  }

  boolean isClosing() {
    return closing;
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
    LockSupport.unpark(thread);
  }

  private void run() {
    try {
      runTasks();
    } catch (RuntimeException | Error e) {
      crashed = true;
      abandoners.forEach(Runnable::run);
      throw e;
    }
  }

  private void runTasks() {
    while (!closing || !tasks.isEmpty()) {
      Runnable task = tasks.poll();
      if (task != null) {
        evaluate(task);
      } else if (!submitDue()) {
        idle();
      }
    }
    shards.forEach(Shard::settle);
  }

  private void idle() {
    for (int i = 0; i < shards.size(); i++) {
      if (shards.get(i).isUnhurried()) {
        LockSupport.parkNanos(this, Shard.LINGER_NANOS);
        return;
      }
    }
    LockSupport.park(this);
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
