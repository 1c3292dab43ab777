package dev.varve.sql.exec;

import dev.varve.sql.copy.CopySource;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.write.VectorInsert;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Hands the batches of a plain `INSERT ... SELECT` or `COPY` to a [VectorInsert].
final class BatchInsert {
  private final Environment environment;
  private final Command.Insert insert;
  private final List<Var> layout;
  private @Nullable VectorInsert target;
  private boolean asked;

  private BatchInsert(Environment environment, Command.Insert insert, List<Var> layout) {
    this.environment = environment;
    this.insert = insert;
    this.layout = layout;
  }

  /// Returns null if the command does anything else with the rows of `layout`.
  static @Nullable BatchInsert of(Environment environment, Command command, List<Var> layout) {
    return command.change() instanceof Command.Insert insert
            && insert.upsert() == null
            && command.checks().isEmpty()
            && command.afterChange().isEmpty()
            && layout.containsAll(insert.values())
        ? new BatchInsert(environment, insert, layout)
        : null;
  }

  /// Returns false if the batch must be inserted row by row.
  ///
  /// @param copy the source of a `COPY`, which names the line of an error
  boolean insert(Batch batch, @Nullable CopySource copy) {
    if (!asked
        && environment.tuning.reaches(
            insert.target().table().space().columnar()
                ? Threshold.APPENDED_ROWS
                : Threshold.BULK_WRITES,
            batch.size)) {
      asked = true;
      target = VectorInsert.of(environment.statement(), insert.target().table(), insert.ordinals());
    }
    if (target == null) {
      return false;
    }
    ColumnVector[] columns = new ColumnVector[insert.values().size()];
    Arrays.setAll(columns, i -> batch.columns[layout.indexOf(insert.values().get(i))]);
    if (copy != null) {
      target.trustTypes();
    }
    try {
      return target.insert(columns, batch.size, 0);
    } catch (SqlException e) {
      throw copy == null ? e : copy.rejected(e, copy.lines[target.failedRow()]);
    }
  }
}
