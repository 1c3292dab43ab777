package dev.varve.parquet;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Decodes Parquet's mix of repeated and bit-packed runs. Corrupt input may throw any exception.
final class PackedRuns {
  private final ByteBuffer in;
  private final int width;
  private int left;
  private boolean packed;
  private int repeated;
  private long bit;

  /// `in` is little-endian.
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
    int header = 0;
    for (int shift = 0, next = -1; next < 0; shift += 7) {
      next = in.get();
      header |= (next & 0x7f) << shift;
    }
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
    for (int i = from; i < to; i++, at += width) {
      int start = (int) (at >>> 3);
      long word =
          start <= last ? in.getLong(start) : bytes(start, ((int) (at & 7) + width + 7) / 8);
      out[i] = (int) ((word >>> (at & 7)) & mask);
    }
    bit = at;
  }

  private long bytes(int start, int count) {
    long value = 0;
    for (int i = 0; i < count; i++) {
      value |= (in.get(start + i) & 0xffL) << (8 * i);
    }
    return value;
  }
}
