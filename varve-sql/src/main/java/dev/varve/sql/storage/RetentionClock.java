package dev.varve.sql.storage;

/// The clocks by which time series keep and delete rows.
///
/// @threads safe
@FunctionalInterface
public interface RetentionClock {
  /// Returns the wall clock, in milliseconds since 1970.
  long millis();

  /// Returns the monotonic clock.
  default long nanos() {
    return System.nanoTime();
  }
}
