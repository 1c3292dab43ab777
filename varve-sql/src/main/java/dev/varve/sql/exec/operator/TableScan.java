package dev.varve.sql.exec.operator;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.IndexRange;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.ZoneBound;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads some columns of a table through an [Access].
final class TableScan extends Operator {
  /// An index range is abandoned when it holds more than one in this many rows of a large table.
  private static final int INDEX_SHARE = 16;

  private static final int LARGE_TABLE_ROWS = 4096;

  /// Up to this many rows are decoded one by one, which needs no setup.
  private static final int FEW_ROWS = 16;

  private final Environment environment;
  private final Table table;
  private final Access access;
  private final int[] columns;
  private final Evaluator[] operands;
  private final Batch out;
  private final @Nullable Object[] values;
  private Iterator<IndexRange> ranges = Collections.emptyIterator();
  private @Nullable RowCursor cursor;
  private boolean pending;
  private boolean abandonedIndex;
  private int wanted;
  private List<ZoneBound> zones = List.of();

  TableScan(Environment environment, Rel.Scan scan, List<Var> layout, Evaluator[] operands) {
    super(layout.stream().map(Var::type).toList());
    this.environment = environment;
    this.operands = operands;
    table = scan.table();
    access = scan.access();
    columns = layout.stream().mapToInt(Var::ordinal).toArray();
    out = new Batch(types);
    values = new Object[columns.length];
  }

  boolean abandonedIndex() {
    return abandonedIndex;
  }

  @Override
  public void open(long expectedRows) {
    StatementContext statement = environment.statement();
    @Nullable Object[] arguments = Evaluator.values(operands);
    wanted = firstBatch(expectedRows);
    out.clear();
    switch (access) {
      case Access.Lookup _ -> {
        @Nullable Object[] row =
            Arrays.asList(arguments).contains(null)
                ? null
                : statement.get(table, arguments, columns);
        if (row != null) {
          out.appendValues(row);
        }
      }
      case Access.Full _ -> cursor = statement.scan(table, columns);
      case Access.Combined _ -> throw new IllegalStateException("needs a combined scan");
      case Access.Search search when statement.derivedKind(search.index().kind()) != null ->
          cursor =
              statement.fetch(
                  table,
                  () -> statement.derived(table, search.index()).matching(arguments),
                  columns);
      case Access.Search search ->
          cursor = statement.search(table, search.index(), search.function(), arguments, columns);
      case Access.Range range -> {
        zones = range.zones().isEmpty() ? List.of() : zones(range, arguments);
        openRanges(range, ranges(range, arguments), expectedRows);
      }
    }
    pending = out.size > 0;
  }

  /// The first rows are read before the size is estimated, because most ranges end among them.
  private void openRanges(Access.Range range, List<IndexRange> all, long expectedRows) {
    StatementContext statement = environment.statement();
    ranges = all.iterator();
    nextRange();
    fill();
    if (cursor == null || !range.optional() || expectedRows < LARGE_TABLE_ROWS) {
      return;
    }
    long rows = statement.rowCount(table);
    if (rows >= LARGE_TABLE_ROWS
        && all.stream()
                    .limit(8)
                    .mapToLong(r -> statement.estimate(table, range.index(), r))
                    .average()
                    .orElse(0)
                * all.size()
                * INDEX_SHARE
            > rows) {
      close();
      out.clear();
      cursor = statement.scan(table, columns);
      abandonedIndex = true;
    }
  }

  private static List<ZoneBound> zones(Access.Range range, @Nullable Object[] arguments) {
    List<ZoneBound> bounds = new ArrayList<>();
    int at = range.prefix().stream().mapToInt(List::size).sum();
    for (Access.Zone zone : range.zones()) {
      Object value = arguments[at++];
      if (value != null) {
        bounds.add(new ZoneBound(zone.column().ordinal(), zone.upper(), value));
      }
    }
    return bounds;
  }

  /// Returns the ranges in scan order. A null bound matches nothing.
  private static List<IndexRange> ranges(Access.Range range, @Nullable Object[] arguments) {
    int end = arguments.length;
    Object high = range.high() == null ? null : arguments[--end];
    Object low = range.low() == null ? null : arguments[--end];
    if ((range.high() != null && high == null && !range.high().value().is(Op.PREFIX_END))
        || (range.low() != null && low == null)) {
      return List.of();
    }
    List<IndexRange> ranges = new ArrayList<>();
    for (@Nullable Object[] prefix : prefixes(range, arguments)) {
      ranges.add(
          new IndexRange(
              prefix,
              low,
              range.low() != null && range.low().inclusive(),
              high,
              range.high() != null && range.high().inclusive()));
    }
    return range.reverse() ? ranges.reversed() : ranges;
  }

  private static List<@Nullable Object[]> prefixes(
      Access.Range range, @Nullable Object[] arguments) {
    List<@Nullable Object[]> prefixes = new ArrayList<>();
    prefixes.add(new Object[range.prefix().size()]);
    for (int column = 0, at = 0; column < range.prefix().size(); column++) {
      int end = at + range.prefix().get(column).size();
      if (end == at) {
        continue;
      }
      if (end == at + 1 && prefixes.size() == 1 && arguments[at] != null) {
        prefixes.getFirst()[column] = arguments[at++];
        continue;
      }
      TreeSet<Object> choices = new TreeSet<>(Values::compare);
      for (Scalar operand : range.prefix().get(column)) {
        Object choice = arguments[at++];
        if (operand.is(Op.ELEMENTS) && choice instanceof ArrayValue array) {
          array.elements().stream().filter(Objects::nonNull).forEach(choices::add);
        } else if (choice != null) {
          choices.add(choice);
        }
      }
      List<@Nullable Object[]> longer = new ArrayList<>();
      for (@Nullable Object[] prefix : prefixes) {
        for (Object choice :
            range.index().descending().get(column) ? choices.descendingSet() : choices) {
          prefix[column] = choice;
          longer.add(prefix.clone());
        }
      }
      prefixes = longer;
    }
    return prefixes;
  }

  private void nextRange() {
    if (cursor != null) {
      cursor.close();
    }
    cursor =
        ranges.hasNext() && access instanceof Access.Range range
            ? environment
                .statement()
                .scan(table, range.index(), ranges.next(), range.reverse(), columns)
            : null;
    if (cursor != null) {
      cursor.narrow(zones);
    }
  }

  private void fill() {
    out.clear();
    long bytes = 0;
    while (cursor != null
        && wanted <= FEW_ROWS
        && out.size < wanted
        && bytes < Batch.TARGET_BYTES) {
      if (cursor.next()) {
        cursor.read(values, 0);
        bytes += out.appendValues(values).bytes(out.size - 1, out.size);
      } else {
        nextRange();
      }
    }
    while (cursor != null && out.size == 0) {
      out.reserve(wanted);
      out.size = cursor.nextBatch(out.columns, wanted);
      if (out.size == 0) {
        nextRange();
      }
    }
    wanted = out.size < wanted ? wanted : nextBatch(wanted);
  }

  @Override
  public @Nullable Batch next() {
    if (!pending) {
      fill();
    }
    pending = false;
    if (out.size > 0) {
      // A large row ends its batch. It is held as stored and as decoded.
      environment.functions().chargeScratch(2 * out.valueBytes(out.size - 1));
    }
    return environment.produced(out);
  }

  @Override
  public void close() {
    ranges = Collections.emptyIterator();
    nextRange();
  }
}
