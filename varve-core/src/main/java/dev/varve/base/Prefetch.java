package dev.varve.base;

import org.jspecify.annotations.Nullable;

/// Has the processor fetch cache lines together that would be waited for one after the other.
///
/// @threads safe; what others write meanwhile does no harm
public final class Prefetch {
  /* Java has no instruction for it, so something of each line is read. The compiler drops a read whose
   * answer is not used, so the sum is kept where it is one certain number, which it hardly ever is. */

  private static final int LINE_BYTES = 64;
  private static final int LINE_WORDS = LINE_BYTES / Long.BYTES;
  private static final int BLOCK_END = 3584;
  private static final int RARE = 0x5DEE_CE66;

  @SuppressWarnings("UnusedVariable") // It keeps the reads alive.
  private static long kept;

  private Prefetch() {}

  /// The bytes from `from` on and before `to`, as far as the array has them.
  public static void bytes(byte[] array, int from, int to) {
    long sum = 0;
    for (int at = from, end = Math.min(to, array.length); at < end; at += LINE_BYTES) {
      sum += array[at];
    }
    keep(sum);
  }

  /// The line with the byte at `from` and the two behind it, unless the array ends before.
  public static void threeLines(byte[] array, int from) {
    if (from < array.length - 2 * LINE_BYTES) {
      int first = Bytes.getInt(array, from);
      keep((long) first + array[from + LINE_BYTES] + array[from + 2 * LINE_BYTES]);
    }
  }

  /// All words of an array.
  public static void words(long[] array) {
    long sum = 0;
    int at = 0;
    if (array.length > 6 * LINE_WORDS) {
      sum =
          array[LINE_WORDS]
              + array[2 * LINE_WORDS]
              + array[3 * LINE_WORDS]
              + array[4 * LINE_WORDS]
              + array[5 * LINE_WORDS]
              + array[6 * LINE_WORDS];
      at = 7 * LINE_WORDS;
    }
    for (; at < array.length; at += LINE_WORDS) {
      sum += array[at];
    }
    keep(sum);
  }

  /// Fetches all of several arrays, first their headers and then their words. Nulls are skipped.
  public static void words(long[] @Nullable [] arrays) {
    long sum = 0;
    for (long[] array : arrays) {
      sum += array == null ? 0 : array.length;
    }
    for (long[] array : arrays) {
      if (array != null) {
        words(array);
      }
    }
    keep(sum);
  }

  /// The first twelve lines of a block of about 4 KiB, and one near its end, which is usually on
  /// another page. Constant offsets let the loads start before the array's length has arrived.
  public static void blockFront(byte[] array) {
    if (array.length > BLOCK_END) {
      keep(
          fourLines(array, 0)
              + fourLines(array, 4 * LINE_BYTES)
              + fourLines(array, 8 * LINE_BYTES)
              + array[BLOCK_END]);
    } else {
      bytes(array, 0, 12 * LINE_BYTES);
    }
  }

  private static long fourLines(byte[] array, int from) {
    // One term is an int: the compiler can tell that a sum of a few bytes is never RARE.
    return (long) Bytes.getInt(array, from)
        + array[from + LINE_BYTES]
        + array[from + 2 * LINE_BYTES]
        + array[from + 3 * LINE_BYTES];
  }

  /// Keeps the reads that produced `sum` from being optimized away.
  public static void keep(long sum) {
    if (sum == RARE) {
      kept = sum;
    }
  }
}
