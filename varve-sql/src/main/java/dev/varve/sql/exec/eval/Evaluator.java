package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// A compiled expression. Every evaluator works on one row; the common ones also have loops over
/// unboxed values.
public abstract class Evaluator {
  /// The input of an expression that reads no columns.
  private static final Batch NO_INPUT = new Batch(0);

  /// The row-wise part of an evaluator.
  interface Body {
    @Nullable Object value(Batch batch, int row);
  }

  public final SqlType type;

  /// Whether the value is the same for all rows of a batch.
  boolean invariant;

  private @Nullable ColumnVector result;

  protected Evaluator(SqlType type) {
    this.type = type;
  }

  static Evaluator of(SqlType type, Body body) {
    return new Evaluator(type) {
      @Override
      public @Nullable Object value(Batch batch, int row) {
        return body.value(batch, row);
      }
    };
  }

  /// Evaluates one row.
  public abstract @Nullable Object value(Batch batch, int row);

  /// Evaluates an expression that was compiled without input columns.
  public final @Nullable Object value() {
    return value(NO_INPUT, 0);
  }

  /// Evaluates expressions that were compiled without input columns.
  public static @Nullable Object[] values(Evaluator[] evaluators) {
    @Nullable Object[] values = new Object[evaluators.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = evaluators[i].value();
    }
    return values;
  }

  /// Evaluates the first `count` of `rows`, at least one. Each result is at its row's position, and
  /// is valid until the next call.
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    ColumnVector out = result(batch);
    for (int i = 0; i < count; i++) {
      if (invariant && i > 0) {
        Vectors.copyValue(out, rows[0], out, rows[i]);
      } else {
        out.set(rows[i], value(batch, rows[i]));
      }
    }
    return out;
  }

  /// Stores the rows for which the value is true in `selected`, which may be `rows`, and counts
  /// them.
  public int select(Batch batch, int[] rows, int count, int[] selected) {
    int found = 0;
    for (int i = 0; i < count; i++) {
      if (value(batch, rows[i]) instanceof Boolean holds && holds) {
        selected[found++] = rows[i];
      }
    }
    return found;
  }

  final ColumnVector result(Batch batch) {
    if (result == null || result.capacity() < batch.size) {
      result = new ColumnVector(type, Math.min(Batch.MAX_ROWS, 2 * batch.size));
    }
    result.clearNulls();
    return result;
  }
}
