package dev.varve.sql.storage.outbox;

import java.security.SecureRandom;

/// Tells apart the tables that a device has synced under one name.
///
/// @param number counts the earlier tables in its upper bits. The lower bits are random, because a
///   restored device reaches the same count again.
/// @param replaces whether the base has to lose the rows of earlier tables that this one lacks
/// @param keptThrough the time, in microseconds, through which a time series' earlier rows are
///   history. For other tables, it is the negated [#fresh] number, or else the least or greatest
///   long.
public record SyncGeneration(long number, boolean replaces, long keptThrough) {
  static final SyncGeneration FIRST = new SyncGeneration(0, false, Long.MAX_VALUE);
  private static final int COUNT_SHIFT = 40;

  /// The numbers are more than 2^39 apart, so that they can serve as offsets of row ids.
  SyncGeneration next(boolean replacing, long historyThrough) {
    long random = new SecureRandom().nextLong(1L << (COUNT_SHIFT - 1));
    long count = (number >>> COUNT_SHIFT) + 1;
    return new SyncGeneration((count << COUNT_SHIFT) + random, replacing, historyThrough);
  }

  /// Returns the next generation of a table whose rows are not identified by their times.
  ///
  /// @param copy whether it replaces the rows of this one, which otherwise stay as history
  SyncGeneration nextOfRows(boolean copy) {
    if (copy) {
      return nextCopy(fresh());
    }
    long next = next(false, 0).number;
    return new SyncGeneration(next, false, -next);
  }

  /// Returns the next generation, which replaces all rows since a [#fresh] one.
  SyncGeneration nextCopy(long fresh) {
    return next(true, fresh != 0 ? -fresh : Long.MIN_VALUE);
  }

  /// Returns the number of such a table's last generation that was no copy, or 0 for the first.
  public long fresh() {
    return keptThrough < 0 && keptThrough != Long.MIN_VALUE ? -keptThrough : 0;
  }

  /// Returns whether the rows of such a table's generation `other` have become history.
  public boolean retires(long other) {
    return fresh() != 0 && new SyncGeneration(fresh(), false, 0).follows(other);
  }

  /// Returns what is added to sync ids, so that they differ from those of earlier generations.
  long offset(RowIdentity identity) {
    return switch (identity) {
      case SERIES -> number;
      case KEY -> 0;
      case SERIAL, ROW -> fresh();
    };
  }

  /// Returns false for the same generation, and for a device that was restored or replaced since
  /// `other`.
  public boolean follows(long other) {
    return number != other && (number >>> COUNT_SHIFT) >= (other >>> COUNT_SHIFT);
  }

  /// Returns this generation after the earlier rows have been removed or marked as history.
  public SyncGeneration settled(RowIdentity identity) {
    return new SyncGeneration(
        number, false, identity == RowIdentity.SERIES ? keptThrough : Long.MIN_VALUE);
  }
}
