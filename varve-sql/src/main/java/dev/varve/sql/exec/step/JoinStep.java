package dev.varve.sql.exec.step;

import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.JoinType;
import java.util.function.UnaryOperator;

/// Runs the right input of a join for the current left row. With an index on the right, this is the
/// index join.
final class JoinStep implements Step {

  private final JoinType type;
  private final Environment.Slot[] rightColumns;
  private final Step right;
  private final Step next;
  private boolean matched;
  private boolean wanted;

  /// @param right builds the right input before a step
  JoinStep(JoinType type, Environment.Slot[] rightColumns, UnaryOperator<Step> right, Step next) {
    this.type = type;
    this.rightColumns = rightColumns;
    this.next = next;
    this.right = right.apply(this::match);
  }

  @Override
  public boolean run() {
    matched = false;
    wanted = true;
    var _ = right.run();
    if (!type.keepsLeft(matched)) {
      return wanted;
    }
    for (Environment.Slot column : rightColumns) {
      column.value = null;
    }
    return next.run();
  }

  private boolean match() {
    matched = true;
    if (!type.returnsPairs()) {
      return false;
    }
    wanted = next.run();
    return wanted;
  }
}
