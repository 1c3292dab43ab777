package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Spool;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of a `WITH` query. Each is computed once, when the first reader asks for it.
final class StoredTable {
  private final Workspace workspace;
  private final Operator plan;
  private final Correlation correlation;
  private @Nullable Spool rows;
  private boolean ended;

  /// An operator above may go on after an error, but the plan cannot.
  private @Nullable SqlException failure;

  StoredTable(Workspace workspace, Operator plan, Correlation correlation) {
    this.workspace = workspace;
    this.plan = plan;
    this.correlation = correlation;
  }

  /// Returns an operator for some columns. Threads can share it once all rows are computed.
  Operator reader(Environment environment, List<SqlType> types, int[] columns) {
    return new Sources.Replay(environment, types, expectedRows -> read(expectedRows, columns)) {
      @Override
      @Nullable Division divide() {
        return ended && rows != null ? Division.of(this.types, rows.pieces(columns)) : null;
      }
    };
  }

  private Source read(long expectedRows, int[] columns) {
    if (correlation.changed() || rows == null) {
      reset();
      plan.open(expectedRows);
      rows = new Spool(workspace, plan.types);
    }
    return rows.readExtending(this::compute, columns);
  }

  private @Nullable Batch compute() {
    if (failure != null) {
      throw failure;
    }
    try {
      Batch batch = ended ? null : plan.next();
      if (batch == null && !ended) {
        ended = true;
        plan.close();
      }
      return batch;
    } catch (SqlException e) {
      failure = e;
      throw e;
    }
  }

  void reset() {
    plan.close();
    if (rows != null) {
      rows.close();
    }
    rows = null;
    ended = false;
    failure = null;
  }
}
