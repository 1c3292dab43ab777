package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Turns one byte of 0 or 1 for each row into a selection.
final class RowMarks {
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /// A product with this has the lowest bits of eight bytes in its highest byte.
  private static final long PACKER = 0x0102040810204080L;

  /// Up to this many of 64 rows are found faster by their bits than by a pass over all.
  private static final int SPARSE_MAX = 24;

  private RowMarks() {}

  static byte[] fit(byte[] marks, int count) {
    return marks.length >= count ? marks : new byte[Math.max(count, 2 * marks.length)];
  }

  /// Stores the marked rows below `count` in `selected`, and returns their number.
  static int list(byte[] marks, int count, int[] selected) {
    int found = 0;
    int row = 0;
    for (; row + Long.SIZE <= count; row += Long.SIZE) {
      long bits = bits(marks, row);
      if (bits == -1) {
        System.arraycopy(Batch.allRows(), row, selected, found, Long.SIZE);
        found += Long.SIZE;
      } else if (Long.bitCount(bits) > SPARSE_MAX) {
        break;
      } else {
        for (; bits != 0; bits &= bits - 1) {
          selected[found++] = row + Long.numberOfTrailingZeros(bits);
        }
      }
    }
    return listEach(marks, row, count, selected, found);
  }

  private static long bits(byte[] marks, int from) {
    long bits = 0;
    for (int i = 0; i < Long.SIZE; i += Byte.SIZE) {
      bits |= (((long) WORDS.get(marks, from + i) * PACKER) >>> 56) << i;
    }
    return bits;
  }

  private static int listEach(byte[] marks, int from, int to, int[] selected, int at) {
    int found = at;
    for (int row = from; row < to; row++) {
      selected[found] = row;
      found += marks[row];
    }
    return found;
  }
}
