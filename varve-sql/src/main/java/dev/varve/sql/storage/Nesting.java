package dev.varve.sql.storage;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.InstalledExtension;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The statements of one transaction that are waiting for a routine, outermost first.
///
/// A routine gets a context of its own, and runs each of its statements in a further one. Those of
/// a volatile routine have new snapshots, and see what the calling statement has written so far.
/// The others share the caller's snapshot.
public final class Nesting {
  private final SqlTransaction transaction;
  private List<StatementContext> callers = Lazy.list();

  /// The ids of the tables whose rows a schema change is reading.
  private List<Integer> scanned = Lazy.list();

  /// The id of the innermost running routine, or 0.
  public int routine;

  Nesting(SqlTransaction transaction) {
    this.transaction = transaction;
  }

  /// Returns whether a routine is running.
  public boolean isActive() {
    return !callers.isEmpty();
  }

  /// Returns whether the running statement belongs to a function of an extension.
  public boolean isIn(Schema schema, String extension, String function) {
    Entry entry = routine == 0 ? null : schema.catalog().find(routine);
    Entry owner =
        entry != null && entry.name().equals(function)
            ? InstalledExtension.owning(schema, routine)
            : null;
    return owner != null && owner.name().equals(extension);
  }

  /// Returns the statement that the client sent, if it is waiting for a routine.
  @Nullable StatementContext outermost() {
    return callers.isEmpty() ? null : callers.getFirst();
  }

  /// Returns the context of a routine, which must be passed to [#leave].
  public StatementContext enter(StatementContext caller) {
    caller.releaseCredit();
    callers = Lazy.add(callers, caller);
    caller.suspendedAt = transaction.lastStatement();
    return caller.borrow();
  }

  /// Ends the routine that was entered last.
  public void leave(StatementContext routine) {
    StatementContext caller = callers.removeLast();
    routine.close();
    if (transaction.lastStatement() > caller.suspendedAt && !transaction.isEnded()) {
      caller.resume();
    }
  }

  /// Runs a statement of a routine atomically. Its context is then closed, unless it is kept open.
  ///
  /// @param fresh whether it gets a snapshot of its own
  public <T> T run(StatementContext routine, boolean fresh, Function<StatementContext, T> body) {
    routine.releaseCredit();
    if (fresh && !transaction.isEnded()) {
      return transaction.run(routine.generatedId, body);
    }
    StatementContext context = routine.borrow();
    try {
      T result = body.apply(context);
      context.finish();
      return result;
    } catch (RuntimeException | Error e) {
      context.close();
      throw e;
    }
  }

  /// Brings a routine's schema up to date with the search path and, if `fresh`, with the catalog.
  public Schema refresh(StatementContext routine, boolean fresh) {
    return routine.see(
        fresh && !transaction.isEnded()
            ? transaction.schema()
            : transaction.interrupts.schema(routine.schema().catalog()));
  }

  /// Keeps a routine from changing the definition of a table that a waiting statement changes.
  public void requireUnused(Table table) {
    if (isActive()
        && (scanned.contains(table.id())
            || callers.stream().anyMatch(caller -> caller.writes().changes(table)))) {
      throw inUse(table);
    }
  }

  /// Notes that a schema change reads a table's rows, until [#endScan].
  public void beginScan(Table table) {
    scanned = Lazy.add(scanned, table.id());
  }

  /// Ends the last scan.
  public void endScan() {
    scanned.removeLast();
  }

  /// Keeps a routine from changing the rows that a waiting schema change reads.
  void requireUnscanned(Table table) {
    if (isActive() && scanned.contains(table.id())) {
      throw inUse(table);
    }
  }

  private static SqlException inUse(Table table) {
    return new SqlException(
        SqlState.OBJECT_IN_USE,
        "cannot change "
            + Names.quote(table.name())
            + ", because a running statement of this session uses it");
  }
}
