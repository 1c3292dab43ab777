package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.plan.Op;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import org.jspecify.annotations.Nullable;

/// The operators `= <> < <= > >=`.
final class Comparison extends Evaluator {
  private final Evaluator left;
  private final Evaluator right;

  /// Bits 0, 1 and 2 say whether less, equal and greater satisfy the operator.
  private final int accepted;

  Comparison(Op op, Evaluator a, Evaluator b) {
    super(SqlType.BOOLEAN);
    left = a.invariant ? b : a;
    right = a.invariant ? a : b;
    Op applied = a.invariant ? op.mirrored() : op;
    accepted =
        (applied.holds(-1) ? 1 : 0) | (applied.holds(0) ? 2 : 0) | (applied.holds(1) ? 4 : 0);
  }

  private int accepts(int order) {
    return (accepted >> (Integer.signum(order) + 1)) & 1;
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    Object a = left.value(batch, row);
    Object b = a == null ? null : right.value(batch, row);
    return (a == null || b == null) ? null : accepts(Values.compare(a, b)) == 1;
  }

  @Override
  public int select(Batch batch, int[] rows, int count, int[] selected) {
    if (!right.invariant) {
      boolean alike =
          left.type.equals(right.type) || (left.type.isInteger() && right.type.isInteger());
      return alike
          ? selectPairs(
              left.vector(batch, rows, count),
              right.vector(batch, rows, count),
              rows,
              count,
              selected)
          : super.select(batch, rows, count, selected);
    }
    Object constant = right.value(batch, rows[0]);
    if (constant == null) {
      return 0;
    }
    ColumnVector column = left.vector(batch, rows, count);
    Long unboxed = column.layout == SqlType.Layout.LONG ? unbox(constant, column.type) : null;
    if (unboxed != null) {
      return selectLongs(column, unboxed, rows, count, selected);
    }
    return column.layout == SqlType.Layout.DOUBLE
        ? selectDoubles(column, Decimals.toDouble((Number) constant), rows, count, selected)
        : selectObjects(column, constant, rows, count, selected);
  }

  /// Returns a value in the representation of a type, or null if it has no exact one.
  private static @Nullable Long unbox(Object value, SqlType type) {
    if (value instanceof Long number && type.isInteger()) {
      return number;
    }
    if (value instanceof Double d && !(Math.abs(d) * Math.pow(10, type.scale()) < 1e15)) {
      return null;
    }
    try {
      Object converted = Casts.convert(value, type);
      return Values.compare(converted, value) == 0 ? type.toLong(converted) : null;
    } catch (SqlException _) {
      return null;
    }
  }

  private int selectLongs(
      ColumnVector column, long constant, int[] rows, int count, int[] selected) {
    int found = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      selected[found] = row;
      found += column.nulls[row] ? 0 : accepts(compareWithoutBranch(column.longs[row], constant));
    }
    return found;
  }

  /// Like `Long.compare`, whose branch would be mispredicted on unsorted data.
  private static int compareWithoutBranch(long a, long b) {
    long difference = a - b;
    return (int) ((difference ^ ((a ^ b) & (difference ^ a))) >> 63)
        | (int) ((difference | -difference) >>> 63);
  }

  private int selectDoubles(
      ColumnVector column, double constant, int[] rows, int count, int[] selected) {
    int found = 0;
    long bound = RowOrder.orderedBits(constant);
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      selected[found] = row;
      found +=
          column.nulls[row]
              ? 0
              : accepts(compareWithoutBranch(RowOrder.orderedBits(column.doubles[row]), bound));
    }
    return found;
  }

  private int selectObjects(
      ColumnVector column, Object constant, int[] rows, int count, int[] selected) {
    int found = 0;
    String text = accepts(-1) == accepts(1) && constant instanceof String s ? s : null;
    for (int i = 0; i < count; i++) {
      Object value = column.get(rows[i]);
      selected[found] = rows[i];
      found +=
          value == null
              ? 0
              : accepts(
                  text == null ? Values.compare(value, constant) : text.equals(value) ? 0 : 1);
    }
    return found;
  }

  private int selectPairs(ColumnVector a, ColumnVector b, int[] rows, int count, int[] selected) {
    int found = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      selected[found] = row;
      found += a.nulls[row] || b.nulls[row] ? 0 : accepts(Vectors.compare(a, row, b, row));
    }
    return found;
  }
}
