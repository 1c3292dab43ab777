package dev.varve.sql.routine;

import dev.varve.sql.exec.Prepared;
import dev.varve.sql.plan.CurrentRow;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The parts of a session that its routines use.
public interface Host {
  /// The result of a statement that the session runs.
  record Output(List<ResultColumn> columns, List<@Nullable Object[]> rows, long count) {}

  /// Runs a statement about the session, such as `SET` or `LOCK`, in a routine's transaction.
  Output control(StatementContext routine, String sql);

  /// Opens a cursor, which takes the context over.
  void declare(
      Statement.Declare declare,
      String sql,
      Prepared plan,
      StatementContext context,
      @Nullable Object[] values);

  /// Returns whether a cursor is open.
  boolean hasCursor(String name);

  /// Fetches at most one row, or moves.
  Output fetch(Statement.Fetch fetch);

  /// Closes a cursor.
  void close(String cursor);

  /// Appends the values that identify a cursor's current row to a statement's parameters.
  @Nullable Object[] locate(CurrentRow row, StatementContext context, @Nullable Object[] values);

  /// Returns an action that undoes the later changes of the session's own state.
  Runnable savepoint();

  /// Commits or rolls back, and returns a context in a new transaction.
  StatementContext endTransaction(boolean commit, boolean chain);

  /// Returns whether the session may keep this much memory for the plans of routines.
  boolean keepsPlans(long bytes);
}
