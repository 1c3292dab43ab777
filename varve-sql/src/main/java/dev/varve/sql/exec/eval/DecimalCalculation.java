package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.plan.Op;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.SqlType;
import java.math.BigDecimal;

/// `+`, `-` and `*` on decimals whose scales are known. A whole tree of them is computed on scaled
/// `long`s and boxed once; a batch with an overflow or NaN is computed again with `BigDecimal`.
final class DecimalCalculation extends Calculation {
  private static final int MAX_SCALE = 18;

  private final int scale;
  private ColumnVector unscaled = new ColumnVector(SqlType.BIGINT, 0);

  private DecimalCalculation(Op op, Evaluator left, Evaluator right, int scale) {
    super(op, SqlType.DECIMAL, left, right);
    this.scale = scale;
  }

  /// Returns this kind of calculation where it applies, and otherwise the general one.
  static Calculation orGeneral(Op op, SqlType type, Evaluator left, Evaluator right) {
    int a = scaleOf(left);
    int b = scaleOf(right);
    int scale = op == Op.MULTIPLY ? a + b : Math.max(a, b);
    boolean applies =
        type.kind() == SqlType.Kind.DECIMAL
            && op != Op.DIVIDE
            && op != Op.REMAINDER
            && a >= 0
            && b >= 0
            && scale <= MAX_SCALE;
    return applies
        ? new DecimalCalculation(op, left, right, scale)
        : new Calculation(op, type, left, right);
  }

  private static int scaleOf(Evaluator operand) {
    if (operand instanceof DecimalCalculation decimal) {
      return decimal.scale;
    }
    return operand.type.layout() == SqlType.Layout.LONG ? operand.type.scale() : -1;
  }

  @Override
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    try {
      compute(batch, rows, count);
    } catch (ArithmeticException _) {
      return super.vector(batch, rows, count);
    }
    ColumnVector out = result(batch);
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      out.set(row, unscaled.nulls[row] ? null : BigDecimal.valueOf(unscaled.longs[row], scale));
    }
    return out;
  }

  private ColumnVector compute(Batch batch, int[] rows, int count) {
    ColumnVector a = operand(left, batch, rows, count);
    ColumnVector b = operand(right, batch, rows, count);
    if (unscaled.capacity() < batch.size) {
      unscaled = new ColumnVector(SqlType.BIGINT, batch.size);
    }
    long leftFactor = Math.powExact(10L, scale - scaleOf(left));
    long rightFactor = Math.powExact(10L, scale - scaleOf(right)) * (op == '-' ? -1 : 1);
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      unscaled.nulls[row] = a.nulls[row] || b.nulls[row];
      if (!unscaled.nulls[row]) {
        if (a.longs[row] == Decimals.UNBOXED_NAN || b.longs[row] == Decimals.UNBOXED_NAN) {
          throw new ArithmeticException();
        }
        unscaled.longs[row] =
            op == '*'
                ? Math.multiplyExact(a.longs[row], b.longs[row])
                : Math.addExact(
                    Math.multiplyExact(a.longs[row], leftFactor),
                    Math.multiplyExact(b.longs[row], rightFactor));
      }
    }
    return unscaled;
  }

  private static ColumnVector operand(Evaluator operand, Batch batch, int[] rows, int count) {
    return operand instanceof DecimalCalculation decimal
        ? decimal.compute(batch, rows, count)
        : operand.vector(batch, rows, count);
  }
}
