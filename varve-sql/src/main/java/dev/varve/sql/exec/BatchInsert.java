package dev.varve.sql.exec;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.write.VectorInsert;
import dev.varve.sql.type.ColumnVector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Hands the batches of a plain `INSERT ... SELECT` to the column store as they are.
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
            && insert.target().table().space().columnar()
            && insert.upsert() == null
            && command.checks().isEmpty()
            && command.afterChange().isEmpty()
            && layout.containsAll(insert.values())
        ? new BatchInsert(environment, insert, layout)
        : null;
  }

  /// Returns false if the batch must be inserted row by row.
  boolean insert(Batch batch) {
    if (!asked && TableRows.isBulk(environment.tuning, batch.size)) {
      asked = true;
      target = VectorInsert.of(environment.statement(), insert.target().table(), insert.ordinals());
    }
    return target != null
        && target.insert(
            insert.values().stream()
                .map(value -> batch.columns[layout.indexOf(value)])
                .toArray(ColumnVector[]::new),
            batch.size,
            0);
  }
}
