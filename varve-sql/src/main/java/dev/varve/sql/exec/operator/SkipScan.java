package dev.varve.sql.exec.operator;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.IndexGroups;
import dev.varve.sql.storage.IndexRange;
import dev.varve.sql.storage.RowCursor;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs [Access.Firsts].
final class SkipScan extends Operator {
  private final Environment environment;
  private final Table table;
  private final Access.Firsts access;
  private final Access.Range range;
  private final int[] columns;
  private final Evaluator[] operands;
  private final Evaluator groupCondition;
  private final Evaluator condition;

  /// The position in the layout of the column that orders a group, or -1.
  private final int order;

  private final Batch group;
  private final Batch candidate;
  private final Batch out;
  private @Nullable Object[] values = {};
  private @Nullable IndexGroups groups;

  /// `layout` must have the index's columns up to the one that orders a group, and those that the
  /// conditions read.
  SkipScan(Environment environment, OperatorBuilder builder, Rel.Scan scan, List<Var> layout) {
    super(layout.stream().map(Var::type).toList());
    this.environment = environment;
    table = scan.table();
    access = (Access.Firsts) scan.access();
    range = access.range();
    columns = layout.stream().mapToInt(Var::ordinal).toArray();
    List<Var> key = range.index().columns().stream().map(scan.columns()::get).toList();
    List<Var> grouped = key.subList(0, access.width());
    operands = builder.constants(range.operands());
    groupCondition = builder.compiler(grouped).compile(access.groupCondition());
    condition = builder.compiler(layout).compile(access.condition());
    order = access.ordered() ? layout.indexOf(key.get(access.width())) : -1;
    group = new Batch(grouped.stream().map(Var::type).toList());
    candidate = new Batch(types);
    out = new Batch(types);
  }

  @Override
  public void open(long expectedRows) {
    values = Evaluator.values(operands);
    groups =
        Arrays.asList(values).contains(null)
            ? null
            : new IndexGroups(
                environment.statement(),
                table,
                range.index(),
                Arrays.copyOf(values, range.prefix().size()),
                access.width());
  }

  @Override
  public @Nullable Batch next() {
    out.clear();
    while (groups != null && out.size < 64 && out.bytes(0, out.size) < Batch.TARGET_BYTES) {
      environment.workspace.checkCancelled();
      @Nullable Object[] key = groups.next();
      if (key == null) {
        groups = null;
      } else if (Boolean.TRUE.equals(groupCondition.value(group.clear().appendValues(key), 0))) {
        addGroup(key);
      }
    }
    return environment.produced(out);
  }

  private void addGroup(@Nullable Object[] key) {
    Access.Bound low = range.low();
    Access.Bound high = range.high();
    addFirst(
        new IndexRange(
            key,
            low == null ? null : values[range.prefix().size()],
            low != null && low.inclusive(),
            high == null ? null : values[values.length - 1],
            high != null && high.inclusive()),
        order >= 0);
    if (order >= 0
        && low == null
        && high == null
        && !table.columns().get(columns[order]).notNull()) {
      addFirst(IndexRange.equalTo(Arrays.copyOf(key, key.length + 1)), false);
    }
  }

  private void addFirst(IndexRange rows, boolean needsValue) {
    try (RowCursor cursor =
        environment.statement().scan(table, range.index(), rows, range.reverse(), columns)) {
      while (cursor.next()) {
        candidate.clear().appendValues(cursor.row());
        if (!(needsValue && candidate.columns[order].nulls[0])
            && Boolean.TRUE.equals(condition.value(candidate, 0))) {
          out.appendRow(candidate, 0);
          return;
        }
      }
    }
  }

  @Override
  public void close() {
    groups = null;
  }
}
