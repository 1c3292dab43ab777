package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// `length` of a text column, counted on the bytes of its dictionary if it has one.
final class TextLength extends Evaluator {
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final Evaluator general;
  private final int input;

  TextLength(Evaluator general, int input) {
    super(general.type);
    this.general = general;
    this.input = input;
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    return general.value(batch, row);
  }

  @Override
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    ColumnVector column = batch.columns[input];
    Dictionary entries = column.dictionary;
    byte[] utf8 = entries == null ? null : entries.utf8();
    ColumnVector out = result(batch);
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      if (column.nulls[row]) {
        out.set(row, null);
      } else if (entries != null && utf8 != null) {
        int code = column.codes[row];
        out.longs[row] = characters(utf8, entries.offset(code), entries.offset(code + 1));
      } else {
        String text = (String) column.object(row);
        out.longs[row] = text.codePointCount(0, text.length());
      }
    }
    return out;
  }

  /// Counts the bytes that do not continue a character, which start with the bits 10.
  private static int characters(byte[] utf8, int start, int end) {
    int count = end - start;
    int at = start;
    for (; at + Long.BYTES <= end; at += Long.BYTES) {
      long word = (long) WORDS.get(utf8, at);
      count -= Long.bitCount(word & ~(word << 1) & 0x8080808080808080L);
    }
    for (; at < end; at++) {
      count -= (utf8[at] & 0xC0) == 0x80 ? 1 : 0;
    }
    return count;
  }
}
