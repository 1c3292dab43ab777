package dev.varve.sql.catalog;

/// The settings of a `TIMESERIES` table.
///
/// @param slot the [Column#slot] of the time column
/// @param ttlSeconds the age at which rows are deleted, or 0
/// @param maxBytes the stored size above which the oldest rows are deleted, or 0
public record TimeSeries(int slot, long ttlSeconds, long maxBytes) {
  /// Returns whether rows are deleted automatically.
  public boolean hasRetention() {
    return ttlSeconds > 0 || maxBytes > 0;
  }
}
