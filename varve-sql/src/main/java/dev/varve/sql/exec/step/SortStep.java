package dev.varve.sql.exec.step;

import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.eval.Environment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Sorts in memory. The [Allowance] of the scans bounds its input.
final class SortStep implements Step {

  private final Environment.Slot[] columns;
  private final RowOrder order;
  private final Step input;
  private final Step next;
  private List<@Nullable Object[]> rows = List.of();

  /// @param order refers to positions in `columns`
  /// @param input builds the input before a step
  SortStep(Environment.Slot[] columns, RowOrder order, UnaryOperator<Step> input, Step next) {
    this.columns = columns;
    this.order = order;
    this.next = next;
    this.input = input.apply(() -> rows.add(Environment.read(columns)));
  }

  @Override
  public boolean run() {
    rows = new ArrayList<>();
    try {
      var _ = input.run();
      rows.sort(order::compare);
      for (@Nullable Object[] row : rows) {
        Environment.publish(row, columns);
        if (!next.run()) {
          return false;
        }
      }
      return true;
    } finally {
      rows = List.of();
    }
  }
}
