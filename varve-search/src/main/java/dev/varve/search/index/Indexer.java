package dev.varve.search.index;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.MemoryReservation;
import dev.varve.kv.StoreClosedException;
import dev.varve.sql.storage.DerivedStorage;
import dev.varve.sql.storage.DerivedView;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Decides when one index's recorded changes are applied, and on which thread.
///
/// A failure loses nothing: the changes stay recorded, queries keep reading those rows, and the
/// next attempt starts from the published commit.
final class Indexer {
  /// This many changes are applied at once in the background. Fewer wait for [#DELAY_MILLIS].
  private static final int BACKLOG_DUE = 256;

  /// From this many changes on, the committing thread applies them, which bounds the cost of a
  /// query.
  private static final int BACKLOG_MAX = 4096;

  private static final int CHANGES_PER_COMMIT = 16_384;
  private static final long DELAY_MILLIS = 10_000;

  /// While changes keep coming, fewer than [#BACKLOG_DUE] wait this long at most. Small segments
  /// would be written again by each level of merges.
  private static final long TRICKLE_NANOS = TimeUnit.MINUTES.toNanos(2);

  private static final long POLL_MILLIS = 20;
  private static final long CLOSE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long CONVERSION_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private interface Work {
    void run(SegmentWriter writer) throws IOException;
  }

  private final String name;
  private final Layout<?> layout;
  private final DerivedStorage storage;
  private final OpenFiles files;
  private final Resources resources;
  private final ReentrantLock lock = new ReentrantLock();
  private final AtomicBoolean counted = new AtomicBoolean();

  /// An estimate of the changes that no thread has begun to apply.
  private final AtomicLong backlog = new AtomicLong();

  private @Nullable SegmentWriter writer;
  private @Nullable ScheduledFuture<?> scheduled;
  private volatile long changedNanos;
  private volatile long appliedNanos = System.nanoTime();
  private volatile long closedNanos;
  private volatile boolean merged;
  private volatile boolean compacting;
  private volatile boolean failing;
  private volatile boolean closed;

  Indexer(
      String name, Layout<?> layout, DerivedStorage storage, OpenFiles files, Resources resources) {
    this.name = name;
    this.layout = layout;
    this.storage = storage;
    this.files = files;
    this.resources = resources;
  }

  void committed(int changes) {
    try {
      changedNanos = System.nanoTime();
      // The first count includes the changes that an earlier process left.
      long total =
          backlog.addAndGet(
              counted.getAndSet(true)
                  ? changes
                  : storage.read(view -> view.changes(BACKLOG_MAX).size()));
      schedule(total >= BACKLOG_DUE && total < BACKLOG_MAX && !failing ? 0 : DELAY_MILLIS);
      while (backlog.get() >= BACKLOG_MAX
          && !compacting
          && !failing
          && !closed
          && !Thread.currentThread().isInterrupted()) {
        tryCatchUp();
      }
    } catch (RuntimeException e) {
      failed(e);
    }
  }

  /// Resumes the work that an earlier process left, when a query finds it before any commit does.
  void found(int changes, boolean obsolete) {
    if ((obsolete || changes >= BACKLOG_DUE)
        && !storage.isReadOnly()
        && (!counted.getAndSet(true) || (obsolete && !failing && !compacting))) {
      backlog.accumulateAndGet(Math.max(changes, BACKLOG_DUE), Math::max);
      schedule(0);
    }
  }

  private synchronized void schedule(long delayMillis) {
    if (!closed && (scheduled == null || scheduled.getDelay(TimeUnit.MILLISECONDS) > delayMillis)) {
      unschedule();
      scheduled = resources.schedule(this::inBackground, delayMillis);
    }
  }

  private synchronized void unschedule() {
    if (scheduled != null) {
      scheduled.cancel(false);
      scheduled = null;
    }
  }

  private void inBackground() {
    unschedule();
    try {
      if (isTrickle()) {
        schedule(DELAY_MILLIS);
      } else if (!tryCatchUp()) {
        schedule(10 * POLL_MILLIS);
      }
    } catch (RuntimeException | Error e) {
      failed(e);
    }
  }

  private boolean isTrickle() {
    long now = System.nanoTime();
    long waiting = backlog.get();
    return waiting > 0
        && waiting < BACKLOG_DUE
        && !merged
        && now - changedNanos < TimeUnit.MILLISECONDS.toNanos(DELAY_MILLIS / 2)
        && now - appliedNanos < TRICKLE_NANOS;
  }

  private void afterMerge() {
    merged = true;
    schedule(failing ? DELAY_MILLIS : 0);
  }

