package dev.varve.server.shard;

import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs tasks on one thread against a [PendingView] and commits their writes in batches.
///
/// A batch is submitted when no task is waiting or it is full. The next one is evaluated while the
/// [Committer] makes it durable.
///
/// @threads [#execute], [#call], [#lastRejection], [#hasCrashed] and [#close] are safe; the rest is
///   for tasks
public final class Shard implements Executor, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Shard.class.getName());
  private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(true);
  private static final int BATCH_BYTES = 512 << 10;
  private static final int BATCH_COMMANDS = 1024;

  /// While the committer is idle, a batch is submitted at this size, so that syncing and sending
  /// overlap with evaluation.
  private static final int EARLY_COMMANDS = 128;

  private static final int IN_FLIGHT_MAX = 8;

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
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Queue<Unapplied> unapplied = new ArrayDeque<>();
  private final InFlight inFlight = new InFlight(this::onCommit);
  private final Thread thread = new Thread(this::run, "varve-shard");
  private List<Completion> completions = new ArrayList<>();
  private long batchNumber;
  private int commands;
  private long term;
  private long generation;
  private volatile @Nullable Throwable lastRejection;
  private volatile boolean awaitsCommit;
  private volatile boolean closing;

  /// Creates a shard. Until [#start], the calling thread may use its view.
  ///
  /// @param commandBytesMax the most that one command may write
  public Shard(Store store, Committer committer, long cacheBytes, long commandBytesMax) {
    this.committer = committer;
    this.view = new PendingView(store, cacheBytes, commandBytesMax + BATCH_BYTES);
    this.term = committer.term();
  }

  public void start() {
    thread.start();
  }

  /// Returns whether an error, such as lack of memory between commands, has ended the thread.
  public boolean hasCrashed() {
    return !closing && thread.getState() == Thread.State.TERMINATED;
  }

  public PendingView view() {
    return view;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    LockSupport.unpark(thread);
  }

  /// Runs `work` atomically on the shard's thread and returns its result once it is durable.
  public <T> CompletableFuture<T> call(Supplier<T> work) {
    if (closing) {
      return CompletableFuture.failedFuture(
          new RejectedExecutionException("the server is stopping"));
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    execute(
        () -> {
          try {
            T value = work.get();
            afterCommit(
                failure -> {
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

  /// Returns the committer's term in which the open batch is evaluated.
  public long term() {
    return term;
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
    if (++commands >= BATCH_COMMANDS || view.bytes() >= BATCH_BYTES || lastRejection != null) {
      submit();
    }
  }

  /// Submits the open batch now. Call it only between commands.
  public void submit() {
    commands = 0;
    if (isBatchEmpty()) {
      return;
    }
    awaitInFlight(IN_FLIGHT_MAX - 1);
    CompletableFuture<?> done = DONE;
    CommitFailure rejection = null;
    try {
      done = view.bytes() == 0 ? committer.readBarrier(term, view.usedPlainKeyspace()) : commit();
    } catch (RuntimeException | OutOfMemoryError e) {
      rejection = new CommitFailure(e, false);
      lastRejection = e;
      view.discardOpen();
    }
    unapplied.add(new Unapplied(committer.appliesImmediately() ? DONE : done, view.submit()));
    inFlight.add(new InFlight.Batch(generation, done, rejection, completions));
    completions = new ArrayList<>();
    batchNumber++;
    refreshView();
  }

  private CompletableFuture<?> commit() {
    WriteBatch batch = view.toBatch();
    CompletableFuture<?> done = committer.commit(term, batch);
    if (!batch.isOnlyDeletes()) {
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

  private void run() {
    while (!closing || !tasks.isEmpty()) {
      Runnable task = tasks.poll();
      if (task != null) {
        committer.isolate(() -> evaluate(task));
      } else if (!isBatchEmpty()) {
        submitOrWait();
      } else {
        LockSupport.park(this);
      }
    }
    submit();
    awaitInFlight(0);
  }

  private void submitOrWait() {
    awaitsCommit = committer.prefersFullBatches();
    if (awaitsCommit && inFlight.size() > 0) {
      LockSupport.park(this);
    } else {
      submit();
    }
    awaitsCommit = false;
  }

  private void evaluate(Runnable task) {
    if (committer.term() != term) {
      submit();
    }
    if (isBatchEmpty()) {
      refreshView();
    }
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      view.rollback(0);
      LOG.log(System.Logger.Level.ERROR, "A task failed and its writes were undone", e);
    }
    endCommand();
    if (commands >= EARLY_COMMANDS && inFlight.size() == 0) {
      submit();
    }
  }

  private void awaitInFlight(int limit) {
    awaitsCommit = true;
    while (inFlight.size() > limit) {
      LockSupport.park(this);
    }
    awaitsCommit = false;
  }

  private void onCommit() {
    if (awaitsCommit) {
      LockSupport.unpark(thread);
    }
  }

  /// Runs the waiting tasks, waits for their commits and stops the thread.
  @Override
  public void close() {
    closing = true;
    LockSupport.unpark(thread);
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
