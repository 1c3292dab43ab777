package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.Scalar;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes rows on in batches of one. An expression then sees the effects of all earlier rows and of
/// no later one, and runs for no row beyond a limit.
final class OneByOne extends Operator.Pipe {
  private final Environment environment;
  private final Effect effect;
  private final Batch out;
  private boolean single;
  private @Nullable Batch batch;
  private int next;

  private OneByOne(Environment environment, Effect effect, Operator input) {
    super(input, input.types);
    this.environment = environment;
    this.effect = effect;
    out = new Batch(types);
  }

  /// Returns the input of some expressions, row by row if they need that.
  static Operator before(Environment environment, List<? extends Scalar> values, Operator input) {
    Effect effect = Effect.of(values);
    return effect.isVolatile() || environment.orders(effect)
        ? new OneByOne(environment, effect, input)
        : input;
  }

  @Override
  public void open(long expectedRows) {
    batch = null;
    single = environment.ordersNow(effect);
    super.open(expectedRows);
  }

  @Override
  public @Nullable Batch next() {
    if (!single) {
      return input.next();
    }
    while (batch == null || next == batch.size) {
      batch = input.next();
      next = 0;
      if (batch == null) {
        return null;
      }
    }
    int row = next++;
    return batch.size == 1 ? batch : out.clear().append(batch, row, 1);
  }
}
