package dev.varve.sql.exec.batch;

import dev.varve.sql.type.ColumnVector;
import org.jspecify.annotations.Nullable;

/// The values of an unboxed join key, for dropping rows that cannot have a match: a bitmap if they
/// lie close together, and otherwise a Bloom filter, which passes under 1 % of other values.
///
/// @threads safe
public final class KeyFilter {
  /// A filter takes at most this much for each key, or 64 KiB.
  static final int BYTES_PER_KEY = 16;

  private static final int MIN_WORDS = 64;
  private static final long SMALL_SPAN = 1 << 19;

  /// The least and the greatest value. If there is none, the first exceeds the second.
  public final long min;

  public final long max;

  /// In a bitmap, bit `i` stands for `min + i`, and the bit after that of `max` is clear.
  final long[] words;

  private final boolean exact;

  private KeyFilter(ColumnVector keys, int count, long min, long max, boolean exact) {
    this.min = min;
    this.max = max;
    this.exact = exact;
    words =
        new long
            [exact ? (int) ((max - min + 1) >> 6) + 1 : Integer.highestOneBit(count | MIN_WORDS)];
    for (int row = 0; row < count; row++) {
      if (keys.hasNulls && keys.nulls[row]) {
        continue;
      }
      long key = keys.longs[row];
      if (exact) {
        words[(int) ((key - min) >> 6)] |= 1L << (key - min);
      } else {
        long hash = hash(key);
        words[(int) (hash >>> 32) & (words.length - 1)] |= bits(hash);
      }
    }
  }

  /// Summarizes the first `count` values of a vector.
  static KeyFilter of(ColumnVector keys, int count) {
    long[] range = range(keys, count);
    return new KeyFilter(
        keys, count, range[0], range[1], isWithin(range, Math.max(SMALL_SPAN, maxSpan(count))));
  }

  /// Like [#of], or returns null unless the result is a bitmap in proportion to the values.
  static @Nullable KeyFilter dense(ColumnVector keys, int count) {
    long[] range = range(keys, count);
    return isWithin(range, maxSpan(count))
        ? new KeyFilter(keys, count, range[0], range[1], true)
        : null;
  }

  private static long maxSpan(int count) {
    return Math.min(1L << 30, (long) Byte.SIZE * BYTES_PER_KEY * count);
  }

  private static boolean isWithin(long[] range, long span) {
    return range[0] > range[1] || Long.compareUnsigned(range[1] - range[0], span) <= 0;
  }

  private static long[] range(ColumnVector keys, int count) {
    long min = Long.MAX_VALUE;
    long max = Long.MIN_VALUE;
    for (int row = 0; row < count; row++) {
      if (!keys.hasNulls || !keys.nulls[row]) {
        min = Math.min(min, keys.longs[row]);
        max = Math.max(max, keys.longs[row]);
      }
    }
    return min > max ? new long[] {0, -1} : new long[] {min, max};
  }

  private static long hash(long key) {
    long mixed = key * 0x9E3779B97F4A7C15L;
    return (mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L;
  }

  private static long bits(long hash) {
    return 1L << (hash >>> 14) | 1L << (hash >>> 20) | 1L << (hash >>> 26);
  }

  /// Returns the position of a value in a bitmap, or that of a clear bit if it is out of range.
  static int position(long key, long min, long max) {
    // The offsets make the signed minimum an unsigned one, which needs no branch.
    return (int) Math.min(key - min + Long.MIN_VALUE, max - min + 1 + Long.MIN_VALUE);
  }

  /// Stores those of the first `count` of `rows` that may have a match in `selected`, which may be
  /// `rows`, and counts them.
  public int select(ColumnVector column, int[] rows, int count, int[] selected) {
    int found =
        exact
            ? selectExactly(column.longs, rows, count, selected)
            : selectRoughly(column.longs, rows, count, selected);
    if (!column.hasNulls) {
      return found;
    }
    int kept = 0;
    for (int i = 0; i < found; i++) {
      selected[kept] = selected[i];
      kept += column.nulls[selected[i]] ? 0 : 1;
    }
    return kept;
  }

  private int selectExactly(long[] keys, int[] rows, int count, int[] selected) {
    long[] bitmap = words;
    long low = min;
    long high = max;
    int found = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      int at = position(keys[row], low, high);
      selected[found] = row;
      found += (int) (bitmap[at >>> 6] >>> at) & 1;
    }
    return found;
  }

  private int selectRoughly(long[] keys, int[] rows, int count, int[] selected) {
    long[] blocks = words;
    int found = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      long hash = hash(keys[row]);
      long missing = bits(hash) & ~blocks[(int) (hash >>> 32) & (blocks.length - 1)];
      selected[found] = row;
      found += 1 - (int) ((missing | -missing) >>> 63);
    }
    return found;
  }
}
