package dev.varve.sql.function;

import dev.varve.sql.catalog.Table;
import java.util.List;

/// The pinned time ranges of tables. Times are ticks in the type of the table's [time
/// column][#timeColumn], and a range includes both ends.
public interface PinAccess {
  /// A pinned range.
  record Range(long from, long to) {}

  /// Returns the position of the `TIMESERIES` column, or else of the first timestamp column, or -1.
  static int timeColumn(Table table) {
    if (table.series() != null) {
      return table.timeColumn();
    }
    for (int i = 0; i < table.columns().size(); i++) {
      switch (table.columns().get(i).type().kind()) {
        case TIMESTAMP, TIMESTAMPTZ -> {
          return i;
        }
        default -> {}
      }
    }
    return -1;
  }

  /// Returns a table's ranges in order. They do not touch each other.
  List<Range> list(Table table);

  /// Adds a range to the pinned times, or removes it from them.
  void set(Table table, Range range, boolean pinned);

  /// Estimates the stored size of a time series' rows in a range.
  long bytes(Table table, Range range);
}
