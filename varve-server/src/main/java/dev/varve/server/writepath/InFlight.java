package dev.varve.server.writepath;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The submitted batches of a shard. Reports their outcomes in submission order.
///
/// @threads safe
final class InFlight {
  private static final System.Logger LOG = System.getLogger(InFlight.class.getName());

  /// A submitted batch.
  ///
  /// @param generation batches of one generation may have read each other's writes
  /// @param rejection set if the committer rejected the batch
  record Batch(
      long generation,
      CompletableFuture<?> done,
      @Nullable CommitFailure rejection,
      List<Shard.Completion> completions) {}

  private final Queue<Batch> batches = new ArrayDeque<>();
  private final Runnable onProgress;
  private final AtomicInteger size = new AtomicInteger();
  private volatile long failedGeneration = -1;
  private @Nullable CommitFailure failure;

  /// The error that kept an outcome from being reported.
  private volatile @Nullable Throwable lost;

  InFlight(Runnable onProgress) {
    this.onProgress = onProgress;
  }

  void add(Batch batch) {
    size.incrementAndGet();
    synchronized (this) {
      batches.add(batch);
    }
    var _ =
        batch.done.whenComplete((_, _) -> {
          try {
            release();
          } catch (RuntimeException | Error e) {
            lost = e;
          }
          onProgress.run();
        });
  }

  /// Throws if an outcome was lost, since the count would then never fall.
  int size() {
    if (lost != null) {
      throw new IllegalStateException("the outcome of a commit was lost", lost);
    }
    return size.get();
  }

  boolean hasFailed(long generation) {
    return generation <= failedGeneration;
  }

  private synchronized void release() {
    while (!batches.isEmpty() && batches.element().done.isDone()) {
      Batch batch = batches.remove();
      CommitFailure outcome = outcome(batch);
      for (Shard.Completion completion : batch.completions) {
        try {
          completion.complete(outcome);
        } catch (RuntimeException | Error e) {
          LOG.log(System.Logger.Level.ERROR, "A result could not be delivered", e);
        }
      }
      size.decrementAndGet();
    }
  }

  private @Nullable CommitFailure outcome(Batch batch) {
    if (batch.rejection != null) {
      return batch.rejection;
    }
    if (batch.done.isCompletedExceptionally()) {
      Throwable cause =
          batch.done.isCancelled()
              ? new CancellationException("cancelled")
              : batch.done.exceptionNow();
      failure = new CommitFailure(cause, !(cause instanceof NotCommittedException));
      failedGeneration = batch.generation;
    }
    return hasFailed(batch.generation) ? failure : null;
  }
}
