package dev.varve.sql.exec;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.time.Buckets;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.bind.RollUpPlan;
import dev.varve.sql.plan.optimize.Optimizer;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.series.RollUps;
import dev.varve.sql.storage.write.TableWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Rewrites the state of a roll-up within one statement, which does not read its own writes.
public final class RollUpWriter implements RollUps.Writer {
  private final StatementContext context;
  private final FunctionRegistry functions;
  private final Table state;
  private final RollUpPlan plan;
  private final Rel.Scan stored;

  /// Binds the query of the roll-up to which a state table belongs.
  public RollUpWriter(StatementContext context, FunctionRegistry functions, Table state) {
    this.context = context;
    this.functions = functions;
    this.state = state;
    Entry view = context.schema().entry(requireNonNull(RollUp.of(state)).view());
    plan = RollUpPlan.of(context.schema(), functions, view);
    stored = RollUpPlan.scan(state);
  }

  @Override
  public Buckets buckets() {
    List<@Nullable Object[]> rows = new ArrayList<>();
    run(new Rel.Rows(List.of(), List.of(List.of())), plan.grid(), row -> rows.add(row.clone()));
    return Buckets.of(rows.getFirst(), state.columns().getFirst().type());
  }

  @Override
  public void refresh(long first, long last, boolean empty) {
    List<Scalar> range = RollUpPlan.between(stored, first, last);
    Rel.Branch retired =
        plan.stored(stored, Rels.concat(range, List.of(RollUpPlan.retired(stored))));
    delete(range);
    insert(List.of(retired), empty, true);
    if (!empty) {
      insert(List.of(retired, plan.parts(first, last, null)), true, false);
    }
  }

  @Override
  public void retire(long first, long last, NavigableSet<byte[]> deleted) {
    List<Scalar> earlier =
        Rels.concat(
            RollUpPlan.between(stored, first, last),
            List.of(Scalars.not(RollUpPlan.total(stored))));
    delete(earlier);
    insert(List.of(plan.stored(stored, earlier), plan.parts(first, last, deleted)), false, true);
  }

  private void delete(List<Scalar> conditions) {
    run(
        new Rel.Filter(stored, conditions),
        List.of(stored.columns().getLast()),
        row -> TableWriter.of(context, state).delete((byte[]) requireNonNull(row[0])));
  }

  private void insert(List<Rel.Branch> parts, boolean total, boolean retired) {
    List<Scalar> flags =
        List.of(total ? Scalars.TRUE : Scalars.FALSE, retired ? Scalars.TRUE : Scalars.FALSE);
    run(
        plan.merged(parts),
        Rels.concat(plan.columns(), flags),
        row -> TableWriter.of(context, state).insert(row.clone()));
  }

  private void run(Rel rows, List<Scalar> values, Consumer<@Nullable Object[]> consumer) {
    List<ResultColumn> columns =
        values.stream().map(value -> new ResultColumn("", value.type(), "", true)).toList();
    Command query =
        new Optimizer(context, functions).optimize(new Command(rows, null, values, columns));
    try (Result result =
        new Frame(query, context.schema().catalog(), context.tuning(), null, () -> {})
            .run(context, new Object[0])) {
      for (@Nullable Object[] row = result.next(); row != null; row = result.next()) {
        consumer.accept(row);
      }
    }
  }
}
