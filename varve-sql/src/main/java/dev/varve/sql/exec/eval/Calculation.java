package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.plan.Op;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import org.jspecify.annotations.Nullable;

/// The operators `+ - * / %`.
class Calculation extends Evaluator {
  final char op;
  final Evaluator left;
  final Evaluator right;
  private double[] converted = {};

  Calculation(Op op, SqlType type, Evaluator left, Evaluator right) {
    super(type);
    this.op = op.symbol().charAt(0);
    this.left = left;
    this.right = right;
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    return apply(left.value(batch, row), right.value(batch, row));
  }

  final @Nullable Object apply(@Nullable Object a, @Nullable Object b) {
    if (owner != null && (Decimals.isLong(a) || Decimals.isLong(b))) {
      owner.functions().checkCancelled();
    }
    return a == null || b == null
        ? null
        : Arithmetic.apply(op, a, b, type, owner == null ? TypeContext.DEFAULT : owner.functions());
  }

  @Override
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    boolean integers = left.type.isInteger() && right.type.isInteger();
    if (invariant || !(integers || type.kind() == SqlType.Kind.DOUBLE)) {
      return super.vector(batch, rows, count);
    }
    ColumnVector a = left.vector(batch, rows, count);
    ColumnVector b = right.vector(batch, rows, count);
    ColumnVector out = result(batch);
    int size = rows[count - 1] + 1;
    if (isMany(count) && (integers ? allIntegers(a, b, out, size) : allDoubles(a, b, out, size))) {
      Numbers.addNulls(a, out, size);
      Numbers.addNulls(b, out, size);
      return out;
    }
    return computeEach(a, b, rows, count, out);
  }

  private ColumnVector computeEach(
      ColumnVector a, ColumnVector b, int[] rows, int count, ColumnVector out) {
    boolean integers = left.type.isInteger() && right.type.isInteger();
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      if (a.nulls[row] || b.nulls[row]) {
        out.set(row, null);
      } else if (integers) {
        out.longs[row] = Arithmetic.integers(op, a.longs[row], b.longs[row], type);
      } else {
        out.doubles[row] = Arithmetic.doubles(op, asDouble(a, row), asDouble(b, row));
      }
    }
    return out;
  }

  /// Computes all rows, selected or not, unless any of them might fail.
  private boolean allIntegers(ColumnVector a, ColumnVector b, ColumnVector out, int size) {
    if (op == '/' || op == '%') {
      return right.invariant
          && !b.nulls[size - 1]
          && Numbers.divide(op, a.longs, b.longs[size - 1], out.longs, size);
    }
    int aBits = Numbers.bits(a.longs, size);
    int bBits = Numbers.bits(b.longs, size);
    if ((op == '*' ? aBits + bBits : Math.max(aBits, bBits)) >= Long.SIZE - 2) {
      return false;
    }
    Numbers.apply(op, a.longs, b.longs, out.longs, size);
    return type.kind() == SqlType.Kind.BIGINT
        || Numbers.bits(out.longs, size)
            < (type.kind() == SqlType.Kind.INTEGER ? Integer.SIZE : Short.SIZE);
  }

  private boolean allDoubles(ColumnVector a, ColumnVector b, ColumnVector out, int size) {

    if (op == '%' || !isFloatOrInteger(a) || !isFloatOrInteger(b)) {

      return false;
    }
    if (converted.length < size && (a.type.isInteger() || b.type.isInteger())) {
      converted = new double[out.capacity()];
    }
    return Numbers.apply(op, doubles(a, size), doubles(b, size), out.doubles, size);
  }

  private static boolean isFloatOrInteger(ColumnVector column) {
    return column.layout == SqlType.Layout.DOUBLE || column.type.isInteger();
  }

  /// At most one operand is an integer.
  private double[] doubles(ColumnVector column, int size) {
    if (column.layout == SqlType.Layout.DOUBLE) {
      return column.doubles;
    }
    for (int row = 0; row < size; row++) {
      converted[row] = (double) column.longs[row];
    }
    return converted;
  }

  private static double asDouble(ColumnVector column, int row) {
    if (column.layout == SqlType.Layout.DOUBLE) {
      return column.doubles[row];
    }
    return NumberLoops.toDouble(column, row);
  }
}
