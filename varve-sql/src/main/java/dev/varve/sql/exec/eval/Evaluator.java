package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import org.jspecify.annotations.Nullable;

/// A compiled expression. Every evaluator works on one row; the common ones also have loops over
/// unboxed values.
public abstract class Evaluator {
  /// The input of an expression that reads no columns.
  private static final Batch NO_INPUT = new Batch(0);

  /// Values are charged in steps of this size.
  static final int LARGE_BYTES = 64 << 10;

  /// The row-wise part of an evaluator.
  interface Body {
    @Nullable Object value(Batch batch, int row);
  }

  public final SqlType type;

  /// Whether the value is the same for all rows of a batch.
  boolean invariant;

  /// Where buffers and large values are charged.
  @Nullable Environment owner;

  private @Nullable ColumnVector result;
  private long held;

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
    long bytes = 0;
    for (int i = 0; i < count; i++) {
      if (invariant && i > 0) {
        Vectors.copyValue(out, rows[0], out, rows[i]);
      } else {
        Object value = value(batch, rows[i]);
        out.set(rows[i], value);
        if (out.layout == SqlType.Layout.OBJECT) {
          bytes += Values.size(value);
          hold(bytes);
        }
      }
    }
    return out;
  }

  /// Charges the most that this evaluator's results have taken at one time. An instance that has
  /// charged any is not run again.
  protected final void hold(long bytes) {
    if (bytes >= held + LARGE_BYTES && owner != null) {
      owner.charge(bytes - held);
      held = bytes;
    }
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
      int capacity = Math.min(Batch.MAX_ROWS, 2 * batch.size);
      if (owner != null) {
        owner.charge(9L * (capacity - (result == null ? 0 : result.capacity())));
      }
      result = new ColumnVector(type, capacity);
    }
    result.clear();
    return result;
  }
}
