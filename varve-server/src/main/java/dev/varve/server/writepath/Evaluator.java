package dev.varve.server.writepath;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the tasks that may use all shards of a server and its sessions, one at a time. An event
/// loop runs short tasks itself, and the evaluator's own thread runs those that are queued. With
/// several shards, each also has a [ShardEvaluator].
///
/// @threads [#execute], [#tryRun] and [#endRound] are safe; the rest is for tasks, or for the time
///   before [#start]
final class Evaluator {
  private static final System.Logger LOG = System.getLogger(Evaluator.class.getName());

  /// An event loop waits this long for other tasks before it queues its own.
  private static final long PATIENCE_NANOS = 5_000_000;

  private static final long NAP_NANOS = 50_000;
  private static final int NAPS_MAX = 10;

  /// After waiting in vain, the event loops queue their tasks at once for this long.
  static final long IMPATIENCE_NANOS = 50_000_000;

  /// How long queued tasks keep the locks of the shards from their own evaluators.
  private static final long TURN_NANOS = 1_000_000;

  /// Every task uses the first.
  final List<Shard> shards = new ArrayList<>();

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Thread thread = new Thread(this::run, "varve-shard");
  private final ReentrantLock lock = new ReentrantLock();
  private final Runnable waker = this::wake;

  /// The evaluators of the shards, whose locks a task holds too. Empty while there is one shard.
  private volatile ShardEvaluator[] ofShards = {};

  /// Whether an event loop has run a task here since the last round.
  private volatile boolean used;

  private volatile boolean started;
  private volatile boolean closing;
  private volatile boolean crashed;

  /// An error outside a task on an event loop. The evaluator's thread ends with it.
  private volatile @Nullable Throwable lost;

  private volatile long gaveUpAt = System.nanoTime() - IMPATIENCE_NANOS;

  /// Records a wake-up, since waiting for a lock or a commit can consume the thread's permit.
  private volatile boolean signalled;

  /// The syncs that the lock's holder makes once it has released the lock.
  private List<Runnable> syncs = new ArrayList<>();

  private final Executor syncer = sync -> syncs.add(sync);

  private boolean lingers;
  private long shardsLockedAt;

  /// Fails each result that another thread waits for, if this thread dies.
  private final Set<Runnable> abandoners = ConcurrentHashMap.newKeySet();

  void start() {
    started = true;
    thread.start();
  }

  /// Gives a shard an evaluator of its own.
  ShardEvaluator separate(Shard shard) {
    ShardEvaluator own = new ShardEvaluator(this, shard);
    if (lock.isHeldByCurrentThread()) {
      own.lock.lock();
    }
    ofShards = Stream.concat(Stream.of(ofShards), Stream.of(own)).toArray(ShardEvaluator[]::new);
    return own;
  }

  /// Reverses [#separate].
  void forget(ShardEvaluator own) {
    own.close();
    ofShards = Stream.of(ofShards).filter(each -> each != own).toArray(ShardEvaluator[]::new);
    if (lock.isHeldByCurrentThread()) {
      own.lock.unlock();
    }
  }

  /// Returns whether the calling thread runs a task of this evaluator, or none has started.
  boolean isHeld() {
    return !started || lock.isHeldByCurrentThread();
  }

  boolean isOpen() {
    return started && !closing && !crashed && lost == null;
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
    // Queueing behind a timer's task would move all sessions to the evaluator's thread for a while.
    for (int naps = 0; naps < NAPS_MAX && !tasks.isEmpty() && isPatient(); naps++) {
      LockSupport.parkNanos(this, NAP_NANOS);
    }
    if (!acquire()) {
      return false;
    }
    try {
      if (!mayRunHere()) {
        return false;
      }
      if (!used) {
        used = true;
      }
      evaluate(task);
      for (int i = 0; i < shards.size(); i++) {
        shards.get(i).submitIfFree();
      }
    } catch (RuntimeException | Error e) {
      lose(e);
    } finally {
      release();
    }
    return true;
  }

  /// See [Shard#endRound].
  void endRound(Runnable again) {
    endRoundsOfShards();
    if (!used) {
      return;
    }
    if (!acquire()) {
      wake();
      return;
    }
    try {
      // With several shards the caller would need all of their locks again.
      boolean returns = ofShards.length == 0;
      if (mayRunHere()) {
        var _ = submitDue(returns ? again : waker);
      }
      used = returns && shards.getFirst().awaitsCommit();
      if (!mayRunHere() || hasUnhurried()) {
        wake();
      }
    } catch (RuntimeException | Error e) {
      lose(e);
    } finally {
      release();
    }
  }

