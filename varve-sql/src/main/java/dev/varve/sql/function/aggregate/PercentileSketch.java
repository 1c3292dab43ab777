package dev.varve.sql.function.aggregate;

import dev.varve.kv.Varints;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.SqlType;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// A histogram for approximate percentiles. A *bin* counts the values that share their sign, their
/// exponent and their leading bits. When there are too many bins, each keeps one bit less. The
/// result therefore depends neither on the order of the values nor on how sketches were merged.
final class PercentileSketch {
  private static final byte VERSION = 1;
  private static final int BINS_MAX = 1024;

  /// Values are first rounded to 16 of the 52 bits of their fraction.
  private static final int ROUNDED_BITS = 36;

  /// At this level, all floats fit into [#BINS_MAX] bins.
  private static final int LEVEL_MAX = 19;

  private static final int INFINITE = 1 << 28;
  private static final int NAN = INFINITE + 1;

  /// The number of further bits that were dropped.
  private int level;

  private int size;
  private int[] bins = new int[8];
  private long[] counts = new long[8];
  private long total;
  private double min = Double.NaN;
  private double max = Double.NEGATIVE_INFINITY;

  void add(double value) {
    widen(value + 0.0); // The sum turns -0 into 0.
    count(coarser(bin(value), level), 1);
  }

  void merge(PercentileSketch other) {
    if (other.size == 0) {
      return;
    }
    widen(other.min);
    widen(other.max);
    while (level < other.level) {
      coarsen();
    }
    for (int i = 0; i < other.size; i++) {
      count(coarser(other.bins[i], level - other.level), other.counts[i]);
    }
  }

  private void widen(double value) {
    min = Double.compare(value, min) < 0 ? value : min;
    max = Double.compare(value, max) > 0 ? value : max;
  }

  /// Returns a value's bin at level 0. Bins are ordered like their values.
  private static int bin(double value) {
    long rounded =
        (Double.doubleToLongBits(Math.abs(value)) + (1L << (ROUNDED_BITS - 1))) >>> ROUNDED_BITS;
    return Double.isNaN(value)
        ? NAN
        : (int) Math.signum(value) * (Double.isInfinite(value) ? INFINITE : 1 + (int) rounded);
  }

  private static int coarser(int bin, int levels) {
    return Math.abs(bin) >= INFINITE
        ? bin
        : Integer.signum(bin) * (1 + ((Math.abs(bin) - 1) >> levels));
  }

  private void count(int bin, long count) {
    total = Arithmetic.integers('+', total, count, SqlType.BIGINT);
    int at = Arrays.binarySearch(bins, 0, size, bin);
    if (at >= 0) {
      counts[at] += count;
      return;
    }
    at = -at - 1;
    if (size == bins.length) {
      bins = Arrays.copyOf(bins, Math.min(2 * size, BINS_MAX + 1));
      counts = Arrays.copyOf(counts, bins.length);
    }
    System.arraycopy(bins, at, bins, at + 1, size - at);
    System.arraycopy(counts, at, counts, at + 1, size - at);
    bins[at] = bin;
    counts[at] = count;
    size++;
    while (size > BINS_MAX) {
      coarsen();
    }
  }

  private void coarsen() {
    int kept = 0;
    for (int i = 0; i < size; i++) {
      int bin = coarser(bins[i], 1);
      if (kept > 0 && bins[kept - 1] == bin) {
        counts[kept - 1] += counts[i];
      } else {
        bins[kept] = bin;
        counts[kept++] = counts[i];
      }
    }
    size = kept;
    level++;
  }

  /// Estimates the value that `percentile_disc` returns. The least and the greatest are exact.
  double percentile(double fraction) {
    long rank = (long) Math.ceil(fraction * total);
    if (rank <= 1 || rank >= total) {
      return rank <= 1 ? min : max;
    }
    int at = 0;
    for (long seen = counts[0]; seen < rank; seen += counts[at]) {
      at++;
    }
    double value = middle(bins[at]);
    return value < min ? min : value > max ? max : value;
  }

  private double middle(int bin) {
    if (bin == 0 || Math.abs(bin) >= INFINITE) {
      return bin == 0 ? 0 : bin == NAN ? Double.NaN : bin * Double.POSITIVE_INFINITY;
    }
    long bits = (((Math.abs(bin) - 1L) << level) + ((1L << level) >> 1)) << ROUNDED_BITS;
    return Integer.signum(bin)
        * Double.longBitsToDouble(Math.min(bits, Double.doubleToLongBits(Double.MAX_VALUE)));
  }

  /// Estimates the fraction of the values that are not greater than this one.
  double rank(double value) {
    int last = coarser(bin(value), level);
    long seen = 0;
    for (int i = 0; i < size && bins[i] <= last; i++) {
      seen += counts[i];
    }
    return value < min ? 0 : (double) seen / total;
  }

  /// Returns a bound on the relative error of [#percentile].
  double error() {
    return level <= 16
        ? Math.scalb(1.0, level - 17) + Math.scalb(1.0, -16)
        : Math.scalb(1.0, 1 << (level - 17));
  }

  long bytes() {
    return 96 + 12L * bins.length;
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(18 + 14 * size);
    out.put(VERSION).put((byte) level).putDouble(min).putDouble(max);
    for (int i = 0; i < size; i++) {
      Varints.put(out, bins[i] - (i == 0 ? -NAN : bins[i - 1]));
      Varints.put(out, counts[i]);
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  static PercentileSketch decode(byte[] bytes) {
    PercentileSketch sketch = new PercentileSketch();
    try {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      require(in.get() == VERSION);
      sketch.level = in.get();
      sketch.min = in.getDouble();
      sketch.max = in.getDouble();
      require(sketch.level >= 0 && sketch.level <= LEVEL_MAX && in.hasRemaining());
      int greatest = coarser(bin(Double.MAX_VALUE), sketch.level);
      for (int bin = -NAN; in.hasRemaining(); ) {
        bin += (int) read(in, NAN - bin);
        require(sketch.size < BINS_MAX && (Math.abs(bin) <= greatest || Math.abs(bin) >= INFINITE));
        sketch.count(bin, read(in, Long.MAX_VALUE));
      }
    } catch (BufferUnderflowException _) {
      require(false);
    }
    return sketch;
  }

  /// Reads a number from 1 to `max`.
  private static long read(ByteBuffer in, long max) {
    long number = Varints.get(in);
    require(number >= 1 && number <= max);
    return number;
  }

  private static void require(boolean valid) {
    if (!valid) {
      throw Builtins.invalid("expected a result of percentile_agg in format " + VERSION);
    }
  }
}
