package dev.varve.sql.storage.outbox;

import java.security.SecureRandom;

/// Tells apart the tables that a device has synced under one name.
///
/// @param number counts the earlier tables in its upper bits. The lower bits are random, because a
///   restored device reaches the same count again.
/// @param replaces whether the base has to lose the rows of earlier tables that this one lacks
/// @param keptThrough the time, in microseconds, through which a time series' earlier rows are
///   history
public record SyncGeneration(long number, boolean replaces, long keptThrough) {
  static final SyncGeneration FIRST = new SyncGeneration(0, false, Long.MAX_VALUE);
  private static final int COUNT_SHIFT = 40;

  /// The numbers are more than 2^39 apart, so that they can serve as offsets of row ids.
  SyncGeneration next(boolean replacing, long historyThrough) {
    long random = new SecureRandom().nextLong(1L << (COUNT_SHIFT - 1));
    long count = (number >>> COUNT_SHIFT) + 1;
    return new SyncGeneration((count << COUNT_SHIFT) + random, replacing, historyThrough);
  }

  /// Returns false for the same generation, and for a device that was restored or replaced since
  /// `other`.
  public boolean follows(long other) {
    return number != other && (number >>> COUNT_SHIFT) >= (other >>> COUNT_SHIFT);
  }

  /// Returns this generation after the earlier rows have been removed.
  public SyncGeneration settled() {
    return new SyncGeneration(number, false, keptThrough);
  }
}
