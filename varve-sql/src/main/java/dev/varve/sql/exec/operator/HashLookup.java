package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.TemporaryIndex;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.type.SqlException;
import org.jspecify.annotations.Nullable;

/// Returns at least the rows whose keys equal values of the enclosing query. A filter above tests
/// the equalities again.
///
/// The first lookup may be the only one, so it returns all rows; the second builds an index. A
/// lookup also returns all rows if a key or a value fails, since the filter may never need it.
final class HashLookup extends Operator.Pipe {
  private final Workspace workspace;
  private final Operator keyed;
  private final Evaluator[] values;
  private final Batch key;
  private final Batch out;
  private @Nullable TemporaryIndex index;
  private @Nullable Source matches;
  private int lookups;

  /// @param keyed reads `input`, and puts the keys before its columns
  HashLookup(Environment environment, Operator input, Operator keyed, Evaluator[] values) {
    super(input, input.types);
    workspace = environment.workspace;
    this.keyed = keyed;
    this.values = values;
    key = new Batch(keyed.types.subList(0, values.length));
    out = new Batch(types.size());
    environment.onFinish(
        () -> {
          index = null;
          matches = null;
          lookups = 0;
        });
  }

  @Override
  public void open(long expectedRows) {
    workspace.checkCancelled();
    matches = find();
    if (matches == null) {
      input.open(expectedRows);
    }
  }

  private @Nullable Source find() {
    try {
      if (lookups < 2 && ++lookups == 2) {
        keyed.open(ALL_ROWS);
        index = new TemporaryIndex(workspace, keyed.types, values.length, keyed);
        keyed.close();
      }
      if (index == null) {
        return null;
      }
      key.clear().appendValues(Evaluator.values(values));
      return key.hasNull(0) ? EMPTY : index.find(key);
    } catch (SqlException e) {
      if (!Evaluator.isDataError(e)) {
        throw e;
      }
      keyed.close();
      return null;
    }
  }

  @Override
  public void close() {
    keyed.close();
    super.close();
  }

  @Override
  public @Nullable Batch next() {
    if (matches == null) {
      return input.next();
    }
    Batch batch = matches.next();
    if (batch == null) {
      return null;
    }
    System.arraycopy(batch.columns, values.length, out.columns, 0, out.columns.length);
    out.size = batch.size;
    return out;
  }
}
