package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.RowCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads, tests and sorts the rows of an [Access.Ranked] by their true values.
final class RankedRows {
  /// A row with the value that orders it. Its columns are null if they must be read again.
  record Row(byte[] key, @Nullable Double value, @Nullable Object @Nullable [] columns) {
    Row withoutColumns() {
      return new Row(key, value, null);
    }
  }

  /// The order of the scan. Rows that it finds equal are ties.
  final Comparator<Row> byValue;

  /// Breaks ties by key.
  final Comparator<Row> total;

  private final Environment environment;
  private final Table table;
  private final int[] columns;
  private final Batch current;
  private final Evaluator value;

  /// Null if the value is the distance.
  private final @Nullable Evaluator distance;

  private final Evaluator bound;
  private final Evaluator condition;
  private final Evaluator implied;
  private final Operator sorted;
  private byte[] key = {};
  private @Nullable Object[] values = {};

  /// @param layout the columns that lead each row
  RankedRows(Environment environment, OperatorBuilder builder, Rel.Scan scan, List<Var> layout) {
    this.environment = environment;
    Access.Ranked access = (Access.Ranked) scan.access();
    Access.Ranking ranking = access.ranking();
    table = scan.table();
    Set<Var> tested =
        Scalars.columns(
            List.of(ranking.value(), ranking.bound(), ranking.implied(), access.condition()));
    List<Var> read = new ArrayList<>(layout);
    scan.columns().stream()
        .filter(c -> tested.contains(c) && !layout.contains(c))
        .forEach(read::add);
    columns = read.stream().mapToInt(Var::ordinal).toArray();
    current = new Batch(read.stream().map(Var::type).toList());
    value = builder.compiler(read).compile(ranking.value());
    distance =
        ranking.distance().equals(ranking.value())
            ? null
            : builder.compiler(read).compile(ranking.distance());
    bound = builder.compiler(read).compile(ranking.bound());
    condition = builder.compiler(read).compile(access.condition());
    implied = builder.compiler(read).compile(ranking.implied());
    SortKey order = ranking.order();
    Comparator<Double> numbers =
        order.descending() ? Comparator.reverseOrder() : Comparator.naturalOrder();
    byValue =
        Comparator.comparing(
            Row::value,
            order.nullsFirst() ? Comparator.nullsFirst(numbers) : Comparator.nullsLast(numbers));
    total = byValue.thenComparing(Row::key, Arrays::compareUnsigned);
    sorted = sort(builder, scan, access);
  }

  /// Sorts only values and keys, so that wide rows do not make the sort spill.
  private static Operator sort(OperatorBuilder builder, Rel.Scan scan, Access.Ranked access) {
    SortKey order = access.ranking().order();
    Var value = new Var("value", access.ranking().value().type());
    Var key = scan.columns().getLast();
    Rel rows = Rels.filter(scan.through(access.fallback()), access.fallbackConditions());
    return builder.select(
        new Rel.Sort(
            new Rel.Compute(rows, List.of(value), List.of(access.ranking().value())),
            List.of(
                new SortKey(value, order.descending(), order.nullsFirst()),
                SortKey.ascending(key))),
        List.of(value, key));
  }

  /// Makes a row the current one, and returns whether it exists.
  boolean read(byte[] rowKey) {
    try (RowCursor cursor =
        environment.statement().reads().fetch(table, List.of(rowKey), columns)) {
      if (!cursor.next()) {
        return false;
      }
      key = rowKey;
      values = cursor.row().clone();
      current.clear().appendValues(values);
      return true;
    }
  }

  private boolean holds(Evaluator test) {
    return test.value(current, 0) instanceof Boolean holds && holds;
  }

  boolean isWithinBound() {
    return holds(bound);
  }

  boolean passes() {
    return holds(condition);
  }

  /// Returns the current row. Its value is computed only if it is wanted.
  Row row(boolean withValue) {
    return new Row(key, withValue ? number(value.value(current, 0)) : null, values);
  }

  /// Returns the distance of the current row, or NaN if it has none.
  double distance(Row row) {
    return requireNonNullElse(
        distance == null ? row.value() : number(distance.value(current, 0)), Double.NaN);
  }

  /// Adding zero makes the two zeros equal.
  private static @Nullable Double number(@Nullable Object value) {
    return value instanceof Number number ? number.doubleValue() + 0.0 : null;
  }

  /// Returns the columns of a row, which start with those of the layout.
  @Nullable Object[] columns(Row row) {
    if (row.columns() != null) {
      return row.columns();
    }
    var _ = read(row.key());
    return values;
  }

  /// Returns all wanted rows in order, and then nulls.
  ///
  /// @param keys those of all wanted rows and maybe others, or null if they are not known
  Supplier<@Nullable Row> all(@Nullable List<byte[]> keys) {
    if (keys == null) {
      sorted.open(Operator.ALL_ROWS);
      return new Sorted();
    }
    keys.sort(Arrays::compareUnsigned);
    Queue<Row> rows = new PriorityQueue<>(total);
    for (byte[] each : keys) {
      if (read(each) && passes() && isWithinBound() && holds(implied)) {
        rows.add(row(true).withoutColumns());
      }
    }
    return rows::poll;
  }

  private final class Sorted implements Supplier<@Nullable Row> {
    private @Nullable Batch batch;
    private int next;

    @Override
    public @Nullable Row get() {
      if (batch == null || next == batch.size) {
        batch = sorted.next();
        next = 0;
      }
      if (batch == null) {
        return null;
      }
      int row = next++;
      return new Row(
          (byte[]) batch.columns[1].object(row), number(batch.columns[0].get(row)), null);
    }
  }

  void close() {
    sorted.close();
    current.clear();
    values = new Object[0];
  }
}
