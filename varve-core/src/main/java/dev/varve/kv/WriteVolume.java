package dev.varve.kv;

import java.time.Duration;

/// An estimate of what a store has written to its disk, for judging the wear of flash memory.
///
/// It counts whole pages of 4 KiB, and a page again after each sync. It excludes the file system's
/// journal, and the larger units in which a log of over 10,000 commits a second is written back.
///
/// @param logBytes the bytes written to the log, including the zeros of new segments
/// @param dataBytes the bytes written to all other files
/// @param elapsed the time for which the store was open
public record WriteVolume(long logBytes, long dataBytes, Duration elapsed) {
  /// Returns the bytes written to all files.
  public long bytes() {
    return logBytes + dataBytes;
  }

  /// Returns what a day at the same rate would write, or 0 if less than a second has passed.
  public long bytesPerDay() {
    long millis = elapsed.toMillis();
    return millis < 1000 ? 0 : (long) ((double) bytes() * Duration.ofDays(1).toMillis() / millis);
  }
}
