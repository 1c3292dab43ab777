package dev.varve.sql.session;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.exec.Result;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The rows of a statement, and a position among them. `DECLARE`, a routine's `OPEN` and the wire
/// protocol's Bind message each create one.
///
/// A query runs on the snapshot of its `DECLARE`, as far as rows are asked for. `SCROLL` and `WITH
/// HOLD` cursors keep every row. Another keeps none until it first moves backward, and then runs
/// the query again.
///
/// Any other statement runs to its end at the first move, and its rows are kept.
///
/// Each row of a query ends in the keys of the table rows that it comes from, for `WHERE CURRENT
/// OF`.
final class Cursor implements AutoCloseable {
  /// The query with its snapshot, until it has ended.
  private record Running(Prepared plan, StatementContext context, @Nullable Object[] values) {}

  final long serial;
  final boolean holds;
  final Activity.Cursor description;
  private List<ResultColumn> columns;
  private final String name;
  private final List<Table> keyed;
  private final boolean scrolls;
  private final Function<List<SqlType>, RowBuffer> buffers;
  private @Nullable Running running;
  private @Nullable Supplier<SqlResult> pending;
  private @Nullable Result source;
  private @Nullable RowBuffer kept;

  /// The number of rows that `source` has returned, and the last of them.
  private long produced;

  private @Nullable Object @Nullable [] latest;
  private boolean exhausted;
  private boolean failed;

  /// Whether the query is producing rows, and so may be calling a routine.
  private boolean active;

  /// The current row, counted from 1. It is 0 before the first row, and one too many after the
  /// last.
  private long position;

  /// Takes over the context. A query that locks rows runs at once.
  Cursor(
      Statement.Declare declare,
      String sql,
      long serial,
      Prepared plan,
      StatementContext context,
      @Nullable Object[] values,
      Function<List<SqlType>, RowBuffer> buffers) {
    this.serial = serial;
    this.buffers = buffers;
    name = declare.name().text();
    holds = declare.hold();
    columns = plan.program().columns();
    keyed = plan.program().keyedTables();
    boolean scroll = Boolean.TRUE.equals(declare.scroll());
    if (plan.program().writes() && (scroll || holds)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "a SCROLL or WITH HOLD cursor cannot lock rows");
    }
    scrolls = declare.scroll() == null ? !plan.program().writes() : scroll;
    description =
        new Activity.Cursor(name, sql, context.statementStart(), holds, declare.binary(), scrolls);
    running = new Running(plan, context, values.clone());
    plan.program().awaitTables(context);
    if (plan.program().writes()) {
      source = plan.execute(context, running.values());
    } else {
      plan.declareShards(context, running.values());
    }
    try {
      context.keepOpen();
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    kept = scroll || holds ? newBuffer() : null;
  }

  /// Creates a cursor whose statement runs at the first move.
  Cursor(
      Activity.Cursor description,
      long serial,
      List<ResultColumn> columns,
      Supplier<SqlResult> statement,
      Function<List<SqlType>, RowBuffer> buffers) {
    this.description = description;
    this.serial = serial;
    this.columns = columns;
    this.buffers = buffers;
    name = description.name();
    holds = false;
    scrolls = false;
    keyed = List.of();
    pending = statement;
  }

  List<ResultColumn> columns() {
    return columns;
  }

  /// Runs a statement that has not run yet, and returns the columns of the rows that moves return.
  List<ResultColumn> start() {
    requireUsable();
    Supplier<SqlResult> statement = pending;
    if (statement == null) {
      return columns;
    }
    pending = null;
    failed = true;
    active = true;
    try (SqlResult result = statement.get()) {
      result.skipExport();
      columns = result.columns();
      kept = newBuffer();
      for (Object[] row = result.next(); row != null; row = result.next()) {
        kept.add(row);
        produced++;
      }
    } finally {
      active = false;
    }
    exhausted = true;
    failed = false;
    return columns;
  }

  private RowBuffer newBuffer() {
    return buffers.apply(
        Rels.concat(
            columns.stream().map(ResultColumn::type).toList(),
            Collections.nCopies(keyed.size(), SqlType.BYTES)));
  }

