package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Cursor;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Deletes the oldest rows of time series to enforce `TTL` and `max_size`. It uses ordinary
/// transactions, so indexes, snapshots and recovery need no special case.
///
/// @threads safe
final class Retention {
  private static final int CHUNK_ROWS = 16_384;

  /// A table over its limit frees this fraction more, so that not every commit has to delete.
  private static final int HEADROOM_SHARE = 16;

  private final SqlStore store;
  private @Nullable ScheduledExecutorService timer;
  private String lastFailure = "";
  private volatile boolean closed;

  Retention(SqlStore store) {
    this.store = store;
  }

  /// Returns the time before which rows have expired.
  static long horizon(TimeSeries series) {
    return series.ttlSeconds() == 0
        ? Long.MIN_VALUE
        : 1000 * (System.currentTimeMillis() - 1000 * series.ttlSeconds());
  }

  /// Checks all tables now and, once a table has a limit, every second.
  void enforce() {
    // Its own commits also arrive here.
    if (Thread.holdsLock(this)) {
      return;
    }
    for (Table table : store.schema().tables()) {
      if (table.series() != null && table.series().hasRetention()) {
        enforce(table);
      }
    }
  }

  private synchronized void enforce(Table table) {
    if (closed || store.storage.store().isReadOnly()) {
      return;
    }
    startTimer();
    try {
      for (boolean more = true; more && !closed; ) {
        try (SqlTransaction transaction =
            store.begin(Isolation.READ_COMMITTED, false, new Interrupts())) {
          transaction.waits = false;
          more = transaction.run(0, context -> deleteChunk(context, table.id()));
          transaction.commit();
        }
      }

    } catch (RuntimeException e) {
      report(table, e);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  private void startTimer() {
    if (timer == null) {
      timer =
          Executors.newSingleThreadScheduledExecutor(
              Thread.ofPlatform().daemon().name("varve-sql-retention").factory());
      timer.scheduleWithFixedDelay(this::enforce, 1, 1, TimeUnit.SECONDS);
    }
  }

  /// The caller's own commit has succeeded, so a failure is logged and the timer tries again.
  private void report(Table table, RuntimeException failure) {
    if (!isBusy(failure) && !lastFailure.equals(failure.toString())) {
      lastFailure = failure.toString();
      System.getLogger(Retention.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "cannot delete old rows of " + Names.quote(table.name()),
              failure);
    }
  }

  /// Returns whether more rows may be due.
  private static boolean deleteChunk(StatementContext context, int tableId) {
    Table table = context.schema().findTable(tableId);
    if (table == null) {
      return false;
    }
    int deleted = 0;
    try (Entries rows =
        context.entries(
            table.space(),
            due(context.view.series(table.space()), requireNonNull(table.series())),
            false)) {
      while (rows.next()) {
        if (deleted == CHUNK_ROWS || context.transaction.isLarge()) {
          return deleted > 0;
        }
        deleted += delete(context.writer(table), rows.key()) ? 1 : 0;
      }
    }
    return deleted > 0 && excess(context.view.series(table.space()), table.series()) > 0;
  }

  /// Leaves a row that another transaction has locked for a later check.
  private static boolean delete(TableWriter writer, byte[] key) {
    try {
      writer.lock(key);
    } catch (SqlException e) {
      if (isBusy(e)) {
        return false;
      }
      throw e;
    }
    return writer.delete(key);
  }

  private static boolean isBusy(RuntimeException failure) {
    return failure instanceof SqlException e && e.state() == SqlState.LOCK_NOT_AVAILABLE;
  }

  private static long excess(SeriesView view, TimeSeries series) {
    return series.maxBytes() == 0 ? 0 : view.size() - series.maxBytes();
  }

  private static KeyRange due(SeriesView view, TimeSeries series) {
    byte[] end = new SeriesKey(horizon(series), 0).bytes(view.rowPrefix);
    long excess = excess(view, series);
    byte[] full = excess > 0 ? endOfOldest(view, excess + series.maxBytes() / HEADROOM_SHARE) : end;
    return KeyRange.closed(view.rowPrefix, Arrays.compareUnsigned(full, end) > 0 ? full : end);
  }

  /// Returns the last row key of the oldest segments that hold this many bytes.
  private static byte[] endOfOldest(SeriesView view, long bytes) {
    byte[] end = view.rowPrefix;
    long found = 0;
    try (Cursor segments = view.segments()) {
      for (segments.seekToFirst(); segments.isValid() && found < bytes; segments.next()) {
        byte[] last = SeriesKey.of(segments.borrowKey()).bytes(view.rowPrefix);
        found += last.length + segments.valueSize() + view.measure(KeyRange.of(end, last));
        end = last;
      }
    }
    return end;
  }

  /// Waits for a running chunk.
  void close() {
    closed = true;
    synchronized (this) {
      if (timer != null) {
        timer.shutdown();
      }
    }
  }
}
