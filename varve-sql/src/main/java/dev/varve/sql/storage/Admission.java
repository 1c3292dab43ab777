package dev.varve.sql.storage;

import dev.varve.kv.Store;
import dev.varve.sql.txn.MemoryQueue;
import java.util.function.BooleanSupplier;

/// Runs work that has no plan once the [MemoryQueue] admits it.
public final class Admission {
  /// A table with fewer rows is rebuilt at once.
  private static final int REBUILT_ROWS_MIN = 1024;

  /// The buffers in which a rebuild writes sorted runs.
  private static final long REBUILD_BYTES = 4 << 20;

  private static final int SORTED_ROW_BYTES = 128;

  /// A smaller sample is taken at once.
  private static final long SAMPLE_BYTES_MIN = 128 << 10;

  private Admission() {}

  /// Runs work that builds an index of a table's rows, or copies them.
  public static void rebuild(Store store, Interrupts session, long rows, Runnable work) {
    if (rows < REBUILT_ROWS_MIN || session.admitted) {
      work.run();
      return;
    }
    long bytes = Math.min(REBUILD_BYTES + rows * SORTED_ROW_BYTES, sortBytesMax(store));
    run(MemoryQueue.forRebuild(store, session.activity(), bytes, isBusy(session)), session, work);
  }

  /// Returns the memory from which a rebuild spills its sort.
  static long sortBytesMax(Store store) {
    return Math.min(512 << 20, store.options().memory().bytes() / 4);
  }

  /// Runs work that holds a sample of a table.
  public static void sample(Store store, Interrupts session, long bytes, Runnable work) {
    if (bytes < SAMPLE_BYTES_MIN || session.admitted) {
      work.run();
      return;
    }
    run(MemoryQueue.forSample(store, session.activity(), bytes, isBusy(session)), session, work);
  }

  private static BooleanSupplier isBusy(Interrupts session) {
    return () -> session.working && !session.activity().waitsForMemory;
  }

  private static void run(MemoryQueue.Ticket ticket, Interrupts session, Runnable work) {
    ticket.enter(session::check);
    session.admitted = true;
    try {
      work.run();
    } finally {
      session.admitted = false;
      ticket.leave();
    }
  }
}
