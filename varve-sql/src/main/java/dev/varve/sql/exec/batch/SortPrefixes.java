package dev.varve.sql.exec.batch;

import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.math.BigDecimal;

/// Maps the values of a sort key to `long`s whose order never contradicts theirs.
final class SortPrefixes {
  /// The characters of a text that one prefix covers.
  static final int CHARS = 4;

  private SortPrefixes() {}

  /// Returns whether equal prefixes mean equal values.
  static boolean areExact(ColumnVector column) {
    return column.layout != SqlType.Layout.OBJECT || column.unboxedScale >= 0;
  }

  /// Stores the prefixes of a range of `rows`, none of which is null.
  ///
  /// @param offset the characters that all texts of the range share
  static void load(
      ColumnVector column,
      int[] rows,
      int from,
      int to,
      int offset,
      boolean descending,
      long[] out) {
    long flip = descending ? -1 : 0;
    if (column.layout == SqlType.Layout.DOUBLE) {
      for (int i = from; i < to; i++) {
        out[i] = RowOrder.orderedBits(column.doubles[rows[i]]) ^ flip;
      }
    } else if (areExact(column)) {
      for (int i = from; i < to; i++) {
        out[i] = column.longs[rows[i]] ^ flip;
      }
    } else {
      for (int i = from; i < to; i++) {
        out[i] = of(column.object(rows[i]), offset) ^ flip;
      }
    }
  }

  private static long of(Object value, int offset) {
    if (!(value instanceof String text)) {
      return value instanceof BigDecimal decimal ? RowOrder.orderedBits(decimal.doubleValue()) : 0;
    }
    long bits = 0;
    for (int i = offset; i < offset + CHARS; i++) {
      int c = i < text.length() ? text.charAt(i) : 0;
      // Surrogates move above all other characters, which gives code point order.
      bits =
          (bits << 16)
              | (c < Character.MIN_SURROGATE
                  ? c
                  : c <= Character.MAX_SURROGATE ? c + 0x2000 : c - 0x800);
    }
    return bits ^ Long.MIN_VALUE;
  }
}
