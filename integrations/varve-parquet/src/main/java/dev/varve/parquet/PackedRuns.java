package dev.varve.parquet;

import dev.varve.kv.Varints;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Decodes Parquet's mix of repeated and bit-packed runs. Corrupt input may throw any exception.
final class PackedRuns {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final ByteBuffer in;
  private final int width;
  private int left;
  private boolean packed;
  private int repeated;
  private long bit;

  /// `in` has an array.
  PackedRuns(ByteBuffer in, int width) throws IOException {
    if (width < 0 || width > Integer.SIZE) {
      throw new IOException("a page has values of " + width + " bits");
    }
    this.in = in;
    this.width = width;
  }

  void read(int[] out, int count) {
    for (int done = 0; done < count; ) {
      if (left == 0) {
        startRun();
      }
      int end = done + Math.min(left, count - done);
      if (packed) {
        unpack(out, done, end);
      } else {
        Arrays.fill(out, done, end, repeated);
      }
      left -= end - done;
      done = end;
    }
  }

  /// Skips some values, at least one, if a run repeats `value` for all of them.
  boolean skipRun(int value, int count) {
    if (left == 0) {
      startRun();
    }
    boolean covers = !packed && repeated == value && left >= count;
    left -= covers ? count : 0;
    return covers;
  }

  private void startRun() {
    int header = (int) Varints.get(in);
    packed = (header & 1) != 0;
    left = packed ? Math.multiplyExact(header >>> 1, 8) : header >>> 1;
    if (packed) {
      bit = 8L * in.position();
      in.position((int) Math.min(in.limit(), in.position() + (long) (header >>> 1) * width));
    } else {
      repeated = (int) bytes(in.position(), (width + 7) / 8);
      in.position(in.position() + (width + 7) / 8);
    }
  }

  private void unpack(int[] out, int from, int to) {
    long mask = (1L << width) - 1;
    int last = in.limit() - Long.BYTES;
    long at = bit;
    int next = from;
    byte[] bytes = in.array();
    int offset = in.arrayOffset();
    // A word holds eight narrow values, which end at the border of a byte.
    if (width <= Byte.SIZE && width > 0 && (at & 7) == 0 && at >>> 3 <= last) {
      int words = Math.min((to - from) / 8, (last - (int) (at >>> 3)) / width + 1);
      eights(bytes, offset + (int) (at >>> 3), width, out, from, from + 8 * words);
      next += 8 * words;
      at += 8L * words * width;
    }
    for (; width <= 14 && next + 4 <= to && at >>> 3 <= last; next += 4, at += 4L * width) {
      long word = (long) LONG.get(bytes, offset + (int) (at >>> 3)) >>> (at & 7);
      out[next] = (int) (word & mask);
      out[next + 1] = (int) ((word >>> width) & mask);
      out[next + 2] = (int) ((word >>> (2 * width)) & mask);
      out[next + 3] = (int) ((word >>> (3 * width)) & mask);
    }
    for (int i = next; i < to; i++, at += width) {
      int start = (int) (at >>> 3);
      long word =
          start <= last
              ? (long) LONG.get(bytes, offset + start)
              : bytes(start, ((int) (at & 7) + width + 7) / 8);
      out[i] = (int) ((word >>> (at & 7)) & mask);
    }
    bit = at;
  }

  private static void eights(byte[] bytes, int start, int width, int[] out, int from, int to) {
    int mask = (1 << width) - 1;
    for (int i = from, at = start; i < to; i += 8, at += width) {
      long word = (long) LONG.get(bytes, at);
      out[i] = (int) word & mask;
      out[i + 1] = (int) (word >>>= width) & mask;
      out[i + 2] = (int) (word >>>= width) & mask;
      out[i + 3] = (int) (word >>>= width) & mask;
      out[i + 4] = (int) (word >>>= width) & mask;
      out[i + 5] = (int) (word >>>= width) & mask;
      out[i + 6] = (int) (word >>>= width) & mask;
      out[i + 7] = (int) (word >>> width) & mask;
    }
  }

  private long bytes(int start, int count) {
    long value = 0;
    for (int i = 0; i < count; i++) {
      value |= (in.get(start + i) & 0xffL) << (8 * i);
    }
    return value;
  }
}