  private boolean tryCatchUp() {
    if (!tryLock()) {
      return false;
    }
    try {
      if (!closed) {
        write(out -> catchUp(out, () -> {}));
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  private boolean tryLock() {
    try {
      return lock.tryLock(POLL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return lock.tryLock();
    }
  }

  private static void warn(String message, @Nullable Throwable cause) {
    System.getLogger(Indexer.class.getName()).log(System.Logger.Level.WARNING, message, cause);
  }

  private void failed(Throwable cause) {
    if (closed || storage.isDropped() || cause instanceof StoreClosedException) {
      return;
    }
    if (!failing) {
      warn(
          "cannot update index "
              + name
              + "; its queries stay correct, but slow down until a retry succeeds",
          cause);
    }
    failing = true;
    schedule(DELAY_MILLIS);
  }

  private void catchUp(SegmentWriter out, Runnable checkCancelled) throws IOException {
    if (out.needsRows()) {
      convert(out, checkCancelled);
    }
    List<DerivedView.Change> applied;
    do {
      backlog.set(0);
      merged = false;
      appliedNanos = System.nanoTime();
      applied =
          storage.read(view -> {
            List<DerivedView.Change> changes = view.changes(CHANGES_PER_COMMIT);
            byte[] previous = null;
            for (DerivedView.Change change : changes) {
              checkCancelled.run();
              if (!Arrays.equals(previous, change.rowKey())) {
                previous = change.rowKey();
                out.put(previous, view.values(previous));
              }
            }
            return changes;
          });
      out.publish(applied);
    } while (applied.size() >= CHANGES_PER_COMMIT);
    failing = false;
  }

  /// Builds an index of an earlier format again. Closing gives that some time, so that brief
  /// processes convert small indexes.
  private void convert(SegmentWriter out, Runnable checkCancelled) throws IOException {
    Runnable check =
        () -> {
          checkCancelled.run();
          if (closed && System.nanoTime() - closedNanos > CONVERSION_WAIT_NANOS) {
            failing = true;
            if (!storage.isDropped()) {
              warn(
                  "index " + name + " is slow until it is converted; run optimize_index on it",
                  null);
            }
            throw new CancellationException();
          }
        };
    boolean before = compacting;
    compacting = true;
    try {
      addAllRows(out, check);
      out.compact(check);
    } finally {
      compacting = before;
    }
  }

  private void addAllRows(SegmentWriter out, Runnable checkCancelled) {
    out.startBulk();
    storage.read(view -> {
      try (RowCursor rows = view.scan()) {
        while (rows.next()) {
          checkCancelled.run();
          out.put(view.key(rows), view.values(rows));
        }
      }
      return view;
    });
  }

  void build(Runnable checkCancelled) {
    try {
      compact(checkCancelled, out -> addAllRows(out, checkCancelled));
    } catch (RuntimeException e) {
      // A table that was rewritten or truncated meanwhile has filled the index's new space.
      if (!storage.isDropped()) {
        throw e;
      }
    }
  }

  /// Applies all changes, merges as far as memory allows, and returns the number of segments.
  int optimize(Runnable checkCancelled) {
    return compact(checkCancelled, out -> catchUp(out, checkCancelled));
  }

  private int compact(Runnable checkCancelled, Work first) {
    Runnable check =
        () -> {
          checkCancelled.run();
          if (closed) {
            throw new SqlException(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "index " + Names.quote(name) + " is dropped or not yet committed");
          }
        };
    while (!tryLock()) {
      check.run();
    }
    try {
      check.run();
      compacting = true;
      write(out -> {
        first.run(out);
        out.compact(check);
        catchUp(out, check);
      });
      return requireNonNull(writer).segments();
    } finally {
      compacting = false;
      lock.unlock();
    }
  }

  /// Runs under the lock. A failure discards everything that was not published.
  private void write(Work work) {
    boolean succeeded = false;
    try (MemoryReservation memory = storage.store().memoryReservation()) {
      memory.reserve(SegmentWriter.bufferBytes(storage.store()));
      if (writer == null) {
        writer = new SegmentWriter(layout, storage, files, this::afterMerge);
      }
      work.run(writer);
      succeeded = true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      if (!succeeded) {
        discardWriter();
      }
    }
  }

  private void discardWriter() {
    SegmentWriter discarded = writer;
    writer = null;
    if (discarded != null) {
      discarded.abort();
    }
  }

  /// Applies a due backlog and lets short merges finish, so that brief processes also make
  /// progress.
  void close(boolean dropped) {
    closedNanos = System.nanoTime() - (dropped ? CONVERSION_WAIT_NANOS : 0);
    closed = true;
    unschedule();
    lock.lock();
    try {
      if (!dropped && !failing && (writer != null || backlog.get() >= BACKLOG_DUE)) {
        write(out -> {
          catchUp(out, () -> {});
          long start = System.nanoTime();
          out.awaitMerges(() -> System.nanoTime() - start < CLOSE_WAIT_NANOS);
          out.publish(List.of());
        });
      }
    } catch (RuntimeException _) {
      // The changes stay recorded for the next process.
    } finally {
      discardWriter();
      lock.unlock();
    }
  }
}
