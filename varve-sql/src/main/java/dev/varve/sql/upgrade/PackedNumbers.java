package dev.varve.sql.upgrade;

import dev.varve.kv.Varints;
import dev.varve.sql.storage.column.ByteInput;
import dev.varve.sql.storage.column.ColumnChunk;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Reads the numbers in a segment of [format 1][FirstSegmentFormat], which are compressed by runs,
/// a common factor, deltas and bit packing. Buffers are little-endian and have eight spare bytes.
final class PackedNumbers {
  private static final int BLOCK = 32;
  private static final int DELTAS = 0x80;
  private static final byte PLAIN_BITS = 0;

  private PackedNumbers() {}

  static long[] longs(ByteBuffer in, int count) {
    int runs = (int) number(in);
    if (runs == 0) {
      return readBlocks(in, count);
    }
    ByteInput.require(runs > 0 && runs <= count);
    long[] heads = readBlocks(in, runs);
    long[] lengths = readBlocks(in, runs);
    long[] values = new long[count];
    for (int run = 0, at = 0; run < runs; at += (int) lengths[run++]) {
      Arrays.fill(values, at, at + (int) lengths[run], heads[run]);
    }
    return values;
  }

  private static long[] readBlocks(ByteBuffer in, int count) {
    long base = number(in);
    long factor = number(in);
    long[] values = new long[count];
    long previous = 0;
    for (int from = 0; from < count; from += BLOCK) {
      int header = in.get() & 0xff;
      int width = header & ~DELTAS;
      long carry = header == width ? 0 : -1;
      long mask = width == Long.SIZE ? -1 : (1L << width) - 1;
      long min = number(in);
      int start = in.position();
      int size = Math.min(BLOCK, count - from);
      for (int i = 0, bit = 0; i < size; i++, bit += width) {
        previous =
            (previous & carry) + min + ((in.getLong(start + (bit >>> 3)) >>> (bit & 7)) & mask);
        values[from + i] = base + factor * previous;
      }
      in.position(start + (size * width + 7) / 8);
    }
    return values;
  }

  static long number(ByteBuffer in) {
    return Varints.unzigzag(Varints.get(in));
  }

  /// Returns the bits of doubles. Most are stored as digits, and the correction that restores the
  /// bits.
  static long[] doubles(ByteBuffer in, int count) {
    if (in.get() == PLAIN_BITS) {
      return longs(in, count);
    }
    long[] scales = longs(in, Math.ceilDiv(count, BLOCK));
    long[] digits = longs(in, count);
    long[] bits = longs(in, count);
    for (int i = 0; i < count; i++) {
      bits[i] +=
          Double.doubleToRawLongBits(digits[i] / ColumnChunk.powerOfTen((int) scales[i / BLOCK]));
    }
    return bits;
  }
}
