package dev.varve.sql.exec.batch;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Remembers a number for each code of the latest dictionary of a column, so that each of its
/// values is looked up once.
@NullMarked
public final class CodeNumbers {
  /// The codes of a larger dictionary seldom repeat within its segment.
  private static final int CODES_MAX = 16 << 10;

  private static final int UNKNOWN = Integer.MIN_VALUE;

  private final BiConsumer<Batch, int[]> lookup;
  private final Batch missing;
  private @Nullable Dictionary dictionary;
  private int[] known = {};
  private int[] rows = {};

  /// @param lookup stores the number of each row of a batch with one column
  public CodeNumbers(SqlType type, BiConsumer<Batch, int[]> lookup) {
    this.lookup = lookup;
    missing = new Batch(List.of(type));
  }

  /// Returns whether a vector has few enough codes.
  public static boolean suits(ColumnVector column) {
    return column.dictionary != null && column.dictionary.size() <= CODES_MAX;
  }

  /// Stores the number of each row of a vector that [#suits].
  public void find(ColumnVector column, int size, int[] numbers) {
    int ofNull = requireNonNull(column.dictionary).size();
    if (column.dictionary != dictionary) {
      dictionary = column.dictionary;
      known = Batch.fit(known, ofNull + 1);
      Arrays.fill(known, 0, ofNull + 1, UNKNOWN);
    }
    if (!recall(column, size, ofNull, numbers)) {
      learn(column, size, ofNull, numbers);
      var _ = recall(column, size, ofNull, numbers);
    }
  }

  private boolean recall(ColumnVector column, int size, int ofNull, int[] numbers) {
    int least = 0;
    for (int row = 0; row < size; row++) {
      numbers[row] = known[column.hasNulls && column.nulls[row] ? ofNull : column.codes[row]];
      least = Math.min(least, numbers[row]);
    }
    return least != UNKNOWN;
  }

  private void learn(ColumnVector column, int size, int ofNull, int[] scratch) {
    rows = Batch.fit(rows, size);
    int count = findMissing(column, size, ofNull);
    missing.clear().reserve(count);
    Vectors.select(column, rows, count, missing.columns[0]);
    missing.size = count;
    lookup.accept(missing, scratch);
    remember(column, count, ofNull, scratch);
  }

  /// Lists one row for each unknown code.
  private int findMissing(ColumnVector column, int size, int ofNull) {
    int count = 0;
    for (int row = 0; row < size; row++) {
      int code = column.nulls[row] ? ofNull : column.codes[row];
      if (known[code] == UNKNOWN) {
        known[code] = 0;
        rows[count++] = row;
      }
    }
    return count;
  }

  private void remember(ColumnVector column, int count, int ofNull, int[] numbers) {
    for (int i = 0; i < count; i++) {
      known[column.nulls[rows[i]] ? ofNull : column.codes[rows[i]]] = numbers[i];
    }
  }
}
