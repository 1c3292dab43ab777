package dev.varve.sql.storage.column;

import static dev.varve.sql.storage.column.ColumnChunk.POWERS;

import java.nio.ByteBuffer;

/// Compresses the bit patterns of doubles without loss. Measurements are often short decimals, so a
/// value is stored as its digits and the correction, usually zero, that restores its bits.
final class PackedDoubles {
  private static final byte BITS = 0;
  private static final byte DECIMAL = 1;

  private PackedDoubles() {}

  static void write(ByteBuffer out, long[] bits) {
    int start = out.position();
    writeDecimal(out.put(DECIMAL), bits);
    int end = out.position();
    // Long decimals may be widened floats, whose bits pack better.
    if (end - start > Float.BYTES * bits.length) {
      PackedLongs.write(out.put(BITS), bits);
      int size = out.position() - end;
      if (size < end - start) {
        out.put(start, out, end, size);
        end = start + size;
      }
      out.position(end);
    }
  }

  private static void writeDecimal(ByteBuffer out, long[] bits) {
    long[] scales = new long[Math.ceilDiv(bits.length, PackedLongs.BLOCK)];
    long[] digits = new long[bits.length];
    long[] corrections = new long[bits.length];
    for (int block = 0; block < scales.length; block++) {
      int from = block * PackedLongs.BLOCK;
      int to = Math.min(from + PackedLongs.BLOCK, bits.length);
      int scale = scale(bits, from, to);
      scales[block] = scale;
      for (int i = from; i < to; i++) {
        digits[i] = (long) Math.rint(Double.longBitsToDouble(bits[i]) * POWERS[scale]);
        corrections[i] = bits[i] - Double.doubleToRawLongBits(digits[i] / POWERS[scale]);
      }
    }
    PackedLongs.write(out, scales);
    PackedLongs.write(out, digits);
    PackedLongs.write(out, corrections);
  }

  /// Returns the number of decimal places that the values have, ignoring rounding errors.
  static int scale(long[] bits, int from, int to) {
    int scale = 0;
    for (int i = from; i < to && scale < POWERS.length - 1; ) {
      double scaled = Double.longBitsToDouble(bits[i]) * POWERS[scale];
      if (Math.abs(scaled - Math.rint(scaled)) > 1e-15 * Math.abs(scaled)) {
        scale++;
      } else {
        i++;
      }
    }
    return scale;
  }

  static long[] read(ByteBuffer in, int count) {
    if (in.get() == BITS) {
      return PackedLongs.read(in, count);
    }
    long[] scales = PackedLongs.read(in, Math.ceilDiv(count, PackedLongs.BLOCK));
    long[] digits = PackedLongs.read(in, count);
    long[] bits = PackedLongs.read(in, count);
    for (int i = 0; i < count; i++) {
      bits[i] +=
          Double.doubleToRawLongBits(digits[i] / POWERS[(int) scales[i / PackedLongs.BLOCK]]);
    }
    return bits;
  }
}
