package dev.varve.sql.exec.eval;

import static java.util.Objects.requireNonNull;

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

  Calculation(Op op, SqlType type, Evaluator left, Evaluator right) {
    super(type);
    this.op = op.symbol().charAt(0);
    this.left = left;
    this.right = right;
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    Object a = left.value(batch, row);
    Object b = right.value(batch, row);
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

  private static double asDouble(ColumnVector column, int row) {
    if (column.layout == SqlType.Layout.DOUBLE) {
      return column.doubles[row];
    }
    return column.type.isInteger()
        ? (double) column.longs[row]
        : Decimals.toDouble((Number) requireNonNull(column.get(row)));
  }
}
