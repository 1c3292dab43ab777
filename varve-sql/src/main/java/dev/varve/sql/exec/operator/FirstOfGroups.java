package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.KeyTable;
import dev.varve.sql.exec.batch.Workspace;
import org.jspecify.annotations.Nullable;

/// Passes the first row for each value of the leading columns, as the rows come. It remembers the
/// values that it has passed, so it suits a reader that wants few rows.
final class FirstOfGroups extends Operator.Pipe {
  private final Workspace.Account memory;
  private final int keyCount;
  private final Batch out;
  private @Nullable KeyTable groups;
  private int passed;
  private int[] numbers = {};

  FirstOfGroups(Workspace workspace, Operator input, int keyCount) {
    super(input, input.types);
    memory = workspace.account();
    this.keyCount = keyCount;
    out = new Batch(types);
  }

  @Override
  public void open(long expectedRows) {
    super.open(expectedRows);
    groups = new KeyTable(types.subList(0, keyCount));
    passed = 0;
  }

  @Override
  public @Nullable Batch next() {
    out.clear();
    for (Batch batch; out.size == 0 && groups != null && (batch = input.next()) != null; ) {
      numbers = Batch.fit(numbers, batch.size);
      groups.find(batch, numbers, true);
      memory.require(groups.bytes(), "the groups of a ranked search");
      for (int row = 0; row < batch.size; row++) {
        if (numbers[row] == passed) {
          out.appendRow(batch, row);
          passed++;
        }
      }
    }
    return out.size == 0 ? null : out;
  }

  @Override
  public void close() {
    super.close();
    groups = null;
    memory.release();
  }
}
