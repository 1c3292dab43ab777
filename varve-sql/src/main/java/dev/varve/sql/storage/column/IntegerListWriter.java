package dev.varve.sql.storage.column;

import static dev.varve.sql.storage.column.IntegerList.BLOCK;

/// Writes an [IntegerList], with the smallest mode for each block.
public final class IntegerListWriter {
  private final ByteOutput out;
  private final long[] items = new long[BLOCK];
  private final long[] packed = new long[BLOCK];

  /// The least and greatest value of the last list.
  long min;

  long max;

  public IntegerListWriter(ByteOutput out) {
    this.out = out;
  }

  /// Writes the first `count` values, which must be at least one.
  public void write(long[] values, int count) {
    findExtremes(values, count);
    if (isProgression(values, count)) {
      out.put(IntegerList.PROGRESSION)
          .number(values[0])
          .number(count == 1 ? 0 : values[1] - values[0]);
      return;
    }
    long factor = max - min < 0 ? 1 : commonFactor(values, count);
    out.put(IntegerList.BLOCKS).number(min).number(factor);
    // Each distance is a multiple of the factor, so a shift and a product divide it exactly.
    int shift = Long.numberOfTrailingZeros(factor);
    long inverse = inverse(factor >>> shift);
    for (int from = 0; from < count; from += BLOCK) {
      int size = Math.min(BLOCK, count - from);
      for (int i = 0; i < size; i++) {
        items[i] = ((values[from + i] - min) >>> shift) * inverse;
      }
      writeBlock(size);
    }
  }

  private void findExtremes(long[] values, int count) {
    long least = values[0];
    long greatest = least;
    for (int i = 1; i < count; i++) {
      least = Math.min(least, values[i]);
      greatest = Math.max(greatest, values[i]);
    }
    min = least;
    max = greatest;
  }

  private static boolean isProgression(long[] values, int count) {
    for (int i = 2; i < count; i++) {
      if (values[i] - values[i - 1] != values[1] - values[0]) {
        return false;
      }
    }
    return true;
  }

  private long commonFactor(long[] values, int count) {
    long factor = max - min;
    int shift = 0;
    long inverse = 0;
    long limit = -1;
    for (int i = 0; i < count && factor != 1; i++) {
      long distance = values[i] - min;
      // The rotated product is the quotient if the division is exact, and larger than any if not.
      long quotient = Long.rotateRight(distance * inverse, shift);
      if (quotient < 0 || quotient > limit) {
        for (long rest = distance; rest != 0; ) {
          long next = factor % rest;
          factor = rest;
          rest = next;
        }
        shift = Long.numberOfTrailingZeros(factor);
        inverse = inverse(factor >>> shift);
        limit = Long.MAX_VALUE / factor;
      }
    }
    return factor;
  }

  /// Returns the inverse of an odd number modulo 2^64.
  private static long inverse(long odd) {
    long inverse = odd;
    for (int step = 0; step < 5; step++) {
      inverse *= 2 - odd * inverse;
    }
    return inverse;
  }

  private static int width(long range) {
    int width = Long.SIZE - Long.numberOfLeadingZeros(range);
    return width > IntegerList.WIDTH_MAX ? Long.SIZE : width;
  }

  private void head(int mode, int width, long least) {
    out.put(mode | Math.min(width, IntegerList.WIDTH_MAX + 1)).number(least);
  }

  private void writeBlock(int size) {
    long least = items[0];
    long greatest = least;
    long leastDelta = Long.MAX_VALUE;
    long greatestDelta = Long.MIN_VALUE;
    long runs = 1;
    for (int i = 1; i < size; i++) {
      long delta = items[i] - items[i - 1];
      least = Math.min(least, items[i]);
      greatest = Math.max(greatest, items[i]);
      leastDelta = Math.min(leastDelta, delta);
      greatestDelta = Math.max(greatestDelta, delta);
      runs += (delta | -delta) >>> 63;
    }
    int width = width(greatest - least);
    int deltaWidth = width(greatestDelta - leastDelta);
    // Plain blocks decode fastest, so the others must save a part of the size.
    long plainBits = (long) size * width * 7 / 8;
    long deltaBits = (long) size * deltaWidth + 24;
    long runBits = runs * (width + 10);
    if (plainBits <= Math.min(deltaBits, runBits)) {
      head(IntegerList.PLAIN, width, least);
      out.bits(items, 0, size, least, width);
    } else if (deltaBits < runBits) {
      for (int i = 1; i < size; i++) {
        packed[i] = items[i] - items[i - 1];
      }
      head(IntegerList.DELTAS, deltaWidth, leastDelta);
      out.number(items[0]).bits(packed, 1, size, leastDelta, deltaWidth);
    } else {
      head(IntegerList.RUNS, width, least);
      out.put((int) runs - 1);
      packed[0] = items[0];
      for (int i = 1, run = 1; i < size; i++) {
        if (items[i] != items[i - 1]) {
          out.put(i);
          packed[run++] = items[i];
        }
      }
      out.bits(packed, 0, (int) runs, least, width);
    }
  }
}
