package dev.varve.sql.monitor;

import java.time.Instant;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Counts the scans of a table or an index, and the rows that they have returned.
///
/// @threads safe
public final class ScanCounts {
  private final LongAdder scans = new LongAdder();
  private final LongAdder rows = new LongAdder();
  private volatile long lastMillis;

  /// Counts a scan of a statement that began at a time.
  public void scanned(long millis) {
    scans.increment();
    if (millis > lastMillis) {
      lastMillis = millis;
    }
  }

  /// Counts rows.
  public void returned(long count) {
    rows.add(count);
  }

  /// Returns the number of scans.
  public long scans() {
    return scans.sum();
  }

  /// Returns the number of rows.
  public long rows() {
    return rows.sum();
  }

  /// Returns the time of the last scan, or null.
  public @Nullable Instant last() {
    return lastMillis == 0 ? null : Instant.ofEpochMilli(lastMillis);
  }

  /// Starts again from zero.
  public void reset() {
    scans.reset();
    rows.reset();
    lastMillis = 0;
  }
}
