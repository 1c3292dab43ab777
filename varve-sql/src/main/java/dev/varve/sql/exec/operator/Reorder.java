package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Sorter;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.plan.Rel;
import org.jspecify.annotations.Nullable;

/// Runs a [Rel.Reorder]. It sorts as many rows as its reader expects, so a limit that the input
/// cannot fill gets all rows. Of any further rows, it drops those that are out of order.
final class Reorder extends Operator.Pipe {
  private final Workspace workspace;
  private final RowOrder order;
  private final Batch last;
  private final Batch out;
  private @Nullable Sorter sorter;
  private @Nullable Source sorted;

  Reorder(Workspace workspace, Operator input, RowOrder order) {
    super(input, input.types);
    this.workspace = workspace;
    this.order = order;
    last = new Batch(types);
    out = new Batch(types);
  }

  @Override
  public void open(long expectedRows) {
    super.open(expectedRows);
    last.clear();
    sorter = new Sorter(workspace, types, order, ALL_ROWS);
    long missing = expectedRows;
    for (Batch batch; missing > 0 && (batch = input.next()) != null; ) {
      missing -= batch.size;
      sorter.add(batch);
    }
    sorted = sorter.sorted();
  }

  @Override
  public @Nullable Batch next() {
    Batch batch = sorted == null ? null : sorted.next();
    if (batch != null) {
      last.clear().appendRow(batch, batch.size - 1);
      return batch;
    }
    sorted = null;
    out.clear();
    while (out.size == 0 && (batch = input.next()) != null) {
      for (int row = 0; row < batch.size; row++) {
        if (last.size == 0 || order.compare(batch, row, last, 0) >= 0) {
          last.clear().appendRow(batch, row);
          out.appendRow(batch, row);
        }
      }
    }
    return out.size == 0 ? null : out;
  }

  @Override
  public void close() {
    super.close();
    if (sorter != null) {
      sorter.close();
    }
    sorter = null;
    sorted = null;
  }
}
