package dev.varve.sql.session;

import dev.varve.kv.Store;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.memory.SqlMemory;
import dev.varve.sql.plan.CurrentRow;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A session's cursors, and the open results of `FETCH`.
///
/// @threads the holder of the session's monitor
final class Cursors {
  /// What a cursor is charged for the pages that its buffer does not account for.
  private static final int CURSOR_BYTES = 64 << 10;

  private final Object monitor;
  private final Store store;
  private final Tuning tuning;
  private final Interrupts interrupts;
  private final SqlMemory.Account memory;
  private final Map<String, Cursor> open = new HashMap<>();
  private final Set<Fetched> results = new HashSet<>();

  /// The serial number of the last cursor, and of the last one whose transaction has committed.
  private long declared;

  private long committed;

  Cursors(
      Object monitor, Store store, Tuning tuning, Interrupts interrupts, SqlMemory.Account memory) {
    this.monitor = monitor;
    this.store = store;
    this.tuning = tuning;
    this.interrupts = interrupts;
    this.memory = memory;
  }

  void declare(
      Statement.Declare declare,
      String sql,
      Prepared plan,
      StatementContext context,
      @Nullable Object[] values) {
    add(
        declare.name().text(),
        () -> new Cursor(declare, sql, ++declared, plan, context, values, this::newBuffer));
  }

  /// Adds a cursor whose statement runs at its first move.
  void defer(
      Activity.Cursor description, List<ResultColumn> columns, Supplier<SqlResult> statement) {
    add(
        description.name(),
        () -> new Cursor(description, ++declared, columns, statement, this::newBuffer));
  }

  private void add(String name, Supplier<Cursor> cursor) {
    if (open.containsKey(name)) {
      throw new SqlException(
          SqlState.DUPLICATE_CURSOR, "cursor " + Names.quote(name) + " already exists");
    }
    memory.charge(CURSOR_BYTES);
    try {
      open.put(name, cursor.get());
    } catch (RuntimeException | Error e) {
      memory.charge(-CURSOR_BYTES);
      throw e;
    }
  }

  private RowBuffer newBuffer(List<SqlType> types) {
    return new RowBuffer(
        new Workspace(tuning, store, interrupts::check)
            .meteredBy(interrupts.activity().tempFiles()),
        types);
  }

  List<Activity.Cursor> list() {
    return open.values().stream().map(cursor -> cursor.description).toList();
  }

  @Nullable Cursor find(String name) {
    return open.get(name);
  }

  Cursor require(String name) {
    Cursor cursor = open.get(name);
    if (cursor == null) {
      throw new SqlException(
          SqlState.INVALID_CURSOR_NAME, "cursor " + Names.quote(name) + " does not exist");
    }
    return cursor;
  }

  /// Executes `FETCH` or `MOVE`. The rows are copied, so they outlive the cursor.
  SqlResult fetch(Statement.Fetch fetch) {
    Cursor cursor = require(fetch.cursor().text());
    if (fetch.move()) {
      return FixedResult.count(cursor.move(fetch, _ -> interrupts.check()));
    }
    Fetched result = new Fetched(cursor.start());
    try {
      var _ =
          cursor.move(
              fetch,
              row -> {
                interrupts.check();
                result.rows.add(row);
              });
      return result;
    } catch (RuntimeException | Error e) {
      result.close();
      throw e;
    }
  }

  /// Appends the values that identify a cursor's current row to a statement's parameters.
  @Nullable Object[] locate(CurrentRow row, StatementContext context, @Nullable Object[] values) {
    byte[] key = require(row.cursor()).currentKey(row.table());
    Index primary = row.table().primaryKey();
    @Nullable Object[] all =
        Arrays.copyOf(values, values.length + (primary == null ? 1 : primary.columns().size()));
    if (primary == null) {
      all[values.length] = key;
    } else if (key != null) {
      int[] columns = primary.columns().stream().mapToInt(Integer::intValue).toArray();
      Object[] found = context.reads().get(row.table(), key, columns);
      if (found != null) {
        System.arraycopy(found, 0, all, values.length, found.length);
      }
    }
    return all;
  }

  /// Closes one cursor, or if the name is null all that are not running.
  void close(@Nullable Name name) {
    Cursor named = name == null ? null : require(name.text());
    if (named != null) {
      named.requireIdle();
    }
    closeIf(cursor -> named == null ? !cursor.isActive() : cursor == named);
  }

  /// Closes a cursor if it exists.
  void remove(String name) {
    Cursor cursor = open.remove(name);
    if (cursor != null) {
      memory.charge(-CURSOR_BYTES);
      cursor.close();
    }
  }

  private void closeIf(Predicate<Cursor> condition) {
    if (open.isEmpty()) {
      return;
    }
    for (Map.Entry<String, Cursor> entry : Map.copyOf(open).entrySet()) {
      if (condition.test(entry.getValue()) && !entry.getValue().isRunningStatement()) {
        remove(entry.getKey());
      }
    }
  }

  /// Closes the transaction's cursors, apart from those `WITH HOLD`, which read their last rows.
  void beforeCommit() {
    if (declared == committed) {
      return;
    }
    boolean outside = !interrupts.isWorking();
    if (outside) {
      interrupts.enter(new Cancellation(0));
    }
    try {
      // The routines that a query calls may open and close other cursors.
      long seen;
      do {
        seen = declared;
        closeIf(cursor -> !cursor.holds);
        for (Cursor cursor : List.copyOf(open.values())) {
          cursor.detach();
        }
      } while (seen != declared);
    } finally {
      if (outside) {
        interrupts.exit();
      }
    }
  }

  void commit() {
    committed = declared;
  }

  void rollback() {
    rollbackTo(committed);
    committed = declared;
  }

  long mark() {
    return declared;
  }

  /// Closes the cursors that were declared after a mark. The others keep their positions.
  void rollbackTo(long mark) {
    if (declared > mark) {
      closeIf(cursor -> cursor.serial > mark);
    }
  }

  /// Closes all cursors and results.
  void closeAll() {
    close(null);
    List.copyOf(results).forEach(Fetched::close);
  }

  private final class Fetched implements SqlResult {
    private final List<ResultColumn> columns;
    private final RowBuffer rows;
    private long next;

    Fetched(List<ResultColumn> columns) {
      this.columns = columns;
      memory.charge(CURSOR_BYTES);
      rows = newBuffer(columns.stream().map(ResultColumn::type).toList());
      results.add(this);
    }

    @Override
    public List<ResultColumn> columns() {
      return columns;
    }

    @Override
    public long updateCount() {
      return 0;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
      synchronized (monitor) {
        if (next == rows.size()) {
          close();
          return null;
        }
        if (!results.contains(this)) {
          throw new SqlException(SqlState.INVALID_CURSOR_STATE, "the result was closed");
        }
        try {
          return rows.get(next++);
        } catch (RuntimeException | OutOfMemoryError e) {
          throw Failures.translate(e);
        }
      }
    }

    @Override
    public void close() {
      synchronized (monitor) {
        if (results.remove(this)) {
          memory.charge(-CURSOR_BYTES);
          rows.close();
        }
      }
    }
  }

  /// Returns whether a cursor of the open transaction reads a table.
  boolean anyReads(Table table) {
    return open.values().stream().anyMatch(cursor -> cursor.reads(table));
  }
}
