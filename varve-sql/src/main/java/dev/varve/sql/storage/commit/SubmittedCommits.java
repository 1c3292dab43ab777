package dev.varve.sql.storage.commit;

import dev.varve.kv.Change;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.row.OverlayView;
import dev.varve.sql.storage.row.PendingBatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Numbers the commits, and tracks those that were [submitted][CommitTarget#submit] but are not
/// visible.
///
/// Such a commit keeps its key locks but not the commit lock, so that later ones can share its
/// round of replication. Its batch must follow from its locked keys and the counters in memory. A
/// commit that reads other stored data first [drains][#drain] the pipeline.
///
/// A decided intent is durable without its batch. It is therefore visible as soon as the commits
/// before it are: readers find its writes among the [#pending] batches.
///
/// @threads under the commit lock, except for [#visible], [#pending], [#latest] and [#await]
final class SubmittedCommits {
  /// A larger batch counts as writing every key.
  private static final int COMPARED_KEYS_MAX = 256;

  private record Flight(WriteBatch batch, CompletableFuture<Void> applied) {}

  private final CommitTarget storage;
  private final AtomicLong visible = new AtomicLong();
  private final Queue<Flight> flights = new ConcurrentLinkedQueue<>();
  private final AtomicReference<List<PendingBatch>> pending = new AtomicReference<>(List.of());
  private CompletableFuture<Void> lastVisible = CompletableFuture.completedFuture(null);
  private long numbered;

  SubmittedCommits(CommitTarget storage) {
    this.storage = storage;
  }

  /// Returns the number up to which every commit is visible or has failed.
  long visible() {
    return visible.get();
  }

  /// Returns the visible batches that may not be stored yet, oldest first.
  List<PendingBatch> pending() {
    return Objects.requireNonNull(pending.get());
  }

  /// Returns the latest state of a keyspace, for immediate use.
  KeyspaceView latest(Keyspace keyspace) {
    return OverlayView.of(keyspace, pending(), stored -> stored);
  }

  /// Returns the number of the next commit, which [#submit] or [#ended] then takes.
  long upcoming() {
    return numbered + 1;
  }

  /// Starts a commit. [#visible] includes it before the result completes. On a full disk, drains
  /// the pipeline and returns null, so that the caller can try [RangeDeletes#commit].
  @Nullable CompletableFuture<Void> submit(long number, Commit commit) {
    WriteBatch batch = commit.batch();
    CommitGate gate = commit.gate();
    PendingBatch promised =
        gate != null && commit.isReadThroughViews() ? gate.promised(batch) : null;
    CompletableFuture<Void> applied;
    try {
      applied = promised == null ? storage.submit(batch) : storage.submitLater(batch);
    } catch (DiskFullException _) {
      drain();
      return null;
    }
    numbered = number;
    Runnable reveal = () -> visible.accumulateAndGet(number, Math::max);
    if (gate == null || promised == null) {
      lastVisible = applied = applied.thenRun(reveal);
    } else {
      gate.storedLater(applied);
      lastVisible =
          lastVisible.thenRun(() -> changePending(list -> list.add(promised))).thenRun(reveal);
      applied =
          applied.runAfterBoth(
              lastVisible, () -> changePending(list -> list.removeIf(each -> each == promised)));
    }
    Flight flight = new Flight(batch, applied);
    flights.add(flight);
    var _ = applied.whenComplete((_, _) -> flights.remove(flight));
    return lastVisible;
  }

  private void changePending(Consumer<List<PendingBatch>> change) {
    pending.updateAndGet(old -> {
      List<PendingBatch> copy = new ArrayList<>(old);
      change.accept(copy);
      return copy;
    });
  }

  /// Records that a commit which is not in flight was applied or rejected.
  void ended(long number) {
    numbered = number;
    drain();
    visible.accumulateAndGet(number, Math::max);
  }

  /// Waits until no commit is in flight. After a failure the storage rejects all later commits.
  void drain() {
    for (Flight flight = flights.peek(); flight != null; flight = flights.peek()) {
      storage.flush();
      flight.applied.exceptionally(_ -> null).join();
      flights.remove(flight);
    }
  }

  /// Returns whether a commit in flight may write a key in one of the ranges.
  boolean mayWrite(Collection<KeyRange> ranges) {
    for (Flight flight : flights) {
      if (flight.batch.size() > COMPARED_KEYS_MAX
          || flight.batch.changes().stream().anyMatch(change -> overlaps(change, ranges))) {
        return true;
      }
    }
    return false;
  }

  private static boolean overlaps(Change change, Collection<KeyRange> ranges) {
    return switch (change) {
      case Change.Put put -> ranges.stream().anyMatch(range -> range.contains(put.key()));
      case Change.Delete delete -> ranges.stream().anyMatch(range -> range.contains(delete.key()));
      default -> true;
    };
  }

  /// Waits for a submitted commit, and throws the storage's exception if it fails.
  static void await(CompletableFuture<Void> applied) {
    try {
      applied.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
