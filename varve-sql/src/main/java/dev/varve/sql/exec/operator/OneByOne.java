package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes rows on in batches of one. A volatile routine then sees the effects of all earlier rows,
/// and runs for no row beyond a limit.
final class OneByOne extends Operator.Pipe {
  private final Batch out;
  private @Nullable Batch batch;
  private int next;

  private OneByOne(Operator input) {
    super(input, input.types);
    out = new Batch(types);
  }

  /// Returns the input of some expressions, row by row if they need that.
  static Operator before(List<? extends Scalar> values, Operator input) {
    for (Scalar value : values) {
      if (hasEffects(value)) {
        return new OneByOne(input);
      }
    }
    return input;
  }

  /// Returns whether an expression calls a user's volatile routine.
  static boolean hasEffects(Scalar value) {
    return !(value instanceof Var)
        && Scalars.any(
            value,
            part ->
                part instanceof Scalar.Call call
                    && call.function().routine() != 0
                    && !call.function().stable());
  }

  @Override
  public void open(long expectedRows) {
    batch = null;
    super.open(expectedRows);
  }

  @Override
  public @Nullable Batch next() {
    while (batch == null || next == batch.size) {
      batch = input.next();
      next = 0;
      if (batch == null) {
        return null;
      }
    }
    return out.clear().append(batch, next++, 1);
  }
}
