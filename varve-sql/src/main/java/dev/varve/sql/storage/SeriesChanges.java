package dev.varve.sql.storage;

import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.storage.row.TimeRanges;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/// The times at which rows of a time series were changed. A rollback to a savepoint leaves them.
public final class SeriesChanges {
  /// The times of inserted, updated and deleted rows.
  public final TimeRanges written = new TimeRanges();

  /// The times of updated and deleted rows.
  public final TimeRanges removed = new TimeRanges();

  /// The keys that retention has deleted, if the table has roll-ups. They are not in [#written].
  public @Nullable NavigableSet<byte[]> retired;

  /// Whether the changes leave the results of roll-ups as they are.
  public boolean keepsRollUps;

  /// The id of the table, once the transaction has opened it for writing.
  public int table;

  /// The rows that the transaction inserts have greater ids.
  public long floorId = Long.MAX_VALUE;

  /// The least and the greatest time of its new rows.
  public long oldestAdded = Long.MAX_VALUE;

  public long newestAdded = Long.MIN_VALUE;

  /// The least time, in microseconds, of the expired rows that it has loaded from a dump.
  public long oldestExpired = Long.MAX_VALUE;

  void opened(int id, long lastRowId) {
    table = id;
    floorId = Math.min(floorId, lastRowId);
  }

  /// @param copied whether a schema change copies the row
  void inserted(byte[] key, boolean copied) {
    long time = SeriesKey.of(key).time();
    written.add(time, time);
    if (!copied) {
      added(time, time);
    }
  }

  void added(long oldest, long newest) {
    oldestAdded = Math.min(oldestAdded, oldest);
    newestAdded = Math.max(newestAdded, newest);
  }

  void updated(byte[] key) {
    long time = SeriesKey.of(key).time();
    written.add(time, time);
    removed.add(time, time);
  }

  void deleted(byte[] key) {
    if (retired == null) {
      updated(key);
    } else {
      long time = SeriesKey.of(key).time();
      removed.add(time, time);
      retired.add(key);
    }
  }

  /// Adds other changes, and returns these.
  public SeriesChanges addAll(@Nullable SeriesChanges other) {
    if (other != null) {
      written.addAll(other.written);
      removed.addAll(other.removed);
    }
    return this;
  }
}
