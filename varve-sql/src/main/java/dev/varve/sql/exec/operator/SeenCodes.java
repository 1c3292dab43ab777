package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Drops the rows whose dictionary code in the first column has come before.
final class SeenCodes {
  private final Batch out;
  private @Nullable Dictionary dictionary;

  /// A bit for each code, and one after them for null.
  private long[] seen = {};

  private int[] rows = {};

  SeenCodes(List<SqlType> types) {
    out = new Batch(types);
  }

  /// Returns the other rows, which may be none. The column must have a dictionary.
  Batch unseen(Batch batch) {
    ColumnVector column = batch.columns[0];
    int size = Objects.requireNonNull(column.dictionary).size();
    if (column.dictionary != dictionary) {
      dictionary = column.dictionary;
      seen = new long[size / Long.SIZE + 1];
    }
    rows = Batch.fit(rows, batch.size);
    int count = mark(column, size, batch.size);
    return count == batch.size ? batch : out.select(batch, rows, count);
  }

  private int mark(ColumnVector column, int nullCode, int size) {
    int count = 0;
    for (int row = 0; row < size; row++) {
      int code = column.hasNulls && column.nulls[row] ? nullCode : column.codes[row];
      long word = seen[code >>> 6];
      rows[count] = row;
      count += (int) (~word >>> code) & 1;
      seen[code >>> 6] = word | 1L << code;
    }
    return count;
  }
}
