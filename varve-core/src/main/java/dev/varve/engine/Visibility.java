package dev.varve.engine;

/// Tracks visible commits and pins. A pin is a sequence number read by a snapshot or cursor.
///
/// New pins are never older than the current `visibleThrough`. An engine that reads
/// [#visibleThrough] first and the pins second can therefore drop any revision that neither needs.
///
/// @threads safe
public interface Visibility {
  /// Readers see every commit up to this number.
  long visibleThrough();

  /// Returns a lower bound of the pins, or [Long#MAX_VALUE] without pins.
  long oldestPinned();

  /// Returns an upper bound of the pins up to the previously read `visibleThrough`, or -1 without
  /// pins.
  long newestPinned();

  /// Returns the distinct pins in ascending order, ending with `visibleThrough`. Future readers use
  /// that number or a later one.
  long[] readable();
}
