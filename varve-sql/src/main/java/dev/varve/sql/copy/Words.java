package dev.varve.sql.copy;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Examines eight bytes of text at a time. The first byte is the lowest of a word.
final class Words {
  static final long HIGH_BITS = 0x8080808080808080L;
  private static final long LOW_BITS = 0x0101010101010101L;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private Words() {}

  /// Reads a word, with zeros in place of the bytes after the array's end.
  static long at(byte[] bytes, int from) {
    return from + Long.BYTES <= bytes.length ? (long) LONG.get(bytes, from) : nearEnd(bytes, from);
  }

  private static long nearEnd(byte[] bytes, int from) {
    return (long) LONG.get(Arrays.copyOfRange(bytes, from, from + Long.BYTES), 0);
  }

  /// Returns a word that is 0 unless one of the bytes is `wanted`. See [#first].
  static long find(long word, int wanted) {
    long differences = word ^ (LOW_BITS * (wanted & 0xff));
    return (differences - LOW_BITS) & ~differences & HIGH_BITS;
  }

  /// Returns the position of the first byte that any of some combined calls of [#find] has found.
  static int first(long found) {
    return Long.numberOfTrailingZeros(found) >>> 3;
  }

  /// Copies bytes, and returns whether they are ASCII. It may overwrite seven more in the target.
  static boolean copyAscii(byte[] source, int from, int length, byte[] target, int to) {
    long seen = 0;
    for (int done = 0; done < length; done += Long.BYTES) {
      long word = at(source, from + done);
      LONG.set(target, to + done, word);
      seen |= word << (Byte.SIZE * Math.max(0, done + Long.BYTES - length));
    }
    return (seen & HIGH_BITS) == 0;
  }

  /// Returns the value of 1 to 8 decimal digits, or -1 if one is no digit.
  static long digits(byte[] bytes, int from, int count) {
    long word = (at(bytes, from) ^ (LOW_BITS * '0')) << (Long.SIZE - Byte.SIZE * count);
    if ((((word + LOW_BITS * (0x80 - 10)) | word) & HIGH_BITS) != 0) {
      return -1;
    }
    long pairs = (word * 10 + (word >>> 8)) & 0x00FF00FF00FF00FFL;
    long fours = (pairs * 100 + (pairs >>> 16)) & 0x0000FFFF0000FFFFL;
    return (fours * 10_000 + (fours >>> 32)) & 0xFFFFFFFFL;
  }
}
