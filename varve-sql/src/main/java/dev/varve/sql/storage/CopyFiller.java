package dev.varve.sql.storage;

import dev.varve.sql.storage.borrow.Borrowing;
import dev.varve.sql.storage.borrow.Borrowings;
import dev.varve.sql.storage.borrow.Separation;
import dev.varve.sql.storage.row.Keys;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Gives lasting copies their own entries in the background, so that reading them and writing their
/// templates return to full speed. Most databases for tests are dropped before that.
///
/// @threads safe
final class CopyFiller {
  private static final long DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final SqlStore store;
  private final CountDownLatch closed = new CountDownLatch(1);

  // Guarded by the commit lock.
  private volatile @Nullable Thread worker;
  private @Nullable Borrowing filling;
  private byte[] next = {};

  CopyFiller(SqlStore store) {
    this.store = store;
  }

  /// The caller holds the commit lock.
  void start() {
    if (worker == null && closed.getCount() > 0) {
      worker = Thread.ofPlatform().name("varve-sql-copies").daemon().start(this::work);
    }
  }

  private void work() {
    for (List<Borrowing> due = pending(); !due.isEmpty() && pause(DELAY_NANOS); due = pending()) {
      due.forEach(this::fill);
    }
  }

  private List<Borrowing> pending() {
    return store.committer.computeSerially(() -> {
      worker = store.borrowed.current.isEmpty() ? null : worker;
      return store.borrowed.current.all();
    });
  }

  private void fill(Borrowing borrowing) {
    try {
      // The pauses leave the commit lock free for half of the time.
      for (long took = 0; pause(took); ) {
        long began = System.nanoTime();
        if (!step(borrowing)) {
          return;
        }
        took = System.nanoTime() - began;
      }
    } catch (RuntimeException | OutOfMemoryError e) {
      System.getLogger(getClass().getName())
          .log(System.Logger.Level.DEBUG, "A table keeps reading its template for now", e);
    }
  }

  /// Copies one batch of entries, and returns whether to go on. A copy that would take more than a
  /// quarter of the free disk space keeps borrowing.
  boolean step(Borrowing borrowing) {
    return store.committer.computeSerially(() -> {
      Borrowings all = store.borrowed.current;
      if (all.of(borrowing.copy.id()) != borrowing) {
        return false;
      }
      if (filling != borrowing) {
        long bytes = store.latest(borrowing.source).estimate(Keys.all(borrowing.source)).bytes();
        if (bytes > store.storage.store().diskSpace().availableBytes() / 4) {
          return false;
        }
        filling = borrowing;
        next = Keys.start(borrowing.source).toByteArray();
      }
      byte[] rest = new Separation(store.borrowed, all).fill(borrowing, next);
      if (rest == null) {
        store.borrowed.finish(borrowing);
        return false;
      }
      next = rest;
      return true;
    });
  }

  /// Returns false once closed.
  private boolean pause(long nanos) {
    try {
      return !closed.await(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      closed.countDown();
      return false;
    }
  }

  /// Stops filling. The next open continues.
  void close() {
    closed.countDown();
    Thread running = worker;
    try {
      if (running != null) {
        running.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
