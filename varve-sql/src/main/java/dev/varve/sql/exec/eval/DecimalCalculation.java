package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.plan.Op;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;

/// `+`, `-` and `*` on unboxed decimals, with an unboxed result. A batch that could overflow or
/// holds NaN is computed with `BigDecimal`.
final class DecimalCalculation extends Calculation {
  /// Two terms of this size cannot overflow, or reach the value that stands for NaN.
  private static final int BITS_MAX = 61;

  private DecimalCalculation(Op op, Evaluator left, Evaluator right) {
    super(op, SqlType.DECIMAL, left, right);
  }

  /// Returns this kind of calculation where it applies, and otherwise the general one.
  static Calculation orGeneral(Op op, SqlType type, Evaluator left, Evaluator right) {
    boolean applies =
        type.kind() == SqlType.Kind.DECIMAL
            && op != Op.DIVIDE
            && op != Op.REMAINDER
            && mayBeUnboxed(left)
            && mayBeUnboxed(right);
    return applies
        ? new DecimalCalculation(op, left, right)
        : new Calculation(op, type, left, right);
  }

  private static boolean mayBeUnboxed(Evaluator operand) {
    return operand instanceof DecimalCalculation
        || operand instanceof NumberCast
        || operand.invariant
        || operand.type.layout() == SqlType.Layout.LONG;
  }

  /// Returns the scale of a vector's `longs`, or -1 if the values are boxed.
  static int scaleOf(ColumnVector vector) {
    return vector.layout == SqlType.Layout.LONG ? vector.type.scale() : vector.unboxedScale;
  }

  @Override
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    if (invariant || !isMany(count)) {
      return super.vector(batch, rows, count);
    }
    ColumnVector a = left.vector(batch, rows, count);
    ColumnVector b = right.vector(batch, rows, count);
    ColumnVector out = result(batch);
    if (!computeUnboxed(a, b, out, rows[count - 1] + 1)) {
      long bytes = 0;
      for (int i = 0; i < count; i++) {
        Object value = apply(a.get(rows[i]), b.get(rows[i]));
        out.set(rows[i], value);
        bytes += Values.size(value);
        hold(bytes);
      }
    }
    return out;
  }

  private boolean computeUnboxed(ColumnVector a, ColumnVector b, ColumnVector out, int size) {
    int aScale = scaleOf(a);
    int bScale = scaleOf(b);
    int scale = op == '*' ? aScale + bScale : Math.max(aScale, bScale);
    if (aScale < 0 || bScale < 0 || scale > UNBOXED_DIGITS) {
      return false;
    }
    int aBits = Numbers.bits(a.longs, size);
    int bBits = Numbers.bits(b.longs, size);
    if (op == '*') {
      if (aBits + bBits > BITS_MAX) {
        return false;
      }
      Numbers.apply(op, a.longs, b.longs, out.unbox(scale), size);
    } else {
      // A decimal digit takes less than four bits.
      if (Math.max(aBits + 4 * (scale - aScale), bBits + 4 * (scale - bScale)) > BITS_MAX) {
        return false;
      }
      long aFactor = Math.powExact(10L, scale - aScale);
      long bFactor = Math.powExact(10L, scale - bScale) * (op == '-' ? -1 : 1);
      Numbers.addScaled(a.longs, aFactor, b.longs, bFactor, out.unbox(scale), size);
    }
    Numbers.addNulls(a, out, size);
    Numbers.addNulls(b, out, size);
    return true;
  }
}
