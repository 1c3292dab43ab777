package dev.varve.base;

/// Has the processor fetch cache lines together that would be waited for one after the other.
///
/// @threads safe; what others write meanwhile does no harm
public final class Prefetch {
  /* Java has no instruction for it, so something of each line is read. The compiler drops a read whose
   * answer is not used, so the sum is kept where it is one certain number, which it hardly ever is. */

  private static final int LINE_BYTES = 64;
  private static final int LINE_WORDS = LINE_BYTES / Long.BYTES;
  private static final int RARE = 0x5DEE_CE66;

  @SuppressWarnings("UnusedVariable") // It keeps the reads alive.
  private static long kept;

  private Prefetch() {}

  /// The bytes from `from` on and before `to`, as far as the array has them.
  public static void bytes(byte[] array, int from, int to) {
    long sum = 0;
    for (int at = from; at < to && at < array.length; at += LINE_BYTES) {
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
    for (int at = 0; at < array.length; at += LINE_WORDS) {
      sum += array[at];
    }
    keep(sum);
  }

  private static void keep(long sum) {
    if (sum == RARE) {
      kept = sum;
    }
  }
}
