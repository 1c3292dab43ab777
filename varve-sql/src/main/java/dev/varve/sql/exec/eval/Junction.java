package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.plan.Op;
import dev.varve.sql.storage.row.RowSieve;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `AND` and `OR` in three-valued logic. Evaluation stops at the first operand that decides.
final class Junction extends Condition {
  private final boolean or;
  private final Evaluator[] operands;
  private int[] undecided = {};
  private int[] hits = {};

  Junction(Op op, Evaluator[] operands) {

    or = op == Op.OR;
    this.operands = operands;
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    boolean unknown = false;
    for (Evaluator operand : operands) {
      if (!(operand.value(batch, row) instanceof Boolean holds)) {
        unknown = true;
      } else if (holds == or) {
        return or;
      }
    }
    return unknown ? null : !or;
  }

  @Override
  boolean addTests(List<RowSieve.Test> tests) {
    if (or) {
      return super.addTests(tests);
    }
    for (Evaluator operand : operands) {
      if (!operand.addTests(tests)) {
        return false;
      }
    }
    return true;
  }

  @Override
  int select(boolean wanted, Batch batch, int[] rows, int count, int[] selected) {
    if (!wanted && !(pure && source != null && cannotFail())) {
      return super.select(false, batch, rows, count, selected);
    }
    int left = count;
    if (or != wanted) {
      for (int i = 0; i < operands.length && left > 0; i++) {
        int[] open = i == 0 ? rows : selected;
        int both =
            wanted
                    && i + 1 < operands.length
                    && operands[i] instanceof Comparison lower
                    && operands[i + 1] instanceof Comparison upper
                ? lower.selectUpTo(upper, batch, open, left, selected)
                : -1;
        left = both >= 0 ? both : operands[i].select(wanted, batch, open, left, selected);
        i += both >= 0 ? 1 : 0;
      }
      return left;
    }
    if (owner != null && undecided.length < count) {
      owner.charge(4L * Integer.BYTES * count);
    }
    undecided = Batch.fit(undecided, count);
    hits = Batch.fit(hits, count);
    for (int i = 0; i < operands.length && left > 0; i++) {
      int[] open = i == 0 ? rows : undecided;
      left =
          Selections.subtract(
              open, left, hits, operands[i].select(wanted, batch, open, left, hits), undecided);
    }
    return Selections.subtract(rows, count, undecided, left, selected);
  }
}
