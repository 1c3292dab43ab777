package dev.varve.parquet;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Decodes a Snappy block. The libraries for this use native code or `sun.misc.Unsafe`, and both
/// make the JVM print a warning.
///
/// @source google/snappy, format_description.txt
final class Snappy {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /// Up to this many bytes are moved as two longs, which may run past their end.
  private static final int SHORT = 2 * Long.BYTES;

  private Snappy() {}

  /// Returns the number of bytes written to `target`. A corrupt block may throw any exception.
  static int decode(byte[] source, int from, int to, byte[] target) throws IOException {
    int at = from;
    while (source[at++] < 0) {
      // The block starts with its length as a varint, which the page header repeats.
    }
    int done = 0;
    while (at < to) {
      // Most elements are short, and far from the ends of both arrays.
      while (at < to - 1 - SHORT && done <= target.length - SHORT) {
        long word = (long) LONG.get(source, at);
        int kind = (int) word & 3;
        int high = ((int) word & 0xFF) >>> 2;
        int length = kind == 1 ? 4 + (high & 7) : 1 + high;
        int distance =
            kind == 1 ? (high >>> 3 << 8) | ((int) word >>> 8 & 0xFF) : (char) (word >>> 8);
        if (length > SHORT || kind == 3 || (kind != 0 && (distance < length || distance > done))) {
          break;
        }
        if (kind == 0) {
          moveShort(source, at + 1, target, done, length);
          at += 1 + length;
        } else {
          moveShort(target, done - distance, target, done, length);
          at += 1 + kind;
        }
        done += length;
      }
      int tag = source[at++] & 0xFF;
      int high = tag >>> 2;
      int length = 1 + high;
      switch (tag & 3) {
        case 0 -> {
          if (high >= 60) {
            length = 1 + littleEndian(source, at, high - 59);
            at += high - 59;
          }
          System.arraycopy(source, at, target, done, length);
          at += length;
        }
        case 1 -> {
          length = 4 + (high & 7);
          repeat(target, done, (high >>> 3 << 8) | (source[at++] & 0xFF), length);
        }
        case 2 -> {
          repeat(target, done, (source[at] & 0xFF) | (source[at + 1] & 0xFF) << 8, length);
          at += 2;
        }
        default -> {
          repeat(target, done, littleEndian(source, at, 4), length);
          at += 4;
        }
      }
      done += length;
    }
    if (at != to) {
      throw new IOException("a Snappy block is incomplete");
    }
    return done;
  }

  private static void moveShort(byte[] source, int from, byte[] target, int to, int length) {
    LONG.set(target, to, (long) LONG.get(source, from));
    if (length > Long.BYTES) {
      LONG.set(target, to + Long.BYTES, (long) LONG.get(source, from + Long.BYTES));
    }
  }

  private static void repeat(byte[] target, int at, int distance, int length) throws IOException {
    if (distance <= 0 || distance > at) {
      throw new IOException("a Snappy block refers to bytes before its start");
    }
    if (distance >= length) {
      System.arraycopy(target, at - distance, target, at, length);
      return;
    }
    for (int i = at; i < at + length; i++) {
      target[i] = target[i - distance];
    }
  }

  private static int littleEndian(byte[] source, int at, int bytes) {
    int value = 0;
    for (int i = 0; i < bytes; i++) {
      value |= (source[at + i] & 0xFF) << (8 * i);
    }
    return value;
  }
}
