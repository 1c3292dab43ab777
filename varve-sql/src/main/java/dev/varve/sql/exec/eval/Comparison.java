package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.plan.Op;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Values;
import org.jspecify.annotations.Nullable;

/// The operators `= <> < <= > >=`.
final class Comparison extends Condition {
  private final Evaluator left;
  private final Evaluator right;
  private final Op op;
  private final Selections selections = new Selections();

  Comparison(Op op, Evaluator a, Evaluator b) {

    left = a.invariant ? b : a;
    right = a.invariant ? a : b;
    this.op = a.invariant ? op.mirrored() : op;
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    Object a = left.value(batch, row);
    Object b = a == null ? null : right.value(batch, row);
    return (a == null || b == null) ? null : op.holds(Values.compare(a, b));
  }

  @Override
  int select(boolean wanted, Batch batch, int[] rows, int count, int[] selected) {
    Op test = wanted ? op : op.negated();
    if (right.invariant) {
      Object constant = right.value(batch, rows[0]);
      return constant == null
          ? 0
          : selections.compare(
              left.vector(batch, rows, count), test, constant, rows, count, selected);
    }
    if (left.type.isNumeric()
        && right.type.isNumeric()
        && !left.type.equals(right.type)
        && !(left.type.isInteger() && right.type.isInteger())
        && pure
        && isMany(count)) {
      ColumnVector a = left.vector(batch, rows, count);
      int present = Selections.byNull(a, false, rows, count, selected);
      return present == 0
          ? 0
          : Selections.numbers(a, test, right.vector(batch, selected, present), present, selected);
    }
    if (!left.type.equals(right.type) && !(left.type.isInteger() && right.type.isInteger())) {
      return super.select(wanted, batch, rows, count, selected);
    }
    ColumnVector a = left.vector(batch, rows, count);
    return Selections.pairs(a, test, right.vector(batch, rows, count), rows, count, selected);
  }
}
