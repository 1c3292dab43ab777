package dev.varve.sql.memory;

import dev.varve.kv.Store;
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
  public static void rebuild(Store store, SqlMemory.Account account, long rows, Runnable work) {
    if (rows < REBUILT_ROWS_MIN || account.admitted) {
      work.run();
      return;
    }
    long bytes = Math.min(REBUILD_BYTES + rows * SORTED_ROW_BYTES, sortBytesMax(store));
    run(
        MemoryQueue.forRebuild(store, account.session.activity(), bytes, isBusy(account)),
        account,
        work);
  }

  /// Returns the memory from which a rebuild spills its sort.
  public static long sortBytesMax(Store store) {
    return Math.min(512 << 20, store.options().memory().bytes() / 4);
  }

  /// Runs work that holds a sample of a table.
  public static void sample(Store store, SqlMemory.Account account, long bytes, Runnable work) {
    if (bytes < SAMPLE_BYTES_MIN || account.admitted) {
      work.run();
      return;
    }
    run(
        MemoryQueue.forSample(store, account.session.activity(), bytes, isBusy(account)),
        account,
        work);
  }

  private static BooleanSupplier isBusy(SqlMemory.Account account) {
    return () -> account.session.isWorking() && !account.session.activity().waitsForMemory;
  }

  private static void run(MemoryQueue.Ticket ticket, SqlMemory.Account account, Runnable work) {
    ticket.enter(account.session::check);
    account.admitted = true;
    try {
      work.run();
    } finally {
      account.admitted = false;
      ticket.leave();
    }
  }
}
