package dev.varve.sql.storage;

import dev.varve.sql.storage.row.SeriesKey;

/// The rows of a time series whose latest versions have yet to reach another store.
///
/// @threads one at a time
public interface Backlog {
  /// The backlog of a table that is sent nowhere.
  Backlog NONE = _ -> false;

  /// Returns whether a row is waiting to be sent, or to be left out by the filter.
  boolean contains(SeriesKey row);

  /// Returns whether the filter selects the row with a key.
  default boolean selects(StatementContext context, byte[] key) {
    return true;
  }
}
