package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A cast of unboxed numbers to a type that holds them all.
final class NumberCast extends Evaluator {
  /// Each type widens to those after it.
  private static final List<SqlType> WIDENING =
      List.of(SqlType.SMALLINT, SqlType.INTEGER, SqlType.BIGINT, SqlType.DECIMAL, SqlType.DOUBLE);

  private final Evaluator general;
  private final Evaluator operand;

  private NumberCast(Evaluator general, Evaluator operand) {
    super(general.type);
    this.general = general;
    this.operand = operand;
  }

  /// Returns this kind of cast where it applies, and otherwise the general one.
  static Evaluator orGeneral(Evaluator general, Evaluator operand) {
    SqlType from = operand.type;
    SqlType to = general.type;
    boolean applies =
        from.isInteger()
            ? WIDENING.contains(from) && WIDENING.indexOf(from) < WIDENING.indexOf(to)
            : from.equals(SqlType.REAL)
                ? to.equals(SqlType.DOUBLE)
                : from.kind() == SqlType.Kind.DECIMAL
                    && from.layout() == SqlType.Layout.LONG
                    && to.equals(SqlType.DECIMAL);
    return applies ? new NumberCast(general, operand) : general;
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    return general.value(batch, row);
  }

  @Override
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    if (invariant || !isMany(count)) {
      return super.vector(batch, rows, count);
    }
    ColumnVector from = operand.vector(batch, rows, count);
    ColumnVector out = result(batch);
    int size = rows[count - 1] + 1;
    if (from.layout == SqlType.Layout.DOUBLE) {
      System.arraycopy(from.doubles, 0, out.doubles, 0, size);
    } else if (out.layout == SqlType.Layout.DOUBLE) {
      for (int row = 0; row < size; row++) {
        out.doubles[row] = (double) from.longs[row];
      }
    } else if (out.layout == SqlType.Layout.LONG) {
      System.arraycopy(from.longs, 0, out.longs, 0, size);
    } else if (Numbers.bits(from.longs, size) < Long.SIZE - 1) {
      System.arraycopy(from.longs, 0, out.unbox(from.type.scale()), 0, size);
    } else {
      for (int i = 0; i < count; i++) {
        Object value = from.get(rows[i]);
        out.set(rows[i], value instanceof Long number ? BigDecimal.valueOf(number) : value);
      }
      return out;
    }
    Numbers.addNulls(from, out, size);
    return out;
  }
}
