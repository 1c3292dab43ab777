package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.plan.Op;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.ScaledLongs;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;

/// `+`, `-`, `*` and exact `/` on unboxed decimals, with an unboxed result. A batch that could
/// overflow or holds NaN is computed with `BigDecimal`.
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
            && op != Op.REMAINDER
            && mayBeUnboxed(left)
            && mayBeUnboxed(right);
    return applies
        ? new DecimalCalculation(op, left, right)
        : new Calculation(op, type, left, right);
  }

  private static boolean mayBeUnboxed(Evaluator operand) {
    return operand.pure || operand.invariant || operand.type.layout() == SqlType.Layout.LONG;
  }

  @Override
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    if (invariant || !isMany(count)) {
      return super.vector(batch, rows, count);
    }
    ColumnVector a = left.vector(batch, rows, count);
    ColumnVector b = right.vector(batch, rows, count);
    ColumnVector out = result(batch);
    if (!(op == '/'
        ? divide(a, b, rows, count, out)
        : computeUnboxed(a, b, out, rows[count - 1] + 1))) {
      computeEach(a, b, rows, count, out);
    }
    return out;
  }

  private void computeEach(
      ColumnVector a, ColumnVector b, int[] rows, int count, ColumnVector out) {
    out.clear();
    long bytes = 0;
    for (int i = 0; i < count; i++) {
      Object value = apply(a.get(rows[i]), b.get(rows[i]));
      out.set(rows[i], value);
      bytes += Values.size(value);
      hold(bytes);
    }
  }

  private boolean computeUnboxed(ColumnVector a, ColumnVector b, ColumnVector out, int size) {
    int aScale = a.scale();
    int bScale = b.scale();
    int scale = op == '*' ? aScale + bScale : Math.max(aScale, bScale);
    if (aScale < 0 || bScale < 0 || scale > ScaledLongs.SCALE_MAX) {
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
    return !(a.mixedScales || b.mixedScales) || combineScales(a, b, out.mixScales(), size);
  }

  private boolean combineScales(ColumnVector a, ColumnVector b, byte[] scales, int size) {
    int all = 0;
    for (int row = 0; row < size; row++) {
      scales[row] =
          (byte)
              (op == '*'
                  ? a.scaleAt(row) + b.scaleAt(row)
                  : Math.max(a.scaleAt(row), b.scaleAt(row)));
      all |= scales[row];
    }
    return all >= 0;
  }

  /// Multiplies by the reciprocal of a fixed divisor such as 2 or 1000.0, if that has few digits.
  private boolean divide(ColumnVector a, ColumnVector b, int[] rows, int count, ColumnVector out) {
    int last = rows[count - 1];
    if (!right.invariant || a.scale() < 0 || b.scale() < 0 || b.nulls[last] || b.longs[last] <= 0) {
      return false;
    }
    int zeros = b.scale();
    while (zeros <= ScaledLongs.SCALE_MAX && ScaledLongs.power(zeros) % b.longs[last] != 0) {
      zeros++;
    }
    int scale = a.scale() + zeros - b.scale();
    if (scale > ScaledLongs.SCALE_MAX || Numbers.bits(a.longs, last + 1) + 4 * zeros > BITS_MAX) {
      return false;
    }
    long factor = ScaledLongs.power(zeros) / b.longs[last];
    int divisor = ScaledLongs.leadingGroup(b.longs[last], b.scale());
    long[] digits = out.unbox(scale);
    byte[] scales = out.mixScales();
    boolean exact = true;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      digits[row] = a.longs[row] * factor;
      scales[row] =
          (byte)
              ScaledLongs.quotientScale(
                  ScaledLongs.leadingGroup(a.longs[row], a.scale()),
                  divisor,
                  Math.max(a.scaleAt(row), b.scaleAt(row)));
      exact &= scales[row] >= scale;
    }
    Numbers.addNulls(a, out, last + 1);
    return exact;
  }
}
