package dev.varve.sql.exec.operator;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.IndexGroups;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.row.IndexRange;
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
    operands = builder.operands(range);
    groupCondition = builder.compiler(grouped).compile(access.groupCondition());
    condition = builder.compiler(layout).compile(access.condition());
    order = access.ordered() ? layout.indexOf(key.get(access.width())) : -1;
    group = new Batch(grouped.stream().map(Var::type).toList());
    candidate = new Batch(types);
    out = new Batch(types);
  }

  @Override
  public void open(long expectedRows) {
    environment.statement().reads().countScan(table, range.index());
    values = Evaluator.values(operands);
    groups =
        Arrays.asList(values).contains(null)
            ? null
            : new IndexGroups(
                environment.statement(),
                table,
                range.index(),
                IndexRange.equalTo(Arrays.copyOf(values, range.prefix().size())),
                access.width(),
                false);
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
        key,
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
      addFirst(key, IndexRange.equalTo(Arrays.copyOf(key, key.length + 1)), false);
    }
  }

  /// Of rows that tie, the earliest is added, as without the index. A backward scan meets it last,
  /// so it is looked up from the other side.
  private void addFirst(@Nullable Object[] key, IndexRange rows, boolean needsValue) {
    boolean reverse = needsValue && range.reverse();
    @Nullable Object[] tied = null;
    try (RowCursor cursor =
        environment.statement().reads().scan(table, range.index(), rows, reverse, columns)) {
      while (tied == null && cursor.next()) {
        @Nullable Object[] row = cursor.row();
        candidate.clear().appendValues(row);
        if (!(needsValue && candidate.columns[order].nulls[0])
            && Boolean.TRUE.equals(condition.value(candidate, 0))) {
          Object value = reverse && columns.length > key.length + 1 ? row[order] : null;
          if (value == null || !cursor.next() || !value.equals(cursor.row()[order])) {
            out.appendRow(candidate, 0);
            return;
          }
          tied = Arrays.copyOf(key, key.length + 1);
          tied[key.length] = value;
        }
      }
    }
    if (tied != null) {
      addFirst(key, IndexRange.equalTo(tied), false);
    }
  }

  @Override
  public void close() {
    groups = null;
  }
}
