package dev.varve.server.writepath;

import dev.varve.kv.DiskFullException;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs tasks one at a time against a [PendingView] and commits their writes in batches.
///
/// A task runs on the caller's thread ([#tryRun]) or on the evaluator's own ([#execute]). "The
/// shard's thread" is whichever runs the current task. A batch is submitted when no task is waiting
/// or it is full. The next one is evaluated while the [Committer] makes it durable. Such tasks may
/// use all shards of a cluster's node. Those of [#runAlone] use one, and run concurrently with
/// those of other shards.
///
/// @threads [#execute], [#tryRun], [#runAlone], [#executeAlone], [#endRound], [#call],
///   [#lastRejection], [#hasCrashed], [#close] and the methods for [#applied] are safe; the rest is
///   for tasks
public final class Shard implements Executor, AutoCloseable {

  private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(true);
  private static final int BATCH_BYTES = 512 << 10;

  /// While the committer is idle, a batch is submitted at this size, so that syncing and sending
  /// overlap with evaluation.
  private static final int EARLY_COMMANDS = 256;

  private static final int IN_FLIGHT_MAX = 8;

  /// How long a batch stays open if no client waits for it.
  static final long LINGER_NANOS = 10_000_000;

  /// Receives the outcome of a batch, on any thread and in batch order. Must not block.
  @FunctionalInterface
  public interface Completion {
    /// @param failure null if the results of the batch may be revealed
    void complete(@Nullable CommitFailure failure);
  }

  /// Tables that keep an overlay until `applied` completes.
  private record Unapplied(CompletableFuture<?> applied, List<PendingTable> tables) {}

  private final Committer committer;
  private final PendingView view;
  private final Evaluator evaluator;
  private final Queue<Unapplied> unapplied = new ArrayDeque<>();
  private final InFlight inFlight = new InFlight(this::onCommit);

  private final WriteBatch reusedBatch = new WriteBatch();

  private List<Completion> completions = new ArrayList<>();
  private int unhurried;
  private long unhurriedSince;
  private long batchNumber;
  private int commands;
  private long term;
  private long generation;
  private volatile @Nullable Throwable lastRejection;
  private @Nullable DiskFullException unreported;

  /// What the next commit wakes, so that it submits the open batch.
  private volatile @Nullable Runnable awaitsCommit;

  /// Null while this is the only shard.
  private volatile @Nullable ShardEvaluator own;

  private volatile @Nullable Thread waiter;
  private boolean entered;

  /// Creates a shard. Until [#start], the calling thread may use its view.
  ///
  /// @param commandBytesMax the most that one command may write
  public Shard(
      Store store, Committer committer, long cacheBytes, long commandBytesMax, Tuning tuning) {
    this(new Evaluator(), store, committer, cacheBytes, commandBytesMax, tuning);
  }

  private Shard(
      Evaluator evaluator,
      Store store,
      Committer committer,
      long cacheBytes,
      long commandBytesMax,
      Tuning tuning) {
    this.evaluator = evaluator;
    this.committer = committer;
    this.view = new PendingView(store, cacheBytes, commandBytesMax + BATCH_BYTES, tuning);
    this.term = committer.term();
    evaluator.shards.add(this);
  }

  /// Creates a shard on this one's thread. A task must [#enter] it before using its view.
  public Shard sibling(Store store, Committer other, long cacheBytes, long commandBytesMax) {
    Shard sibling = new Shard(evaluator, store, other, cacheBytes, commandBytesMax, view.tuning());
    sibling.own = evaluator.separate(sibling);
    if (own == null) {
      own = evaluator.separate(this);
    }
    return sibling;
  }

  /// Waits for the commits of a sibling, and takes it off the thread.
  public void detach() {
    settle();
    endTask();
    evaluator.shards.remove(this);
    evaluator.forget(Objects.requireNonNull(own));
  }

  public void start() {
    evaluator.start();
  }

  /// Returns whether an error, such as lack of memory between commands, has ended the thread.
  public boolean hasCrashed() {
    return evaluator.hasCrashed();
  }

  public PendingView view() {
    return view;
  }

  @Override
  public void execute(Runnable task) {
    evaluator.execute(task);
  }

  /// Runs a short task on the calling thread, unless that would mean a long wait. The caller must
  /// call [#endRound] once it has no more tasks.
  ///
  /// @return whether the task ran
  public boolean tryRun(Runnable task) {
    return evaluator.tryRun(task);
  }

