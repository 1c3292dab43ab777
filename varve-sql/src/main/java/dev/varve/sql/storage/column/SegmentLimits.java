package dev.varve.sql.storage.column;

import dev.varve.kv.Store;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;

/// The size at which a table's segments end.
///
/// @param bytes the limit of [SegmentWriter#weight]
public record SegmentLimits(int rows, long bytes) {
  /// Retention rewrites the segments that it deletes from, so they stay small.
  private static final int RETAINED_ROWS = 4096;

  private static final int SMALL_ROWS = 8192;
  private static final long BYTES_MIN = 192 << 10;
  private static final long BYTES_MAX = 16 << 20;

  /// A segment is rewritten when it has one change for this many rows.
  private static final int ROWS_PER_CHANGE = 16;

  public static int changesMax(int rows) {
    return rows / ROWS_PER_CHANGE;
  }

  public static SegmentLimits of(Store store, Tuning tuning, Table table) {
    long bytes = Math.min(BYTES_MAX, store.options().memory().bytes() / 16);
    TimeSeries series = table.series();
    if (series != null && series.maxBytes() > 0) {
      bytes = Math.min(bytes, series.maxBytes() / 64);
    }
    int rows = series != null && series.hasRetention() ? RETAINED_ROWS : SegmentHeader.ROWS_MAX;
    return new SegmentLimits(
        tuning.reaches(Threshold.SEGMENT_ROWS, rows) ? tuning.get(Threshold.SEGMENT_ROWS) : rows,
        Math.max(BYTES_MIN, bytes));
  }

  /// Returns whether a segment is worth merging with its neighbours. A merge writes every row
  /// again, and scans gain little from it beyond some thousand rows.
  public boolean isSmall(SegmentHeader header) {
    return header.rows < Math.min(rows / 4, SMALL_ROWS) && header.weight < bytes / 4;
  }
}
