package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Spool;
import dev.varve.sql.exec.batch.TemporaryIndex;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.function.ArrayAccess;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates a subquery, and keeps its result until a column that it reads from outside changes.
final class SubqueryEvaluator extends Evaluator {
  private final Workspace workspace;
  private final Subquery subquery;
  private final Operator plan;
  private final Correlation correlation;
  private final Evaluator[] operands;
  private final boolean repeatable;
  private final Batch key;
  private final @Nullable SubqueryMemo memo;

  /// The evaluator that runs the query for all places to which the optimizer has copied it.
  private SubqueryEvaluator runner = this;

  private boolean loaded;
  private @Nullable Object value;

  /// For `IN`, all rows.
  private @Nullable TemporaryIndex index;

  /// The rows to compare one by one: those with nulls, and for an inequality the least and
  /// greatest.
  private @Nullable Spool candidates;

  SubqueryEvaluator(
      Environment environment,
      Subquery subquery,
      Operator plan,
      Correlation correlation,
      Evaluator[] operands) {
    super(subquery.type());
    workspace = environment.workspace;
    this.subquery = subquery;
    this.plan = plan;
    this.correlation = correlation;
    this.operands = operands;
    repeatable =
        subquery.correlation().isEmpty()
            || !(subquery.isVolatile() || environment.orders(subquery.effect()));
    key = new Batch(plan.types);
    environment.onFinish(this::reset);
    memo =
        repeatable
                && SubqueryMemo.suits(subquery)
                && environment.tuning.allows(Shortcut.SUBQUERY_MEMO)
            ? new SubqueryMemo(environment, subquery)
            : null;
    if (memo != null) {
      environment.onFinish(memo::clear);
    }
  }

  private void reset() {
    plan.close();
    if (index != null) {
      index.close();
    }
    if (candidates != null) {
      candidates.close();
    }
    index = null;
    candidates = null;
    value = null;
    loaded = false;
  }

  /// Uses the rows of an earlier evaluator of an uncorrelated query, which must run only once.
  void shareWith(SubqueryEvaluator earlier) {
    Subquery other = earlier.subquery;
    if (other.kind() == subquery.kind()
        && other.op() == subquery.op()
        && other.columns().equals(subquery.columns())) {
      runner = earlier;
    }
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    return runner.value(batch, row, operands);
  }

  private @Nullable Object value(Batch batch, int row, Evaluator[] compared) {
    correlation.bind(batch, row);
    if (correlation.changed() || !loaded || !repeatable) {
      loaded = false;
      value = memo == null ? load() : memo.get(this::load);
      loaded = true;
    }
    if (candidates == null) {
      return value;
    }
    for (int i = 0; i < operands.length; i++) {
      key.columns[i].set(0, compared[i].value(batch, row));
    }
    key.size = 1;
    if (index != null && index.find(key).next() != null) {
      return true;
    }
    if (index != null && key.hasNull(0)) {
      return compare(index.read());
    }
    return compare(candidates.isEmpty() ? Source.EMPTY : candidates.read());
  }

  private @Nullable Object load() {
    reset();
    plan.open(subquery.kind() == Subquery.Kind.EXISTS ? 1 : Operator.ALL_ROWS);
    switch (subquery.kind()) {
      case EXISTS -> value = plan.next() != null;
      case ARRAY -> value = collect();
      case VALUE, ROW -> {
        Batch batch = plan.next();
        value =
            batch == null
                ? null
                : subquery.kind() == Subquery.Kind.VALUE
                    ? batch.columns[0].get(0)
                    : Arrays.stream(batch.columns).map(column -> column.get(0)).toArray();
        if (batch != null && (batch.size > 1 || plan.next() != null)) {
          throw new SqlException(
              SqlState.CARDINALITY_VIOLATION,
              "more than one row returned by a subquery used as an expression");
        }
      }
      case ANY -> {
        index =
            subquery.op() == Op.EQ
                ? new TemporaryIndex(workspace, plan.types, operands.length, plan)
                : null;
        candidates = candidates(index == null ? plan : index.read());
      }
    }
    plan.close();
    return value;
  }

  private ArrayValue collect() {
    List<@Nullable Object> values = new ArrayList<>();
    long bytes = 0;
    for (Batch batch = plan.next(); batch != null; batch = plan.next()) {
      ArrayValue.checkCount((long) values.size() + batch.size);
      for (int row = 0; row < batch.size; row++) {
        values.add(batch.columns[0].get(row));
        bytes += Long.BYTES + Values.memoryBytes(values.getLast());
      }
      hold(bytes);
    }
    return subquery.columns().getFirst().type().isArray()
        ? ArrayAccess.stack(type, values)
        : ArrayValue.of(type.element(), values);
  }

  private Spool candidates(Source rows) {
    Spool found = new Spool(workspace, plan.types);
    Batch least = new Batch(plan.types);
    Batch greatest = new Batch(plan.types);
    rows.forEach(
        batch -> {
          for (int row = 0; row < batch.size; row++) {
            if (batch.hasNull(row) && (operands.length > 1 || found.isEmpty())) {
              found.add(batch, row);
            } else if (index == null && !batch.hasNull(row)) {
              keepExtreme(least, batch, row, -1);
              keepExtreme(greatest, batch, row, 1);
            }
          }
        });
    return found.addAll(least.read()).addAll(greatest.read());
  }

  private static void keepExtreme(Batch best, Batch batch, int row, int sign) {
    if (best.size == 0 || sign * Vectors.compare(batch.columns[0], row, best.columns[0], 0) > 0) {
      best.clear().appendRow(batch, row);
    }
  }

  private @Nullable Object compare(Source rows) {
    boolean unknown = false;
    for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
      workspace.checkCancelled();
      for (int row = 0; row < batch.size; row++) {
        if (mayHold(batch, row)) {
          if (index != null) {
            return null;
          }
          if (!batch.hasNull(row) && !key.hasNull(0)) {
            return true;
          }
          unknown = true;
        }
      }
    }
    return unknown ? null : false;
  }

  private boolean mayHold(Batch batch, int row) {
    for (int c = 0; c < operands.length; c++) {
      if (!key.columns[c].nulls[0]
          && !batch.columns[c].nulls[row]
          && !subquery.op().holds(Vectors.compare(key.columns[c], 0, batch.columns[c], row))) {
        return false;
      }
    }
    return true;
  }
}