  /// Runs a task that uses only this shard, and changes nothing that shards share, on the calling
  /// thread. The caller runs no other task, and must call [#endRound] as for [#tryRun].
  ///
  /// @param waits false to give up instead of waiting for long
  /// @return whether the task ran
  public boolean runAlone(Runnable task, boolean waits) {
    ShardEvaluator separate = own;
    return separate != null && separate.run(task, waits);
  }

  /// Has this shard's own thread do work that calls [#runAlone], and end the round. Returns false
  /// if it has no such thread.
  public boolean executeAlone(Runnable work) {
    ShardEvaluator separate = own;
    return separate != null && separate.execute(work);
  }

  /// Returns whether the calling thread may use all shards, and change what they share.
  public boolean ownsAll() {
    return evaluator.isHeld();
  }

  /// Commits what the tasks of [#tryRun] and [#runAlone] have written, and may wait for the sync.
  ///
  /// @param again is run on any thread if the caller should call this once more
  public void endRound(Runnable again) {
    evaluator.endRound(again);
  }

  /// Returns whether a task would have to wait for others. Any thread may ask.
  public boolean isBusy() {
    return evaluator.isBusy();
  }

  /// Returns whether [#applied] has every acknowledged write, and can be read without waiting for
  /// the disk. Any thread may ask.
  public boolean canReadApplied() {
    return committer.appliesImmediately() && !view.reads.wereSlowLately() && !evaluator.isClosing();
  }

  /// Replaces the clock that tells slow reads from fast ones, for tests.
  public void timeReadsWith(LongSupplier nanos) {
    view.reads.useClock(nanos);
  }

  /// Returns what the store has applied, which may not be durable yet. Any thread may ask.
  public FrozenView applied() {
    return view.freeze(Map.of());
  }

  /// Returns a future that completes when all earlier results of [#applied] are durable.
  public CompletableFuture<?> whenAppliedIsDurable() {
    return committer.readBarrier(committer.term(), true);
  }

  /// Runs `work` atomically on the shard's thread and returns its result once it is durable.
  public <T> CompletableFuture<T> call(Supplier<T> work) {
    if (evaluator.isClosing()) {
      return CompletableFuture.failedFuture(
          new RejectedExecutionException("the server is stopping"));
    }
    CompletableFuture<T> result = evaluator.promise();
    execute(() -> {
      try {
        enter();
        T value = work.get();
        afterCommit(failure -> {
          var _ =
              failure == null
                  ? result.complete(value)
                  : result.completeExceptionally(failure.cause());
        });
      } catch (RuntimeException | Error e) {
        view.rollback(0);
        afterCommit(_ -> result.completeExceptionally(e));
      }
    });
    return result;
  }

  /// Registers for the outcome of the open batch.
  public void afterCommit(Completion completion) {
    completions.add(completion);
  }

  /// Like [#afterCommit], for work that no client waits for. A batch with only such work stays open
  /// briefly, so that the next command shares its commit instead of queueing behind it.
  public void afterLateCommit(Completion completion) {
    if (unhurried++ == 0) {
      unhurriedSince = System.nanoTime();
    }
    completions.add(completion);
  }

  /// Returns whether only [#afterLateCommit] has registered for the open batch.
  boolean isUnhurried() {
    return unhurried > 0 && unhurried == completions.size();
  }

  /// Returns the committer's term in which the open batch is evaluated.
  public long term() {
    return term;
  }

  /// Returns a number that changes with the term, and when a submitted batch has failed. A
  /// rejection leaves it unchanged.
  public long generation() {
    return generation;
  }

  /// Identifies the open batch.
  public long batchNumber() {
    return batchNumber;
  }

  /// Returns why writes were last rejected, or null if a put has been accepted since.
  public @Nullable Throwable lastRejection() {
    return lastRejection;
  }

  /// Marks the end of an atomic unit of work, where the batch may be submitted. While writes are
  /// rejected, each command gets its own batch, so that reads still succeed.
  public void endCommand() {
    view.releaseSavepoints();
    if (view.tuning().exceeds(Threshold.BATCH_COMMANDS, ++commands + 1L)
        || view.bytes() >= BATCH_BYTES
        || lastRejection != null) {
      submit();
    }
  }

  /// Submits the open batch now. Call it only between commands.
  public void submit() {
    submit(null);
  }

