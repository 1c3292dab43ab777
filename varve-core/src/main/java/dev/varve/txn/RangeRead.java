package dev.varve.txn;

import dev.varve.base.Bytes;
import dev.varve.kv.KeyRange;
import org.jspecify.annotations.Nullable;

/// The part of a range that a cursor went over since it was last sought: from a lowest key, which
/// is in it, to a highest, which may be.
///
/// @threads one at a time
final class RangeRead {
  private static final byte[] LEAST = {};

  private byte[] low;
  private byte @Nullable [] high;
  private boolean withHigh;

  /** The seek sets the far end. Later moves only widen the range, even if the cursor turns. */
  private boolean moved;

  /// @param low the lowest key, or null for the least of all
  /// @param high the highest key, or null for no end
  /// @param withHigh whether the highest key is in it
  RangeRead(byte @Nullable [] low, byte @Nullable [] high, boolean withHigh) {
    this.low = low == null ? LEAST : low;
    this.high = high;
    this.withHigh = withHigh;
  }

  /// Records a backward move to `key`, or past the least key if that is null.
  void beginAt(byte @Nullable [] key) {
    byte[] reached = key == null ? LEAST : key;
    if (!moved || Bytes.compare(reached, low) < 0) {
      low = reached;
    }
    moved = true;
  }

  /// Records a forward move to `key` or, if not `with`, to just before it. Null is past all keys.
  void endAt(byte @Nullable [] key, boolean with) {
    if (!moved || key == null || endsBefore(key)) {
      high = key;
      withHigh = with;
    }
    moved = true;
  }

  boolean contains(byte[] key) {
    return Bytes.compare(key, low) >= 0 && !endsBefore(key);
  }

  private boolean endsBefore(byte[] key) {
    if (high == null) {
      return false;
    }
    int order = Bytes.compare(key, high);
    return withHigh ? order > 0 : order >= 0;
  }

  /// The keys in it.
  KeyRange range() {
    if (high == null) {
      return KeyRange.atLeast(low);
    }
    return withHigh ? KeyRange.closed(low, high) : KeyRange.of(low, high);
  }
}
