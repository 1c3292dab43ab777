package dev.varve.sql.catalog;

import org.jspecify.annotations.Nullable;

/// The settings of a `TIMESERIES` table.
///
/// @param slot the [Column#slot] of the time column
/// @param ttlSeconds the age at which rows are deleted, or 0
/// @param maxBytes the stored size above which the oldest rows are deleted, or 0
/// @param rollUp set if the table is the state of a roll-up
public record TimeSeries(int slot, long ttlSeconds, long maxBytes, @Nullable RollUp rollUp) {
  /// Creates the settings of an ordinary time series.
  public TimeSeries(int slot, long ttlSeconds, long maxBytes) {
    this(slot, ttlSeconds, maxBytes, null);
  }

  /// Returns whether rows are deleted automatically.
  public boolean hasRetention() {
    return ttlSeconds > 0 || maxBytes > 0;
  }

  /// Returns the time in microseconds before which rows have expired.
  public long horizon(long nowMillis) {
    return ttlSeconds == 0 ? Long.MIN_VALUE : 1000 * (nowMillis - 1000 * ttlSeconds);
  }
}
