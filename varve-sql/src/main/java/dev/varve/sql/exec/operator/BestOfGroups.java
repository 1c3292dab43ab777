package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.KeyTable;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.batch.Workspace;
import org.jspecify.annotations.Nullable;

/// Keeps the first row in an order for each value of the leading columns, and of equal rows the
/// earliest. When memory runs out it returns what it has and starts again.
final class BestOfGroups extends Operator.Pipe {
  private final Workspace.Account memory;
  private final int keyCount;
  private final RowOrder order;
  private int[] numbers = {};
  private Source ready = EMPTY;

  BestOfGroups(Workspace workspace, Operator input, int keyCount, RowOrder order) {
    super(input, input.types);
    memory = workspace.account();
    this.keyCount = keyCount;
    this.order = order;
  }

  @Override
  public void open(long expectedRows) {
    input.open(ALL_ROWS);
    ready = EMPTY;
  }

  @Override
  public @Nullable Batch next() {
    Batch batch = ready.next();
    if (batch == null) {
      ready = EMPTY;
      memory.release();
      ready = collect().read();
      batch = ready.next();
    }
    return batch;
  }

  private Batch collect() {
    KeyTable groups = new KeyTable(types.subList(0, keyCount));
    Batch best = new Batch(types);
    long bytes = 0;
    for (Batch batch;
        (best.size == 0 || memory.resize(bytes + groups.bytes()))
            && (batch = input.next()) != null; ) {
      numbers = Batch.fit(numbers, batch.size);
      groups.find(batch, numbers, true);
      for (int row = 0; row < batch.size; row++) {
        int group = numbers[row];
        if (group == best.size) {
          best.appendRow(batch, row);
          bytes += batch.bytes(row, row + 1);
        } else if (order.compare(batch, row, best, group) < 0) {
          bytes += batch.bytes(row, row + 1) - best.bytes(group, group + 1);
          for (int i = 0; i < best.columns.length; i++) {
            Vectors.copyValue(batch.columns[i], row, best.columns[i], group);
          }
        }
      }
    }
    return best;
  }

  @Override
  public void close() {
    super.close();
    ready = EMPTY;
    memory.release();
  }
}
