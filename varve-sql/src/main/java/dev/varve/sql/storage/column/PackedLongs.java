package dev.varve.sql.storage.column;

import java.nio.ByteBuffer;
import java.util.Arrays;

/// Compresses the integers of a [ReleasedSegment] by runs, a common factor, deltas and bit packing.
/// Arithmetic wraps, so every value survives. Buffers are little-endian and have eight spare bytes
/// at the end.
final class PackedLongs {
  static final int BLOCK = 32;
  private static final int DELTAS = 0x80;

  private PackedLongs() {}

  static void write(ByteBuffer out, long[] values) {
    int runs = 1;
    for (int i = 1; i < values.length; i++) {
      runs += values[i] == values[i - 1] ? 0 : 1;
    }
    if (2 * runs > values.length) {
      writeNumber(out, 0);
      writeBlocks(out, values.clone());
      return;
    }
    long[] heads = new long[runs];
    long[] lengths = new long[runs];
    for (int i = 0, run = 0; i < values.length; i++) {
      run += i > 0 && values[i] != values[i - 1] ? 1 : 0;
      heads[run] = values[i];
      lengths[run]++;
    }
    writeNumber(out, runs);
    writeBlocks(out, heads);
    writeBlocks(out, lengths);
  }

  static long[] read(ByteBuffer in, int count) {
    int runs = (int) readNumber(in);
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

  /// Overwrites the values.
  private static void writeBlocks(ByteBuffer out, long[] values) {
    long base = values[0];
    long factor = commonFactor(values);
    writeNumber(out, base);
    writeNumber(out, factor);
    long[] deltas = new long[values.length];
    long previous = 0;
    for (int i = 0; i < values.length; i++) {
      values[i] = factor == 1 ? values[i] - base : (values[i] - base) / factor;
      deltas[i] = values[i] - previous;
      previous = values[i];
    }
    for (int from = 0; from < values.length; from += BLOCK) {
      int to = Math.min(from + BLOCK, values.length);
      Frame plain = Frame.of(values, from, to);
      Frame delta = Frame.of(deltas, from, to);
      boolean useDeltas = delta.width < plain.width;
      out.put((byte) (useDeltas ? delta.width | DELTAS : plain.width));
      (useDeltas ? delta : plain).pack(out, useDeltas ? deltas : values, from, to);
    }
  }

  private static long commonFactor(long[] values) {
    long factor = 0;
    for (int i = 1; i < values.length && factor != 1; i++) {
      long other = values[i] - values[0];
      while (factor != 0) {
        long rest = other % factor;
        other = factor;
        factor = rest;
      }
      factor = other < 0 ? -other : other;
    }
    return factor == 0 ? 1 : factor;
  }

  /// A block's least value, and the bits needed for the others' distances from it.
  private record Frame(long min, int width) {
    static Frame of(long[] values, int from, int to) {
      long min = values[from];
      long max = min;
      for (int i = from + 1; i < to; i++) {
        min = Math.min(min, values[i]);
        max = Math.max(max, values[i]);
      }
      int width = Long.SIZE - Long.numberOfLeadingZeros(max - min);
      // A value must not span more than eight bytes.
      return new Frame(min, width > 56 ? Long.SIZE : width);
    }

    void pack(ByteBuffer out, long[] values, int from, int to) {
      writeNumber(out, min);
      int at = out.position();
      long pending = 0;
      int bits = 0;
      for (int i = from; width > 0 && i < to; i++) {
        pending |= (values[i] - min) << bits;
        bits += width;
        out.putLong(at, pending);
        at += bits >>> 3;
        pending = bits == Long.SIZE ? 0 : pending >>> (bits & ~7);
        bits &= 7;
      }
      out.position(bits > 0 ? at + 1 : at);
    }
  }

  private static long[] readBlocks(ByteBuffer in, int count) {
    long base = readNumber(in);
    long factor = readNumber(in);
    long[] values = new long[count];
    long previous = 0;
    for (int from = 0; from < count; from += BLOCK) {
      int header = in.get() & 0xff;
      int width = header & ~DELTAS;
      long carry = header == width ? 0 : -1;
      long mask = width == Long.SIZE ? -1 : (1L << width) - 1;
      long min = readNumber(in);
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

  static void writeNumber(ByteBuffer out, long value) {
    long rest = (value << 1) ^ (value >> 63);
    for (; rest >>> 7 != 0; rest >>>= 7) {
      out.put((byte) (rest | 0x80));
    }
    out.put((byte) rest);
  }

  static long readNumber(ByteBuffer in) {
    long bits = 0;
    byte next = -1;
    for (int shift = 0; next < 0; shift += 7) {
      next = in.get();
      bits |= (next & 0x7fL) << shift;
    }
    return (bits >>> 1) ^ -(bits & 1);
  }
}
