package dev.varve.sql.exec.step;

import dev.varve.sql.exec.operator.RowLimit;
import java.util.function.UnaryOperator;

/// `LIMIT` and `OFFSET`.
final class LimitStep implements Step {

  private final RowLimit limit;
  private final Step input;
  private final Step next;
  private long remaining;
  private long toSkip;
  private boolean wanted;

  /// @param input builds the input before a step
  LimitStep(RowLimit limit, UnaryOperator<Step> input, Step next) {
    this.limit = limit;
    this.next = next;
    this.input = input.apply(this::take);
  }

  @Override
  public boolean run() {
    remaining = limit.count();
    toSkip = limit.offset();
    wanted = true;
    if (remaining > 0) {
      var _ = input.run();
    }
    return wanted;
  }

  private boolean take() {
    if (toSkip > 0) {
      toSkip--;
      return true;
    }
    wanted = next.run();
    return wanted && --remaining > 0;
  }
}
