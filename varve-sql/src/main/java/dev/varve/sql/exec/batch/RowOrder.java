package dev.varve.sql.exec.batch;

import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// An order of rows.
public final class RowOrder {

  /// A column by its position in the batch.
  public record Key(int column, boolean descending, boolean nullsFirst) {
    /// Turns the ascending order of two values, in which nulls come last, into this key's.
    private int directed(int order, boolean anyNull) {
      return (anyNull ? nullsFirst : descending) ? -order : order;
    }
  }

  final Key[] keys;

  public RowOrder(List<Key> keys) {
    this.keys = keys.toArray(Key[]::new);
  }

  /// Returns the order of the keys for batches with these columns.
  public static RowOrder of(List<SortKey> keys, List<Var> layout) {
    return new RowOrder(
        keys.stream()
            .map(key -> new Key(layout.indexOf(key.column()), key.descending(), key.nullsFirst()))
            .toList());
  }

  /// Returns the ascending order of the leading columns.
  public static RowOrder ofLeading(int count) {
    return new RowOrder(IntStream.range(0, count).mapToObj(i -> new Key(i, false, false)).toList());
  }

  /// Returns the first key.
  public Key first() {
    return keys[0];
  }

  /// Compares two rows.
  public int compare(Batch a, int i, Batch b, int j) {
    for (Key key : keys) {
      ColumnVector x = a.columns[key.column];
      ColumnVector y = b.columns[key.column];
      boolean anyNull = (x.hasNulls && x.nulls[i]) || (y.hasNulls && y.nulls[j]);
      int order = anyNull ? Boolean.compare(x.nulls[i], y.nulls[j]) : Vectors.compare(x, i, y, j);
      if (order != 0) {
        return key.directed(order, anyNull);
      }
    }
    return 0;
  }

  /// Compares two rows of boxed values.
  public int compare(@Nullable Object[] a, @Nullable Object[] b) {
    for (Key key : keys) {
      Object x = a[key.column];
      Object y = b[key.column];
      int order =
          x == null || y == null ? Boolean.compare(x == null, y == null) : Values.compare(x, y);
      if (order != 0) {
        return key.directed(order, x == null || y == null);
      }
    }
    return 0;
  }

  /// Sets the mark of each row that differs from the one before it in some key.
  public void markChanges(Batch batch, boolean[] marks) {
    for (Key key : keys) {
      markChanges(batch.columns[key.column], batch.size, marks);
    }
  }

  private static void markChanges(ColumnVector column, int size, boolean[] marks) {
    if (column.layout == SqlType.Layout.LONG && !column.hasNulls) {
      for (int row = 1; row < size; row++) {
        marks[row] |= column.longs[row] != column.longs[row - 1];
      }
    } else {
      for (int row = 1; row < size; row++) {
        marks[row] = marks[row] || !Vectors.same(column, row, column, row - 1);
      }
    }
  }

  /// Returns a `long` that compares like the float does in SQL.
  public static long orderedBits(double value) {
    long bits = Double.doubleToLongBits(value + 0.0);
    return bits ^ ((bits >> 63) >>> 1);
  }
}
