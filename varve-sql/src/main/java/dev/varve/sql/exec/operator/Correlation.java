package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.UnreadValue;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Passes the columns of a row to a plan that reads them as outer columns.
public final class Correlation {
  private final Environment.Slot[] slots;

  /// Each column's position in the row, or -1 if a query further out provides it.
  private final int[] positions;

  private final @Nullable Object[] last;

  public Correlation(Environment environment, Collection<Var> read, List<Var> layout) {
    slots = read.stream().map(environment::slot).toArray(Environment.Slot[]::new);
    positions = read.stream().mapToInt(layout::indexOf).toArray();
    last = new Object[slots.length];
  }

  /// Publishes a row of a batch.
  public void bind(Batch batch, int row) {
    for (int i = 0; i < slots.length; i++) {
      if (positions[i] >= 0) {
        slots[i].value = batch.columns[positions[i]].get(row);
      }
    }
  }

  /// Publishes a row of boxed values.
  public void bind(@Nullable Object[] row) {
    for (int i = 0; i < slots.length; i++) {
      if (positions[i] >= 0) {
        slots[i].value = UnreadValue.read(row[positions[i]]);
      }
    }
  }

  /// Returns whether any column has changed since the last call.
  boolean changed() {
    boolean changed = false;
    for (int i = 0; i < slots.length; i++) {
      changed |= !Objects.equals(last[i], slots[i].value);
      last[i] = slots[i].value;
    }
    return changed;
  }
}