  /// Moves, passes the rows that `FETCH` returns to `rows`, and returns their number.
  long move(Statement.Fetch fetch, Consumer<@Nullable Object[]> rows) {
    var _ = start();
    long count = fetch.count();
    if (count == 0 && fetch.direction() != Statement.Direction.ABSOLUTE) {
      if (isOnRow() && !fetch.move()) {
        requireScroll();
        rows.accept(requireNonNull(row(position)));
      }
      return isOnRow() ? 1 : 0;
    }
    return switch (fetch.direction()) {
      case FORWARD -> step(count, rows);
      case RELATIVE -> jump(position + count, rows);
      case ABSOLUTE -> {
        if (count < 0) {
          requireScroll();
          var _ = row(Long.MAX_VALUE);
        }
        yield jump(count < 0 ? produced + 1 + count : count, rows);
      }
    };
  }

  /// Moves to the next row and returns it without its keys, or returns null after the last row.
  @Nullable Object @Nullable [] next() {
    var _ = start();
    Object[] row = row(position + 1);
    position = row != null ? position + 1 : produced + 1;
    return row == null ? null : Arrays.copyOf(row, columns.size());
  }

  private long step(long count, Consumer<@Nullable Object[]> rows) {
    long done = 0;
    while (done < Math.abs(count) && jump(position + Long.signum(count), rows) == 1) {
      done++;
    }
    return done;
  }

  private long jump(long target, Consumer<@Nullable Object[]> rows) {
    if (target <= position && (target != 0 || position != 0)) {
      requireScroll();
    }
    Object[] row = target < 1 ? null : row(target);
    position = row != null ? target : target < 1 ? 0 : produced + 1;
    if (row == null) {
      return 0;
    }
    rows.accept(row);
    return 1;
  }

  private boolean isOnRow() {
    return position > 0 && !(exhausted && position > produced);
  }

  /// Returns a row, or null if the query has fewer.
  private @Nullable Object @Nullable [] row(long number) {
    if (number < produced && kept == null) {
      closeSource();
      produced = 0;
      exhausted = false;
      kept = newBuffer();
    }
    failed = true;
    active = true;
    try {
      while (produced < number && !exhausted) {
        produce(requireNonNull(running));
      }
    } finally {
      active = false;
    }
    failed = false;
    return number > produced ? null : kept != null ? kept.get(number - 1) : latest;
  }

  private void produce(Running query) {
    query.context().checkCancelled();
    if (source == null) {
      source = query.context().metered(() -> query.plan().execute(query.context(), query.values()));
    }
    Object[] row = source.next();
    exhausted = row == null;
    if (row != null) {
      produced++;
      latest = row;
      if (kept != null) {
        kept.add(row);
      }
    } else if (!scrolls) {
      end();
    }
  }

  /// Returns the key of the table's row that the current row comes from, or null if an outer join
  /// supplied none.
  byte @Nullable [] currentKey(Table table) {
    requireUsable();
    if (!isOnRow()) {
      throw invalid("is not positioned on a row");
    }
    List<Integer> ids = keyed.stream().map(Table::id).toList();
    int index = ids.indexOf(table.id());
    if (running == null || index < 0 || index != ids.lastIndexOf(table.id())) {
      throw invalid("is not a plain or locking scan of " + Names.quote(table.name()));
    }
    return (byte[]) requireNonNull(row(position))[columns.size() + index];
  }

  /// Reads the remaining rows, and releases the snapshot.
  void detach() {
    if (running != null && !failed) {
      var _ = row(Long.MAX_VALUE);
    }
    end();
  }

  boolean isActive() {
    return active;
  }

  /// Returns whether the cursor is running a statement other than a query, which may end the
  /// transaction.
  boolean isRunningStatement() {
    return active && running == null;
  }

  /// Throws if the caller is a routine that the cursor's own query has called.
  void requireIdle() {
    if (active) {
      throw invalid("is running, so its own query cannot use or close it");
    }
  }

  private void requireUsable() {
    requireIdle();
    if (failed) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "cursor " + Names.quote(name) + " cannot continue after an error");
    }
  }

  private void requireScroll() {
    if (!scrolls) {
      throw new SqlException(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "cursor " + Names.quote(name) + " can only move forward")
          .withHint("Declare it with SCROLL.");
    }
  }

  private SqlException invalid(String reason) {
    return new SqlException(
        SqlState.INVALID_CURSOR_STATE, "cursor " + Names.quote(name) + " " + reason);
  }

  private void closeSource() {
    if (source != null) {
      source.close();
      source = null;
    }
  }

  private void end() {
    if (running != null) {
      try (StatementContext _ = running.context()) {
        running = null;
        closeSource();
      }
    }
  }

  @Override
  public void close() {
    try (RowBuffer _ = kept) {
      end();
    }
  }

  boolean reads(Table table) {
    return running != null
        && running.plan().program().uses().stream().anyMatch(use -> use.relation() == table.id());
  }
}