  private void submit(@Nullable Executor syncer) {
    view.releaseSavepoints();
    commands = 0;
    if (isBatchEmpty()) {
      return;
    }
    awaitInFlight(IN_FLIGHT_MAX - 1);
    CompletableFuture<?> done = DONE;
    CommitFailure rejection = null;
    try {
      done =
          view.bytes() == 0
              ? committer.readBarrier(term, view.usedPlainKeyspace())
              : commit(syncer);
    } catch (RuntimeException | OutOfMemoryError e) {
      rejection = new CommitFailure(e, false);
      lastRejection = e;
      unreported = e instanceof DiskFullException full ? full : unreported;
      view.discardOpen();
    }
    unapplied.add(new Unapplied(committer.appliesImmediately() ? DONE : done, view.submit()));
    inFlight.add(new InFlight.Batch(generation, done, rejection, completions));
    completions = new ArrayList<>();
    unhurried = 0;
    batchNumber++;
    refreshView();
  }

  private CompletableFuture<?> commit(@Nullable Executor syncer) {
    boolean reuses = committer.appliesImmediately() && view.bytes() < 2 * BATCH_BYTES;
    WriteBatch batch = view.addTo(reuses ? reusedBatch.clear() : new WriteBatch());
    CompletableFuture<?> done =
        syncer == null || !view.tuning().allows(Shortcut.CALLER_SYNC)
            ? committer.commit(term, batch)
            : committer.commitAndSync(term, batch, syncer);
    if (!batch.freesSpace()) {
      lastRejection = null;
    }
    return done;
  }

  private boolean isBatchEmpty() {
    return completions.isEmpty() && view.bytes() == 0;
  }

  /// Between batches, drops the overlays that are applied, or all if they have become invalid.
  private void refreshView() {
    long current = committer.term();
    if (current != term || inFlight.hasFailed(generation)) {
      lastRejection = current == term ? lastRejection : null;
      term = current;
      generation++;
      unapplied.clear();
      view.discardAll();
    }
    while (!unapplied.isEmpty() && unapplied.element().applied.state() == Future.State.SUCCESS) {
      unapplied.remove().tables.forEach(PendingTable::retire);
    }
  }

  /// Submits the open batch and waits for all outcomes.
  void settle() {
    submit();
    awaitInFlight(0);
  }

  /// Submits the open batch of an idle thread, or has the thread woken when that is due.
  ///
  /// @param syncer see [Committer#commitAndSync]
  boolean submitIfDue(Runnable waker, @Nullable Executor syncer) {
    awaitsCommit = isBatchEmpty() ? null : waker;
    if (isBatchEmpty()
        || (committer.prefersFullBatches() && inFlight.size() > 0)
        || (isUnhurried() && System.nanoTime() - unhurriedSince < LINGER_NANOS)) {
      return false;
    }
    submit(syncer);
    return true;
  }

  /// Returns whether [#submitIfDue] has left the open batch for later.
  boolean awaitsCommit() {
    return awaitsCommit != null;
  }

  /// Releases the replies of a batch that has only read, if nothing needs to confirm them.
  void submitIfFree() {
    if (view.bytes() == 0
        && !isUnhurried()
        && committer.appliesImmediately()
        && inFlight.size() == 0) {
      submit();
    }
  }

  /// Returns whether submitting more might have to wait for a commit.
  boolean isCongested() {
    return inFlight.size() >= IN_FLIGHT_MAX - 1;
  }

  /// Brings the view up to date, and isolates it from other leaders until the task ends.
  public void enter() {
    assert own == null || !evaluator.isOpen() || own.lock.isHeldByCurrentThread()
        : "entered another evaluator's shard";
    if (entered) {
      return;
    }
    committer.lock();
    entered = true;
    if (committer.term() != term) {
      submit();
    }
    if (isBatchEmpty()) {
      refreshView();
    }
  }

  /// Tasks on other shards also count toward the batch, so that a quiet shard does not starve.
  void endTask() {
    try {
      if (entered || !isBatchEmpty()) {
        endCommand();
        if (commands >= EARLY_COMMANDS && inFlight.size() == 0) {
          submit();
        }
      }
    } finally {
      if (entered) {
        entered = false;
        committer.unlock();
      }
    }
  }

  private void awaitInFlight(int limit) {
    awaitsCommit = null;
    if (inFlight.size() > limit) {
      waiter = Thread.currentThread();
      while (inFlight.size() > limit) {
        LockSupport.park(this);
      }
      waiter = null;
    }
  }

  private void onCommit() {
    LockSupport.unpark(waiter);
    Runnable waker = awaitsCommit;
    if (waker != null) {
      waker.run();
    }
  }

  /// Runs the waiting tasks, waits for their commits and stops the thread.
  @Override
  public void close() {
    evaluator.close();
  }

  /// Returns the last rejection for a full disk since the previous call, on the shard's thread.
  public @Nullable DiskFullException takeDiskFull() {
    DiskFullException full = unreported;
    unreported = null;
    return full;
  }
}
