package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.TemporaryIndex;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import org.jspecify.annotations.Nullable;

/// Returns the rows whose leading columns equal values of the enclosing query. The input is read
/// once for each run of the statement.
final class HashLookup extends Operator.Pipe {
  private final Workspace workspace;
  private final Evaluator[] values;
  private final Batch key;
  private @Nullable TemporaryIndex index;
  private Source matches = EMPTY;
  private boolean repeated;

  HashLookup(Environment environment, Operator input, Evaluator[] values) {
    super(input, input.types);
    workspace = environment.workspace;
    this.values = values;
    key = new Batch(types.subList(0, values.length));
    environment.onFinish(
        () -> {
          index = null;
          matches = EMPTY;
          repeated = false;
        });
  }

  @Override
  public void open(long expectedRows) {
    workspace.checkCancelled();
    key.clear().appendValues(Evaluator.values(values));
    if (index == null) {
      input.open(ALL_ROWS);
      index = repeated ? new TemporaryIndex(workspace, types, values.length, input) : null;
    }
    repeated = true;
    matches = key.hasNull(0) ? EMPTY : index == null ? this::scan : index.find(key);
  }

  /// The first lookup may be the only one, so it builds no index.
  private @Nullable Batch scan() {
    Batch out = new Batch(types);
    RowOrder order = RowOrder.ofLeading(values.length);
    Batch batch;
    while (out.size == 0 && (batch = input.next()) != null) {
      for (int row = 0; row < batch.size; row++) {
        if (order.compare(batch, row, key, 0) == 0) {
          out.appendRow(batch, row);
        }
      }
    }
    return out.size == 0 ? null : out;
  }

  @Override
  public @Nullable Batch next() {
    return matches.next();
  }
}
