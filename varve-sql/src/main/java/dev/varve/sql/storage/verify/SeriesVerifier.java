package dev.varve.sql.storage.verify;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.SegmentUploads;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.column.Segment;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.storage.row.ZoneBound;
import dev.varve.sql.type.SqlType;

/// Checks what the column store holds besides its values: the row order, zone maps and sizes.
final class SeriesVerifier {
  private SeriesVerifier() {}

  /// Returns the number of faults found.
  static long faults(StatementContext context, Table table) {
    return context.view().series(table.space()).bands().stream()
        .mapToLong(band -> faults(context, table, band))
        .sum();
  }

  private static long faults(StatementContext context, Table table, SeriesView view) {
    long outside = view.measure(KeyRange.prefix(view.partPrefix));
    for (long number : SegmentUploads.pending(context.view().catalog(), table.space())) {
      outside -= view.measure(view.partKeys(number));
    }
    long inside = view.measure(KeyRange.of(view.rowPrefix, view.sizeKey));
    long uncounted = view.size() - inside - outside;
    long faults = 0;
    SeriesKey previous = new SeriesKey(Long.MIN_VALUE, 0);
    try (Cursor segments = view.segments()) {
      for (segments.seekToFirst(); segments.isValid(); segments.next()) {
        context.checkCancelled();
        Segment segment = view.segment(segments);
        for (int row = 0; row < segment.rows; row++) {
          faults += segment.compare(row, previous) > 0 && isInZones(table, segment, row) ? 0 : 1;
          previous = segment.key(row);
        }
        faults += previous.equals(segment.last) && segment.first().equals(segment.key(0)) ? 0 : 1;
        uncounted -= segment.bytesInPieces();
        outside -= segment.header.outsideBytes - segment.bytesInPieces();
      }
    }
    return faults + (uncounted == 0 ? 0 : 1) + (outside == 0 ? 0 : 1);
  }

  private static boolean isInZones(Table table, Segment segment, int row) {
    for (int i = 0; i < table.columns().size(); i++) {
      Column column = table.columns().get(i);
      Object value =
          column.type().layout() == SqlType.Layout.OBJECT ? null : segment.get(column, row);
      if (value != null
          && (segment.excludes(column, new ZoneBound(i, true, value))
              || segment.excludes(column, new ZoneBound(i, false, value)))) {
        return false;
      }
    }
    return true;
  }
}