  void endRoundsOfShards() {
    for (ShardEvaluator each : ofShards) {
      each.endRound();
    }
  }

  private boolean acquire() {
    if (lock.isHeldByCurrentThread()) {
      return false;
    }
    if (lock.tryLock() || (isPatient() && lockSoon(lock))) {
      if (ofShards.length == 0 || lockShards(null, isPatient()) == null) {
        return true;
      }
      lock.unlock();
    }
    if (isPatient()) {
      gaveUpAt = System.nanoTime();
    }
    return false;
  }

  private boolean isPatient() {
    return System.nanoTime() - gaveUpAt >= IMPATIENCE_NANOS;
  }

  static boolean lockSoon(ReentrantLock wanted) {
    try {
      return wanted.tryLock(PATIENCE_NANOS, TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Takes the locks of all shards, or else returns one that is busy and holds none. One shard's
  /// long task thus stops no other shard.
  ///
  /// @param first one to wait for without a limit
  private @Nullable ShardEvaluator lockShards(@Nullable ShardEvaluator first, boolean patient) {
    if (first != null) {
      await(first);
    }
    for (ShardEvaluator each : ofShards) {
      if (each != first && !each.lock.tryLock()) {
        each.wanted = true;
        boolean locked = patient && lockSoon(each.lock);
        each.wanted = false;
        if (!locked) {
          unlockShards();
          return each;
        }
      }
    }
    return null;
  }

  private static void await(ShardEvaluator busy) {
    busy.wanted = true;
    busy.lock.lock();
    busy.wanted = false;
  }

  /// Shards that all keep running long tasks are never free together, so it finally keeps the locks
  /// that it has.
  private void awaitShards() {
    ShardEvaluator busy = lockShards(null, true);
    if (busy != null && lockShards(busy, true) != null) {
      Stream.of(ofShards).forEach(Evaluator::await);
    }
    shardsLockedAt = System.nanoTime();
  }

  private void unlockShards() {
    for (ShardEvaluator each : ofShards) {
      if (each.lock.isHeldByCurrentThread()) {
        each.lock.unlock();
      }
    }
  }

  private void release() {
    List<Runnable> due = syncs.isEmpty() ? List.of() : syncs;
    if (!due.isEmpty()) {
      syncs = new ArrayList<>();
    }
    unlockShards();
    lock.unlock();
    due.forEach(Runnable::run);
  }

  private boolean mayRunHere() {
    if (!isOpen() || !tasks.isEmpty()) {
      return false;
    }
    for (int i = 0; i < shards.size(); i++) {
      if (shards.get(i).isCongested()) {
        return false;
      }
    }
    return true;
  }

  void lose(Throwable error) {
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
      awaitShards();
      signalled = false;
      if (lost != null) {
        throw new IllegalStateException("an event loop failed between commands", lost);
      }
      for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
        evaluate(task);
        letShardsRun();
      }
      if (closing && tasks.isEmpty()) {
        Stream.of(ofShards).forEach(ShardEvaluator::close);
        shards.forEach(Shard::settle);
        return false;
      }
      if (submitDue(waker)) {
        signalled = true; // The deferred actions of a batch may have begun another.
      }
      lingers = hasUnhurried();
      return true;
    } catch (RuntimeException | Error e) {
      crashed = true;
      throw e;
    } finally {
      release();
    }
  }

  /// A stream of tasks must not keep the shards' own tasks waiting.
  private void letShardsRun() {
    if (ofShards.length > 0 && System.nanoTime() - shardsLockedAt > TURN_NANOS) {
      List<ShardEvaluator> awaited =
          Stream.of(ofShards).filter(each -> each.lock.hasQueuedThreads()).toList();
      unlockShards();
      for (ShardEvaluator each : awaited) {
        await(each);
        each.lock.unlock();
      }
      awaitShards();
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

  private boolean submitDue(Runnable again) {
    boolean submitted = false;
    for (int i = 0; i < shards.size(); i++) {
      submitted |= shards.get(i).submitIfDue(again, syncer);
    }
    return submitted;
  }

  private void evaluate(Runnable task) {
    try {
      shards.getFirst().enter();
      task.run();
    } catch (RuntimeException | Error e) {
      shards.forEach(shard -> shard.view().rollback(0));
      logFailure(e);
    }
    for (int i = 0; i < shards.size(); i++) {
      shards.get(i).endTask();
    }
  }

  static void logFailure(Throwable cause) {
    LOG.log(System.Logger.Level.ERROR, "A task failed and its writes were undone", cause);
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
