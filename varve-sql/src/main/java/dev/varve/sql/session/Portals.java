package dev.varve.sql.session;

import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A session's cursors as the wire protocol uses them. A named portal is a `NO SCROLL` cursor.
///
/// @threads safe
public final class Portals {
  private final Session session;

  /// Creates a view of the session's cursors.
  public Portals(Session session) {
    this.session = session;
  }

  /// Opens a cursor in the open transaction, and returns a test of whether it is still open. A
  /// query takes its snapshot now. Any other statement, and a query with effects, runs when its
  /// first row is requested.
  ///
  /// @param name one that no cursor has
  /// @param command null for an empty statement
  /// @param execution executes the command in this session
  public BooleanSupplier open(
      String name,
      @Nullable Command command,
      List<ResultColumn> columns,
      Supplier<SqlResult> execution) {
    synchronized (session) {
      if (command != null
          && !command.changesRows
          && !command.deferred
          && command.statement() instanceof Query) {
        command.opens = name;
        try {
          execution.get().close();
        } finally {
          command.opens = null;
        }
      }
      if (session.cursors.find(name) == null) {
        defer(name, command, columns, execution);
      }
      long serial = session.cursors.require(name).serial;
      return () -> isOpen(name, serial);
    }
  }

  private void defer(
      String name,
      @Nullable Command command,
      List<ResultColumn> columns,
      Supplier<SqlResult> execution) {
    String sql = command == null ? "" : command.sql();
    String user = session.interrupts.caller().user();
    Supplier<SqlResult> checked =
        () -> {
          if (command == null || !command.returnsRows()) {
            throw unusable(name, "has no rows");
          }
          // A SECURITY DEFINER routine must not lend its privileges to the client's statement.
          if (session.routines.runner.isRunning()
              && !session.interrupts.caller().user().equals(user)) {
            throw unusable(name, "cannot be started by a routine of another user");
          }
          return execution.get();
        };
    Activity.Cursor description =
        new Activity.Cursor(
            name, sql, Instant.now().truncatedTo(ChronoUnit.MICROS), false, false, false);
    session.guarded(
        sql,
        new Cancellation(0),
        () -> {
          session.cursors.defer(description, columns, checked);
          return true;
        });
  }

  private static SqlException unusable(String name, String reason) {
    return new SqlException(
        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "portal " + Names.quote(name) + " " + reason);
  }

  private boolean isOpen(String name, long serial) {
    synchronized (session) {
      Cursor cursor = session.cursors.find(name);
      return cursor != null && cursor.serial == serial;
    }
  }

  /// Returns the rows after a cursor's position. Reading one moves the cursor. The caller must not
  /// run a statement while it uses the result, whose closing leaves the cursor open.
  public SqlResult read(String name, Cancellation cancellation) {
    synchronized (session) {
      Cursor cursor = session.cursors.require(name);
      String sql = cursor.description.sql();
      return new Rows(cursor, session.guarded(sql, cancellation, cursor::start), cancellation);
    }
  }

  /// Closes the cursor with this name, if there is one.
  public void close(String name) {
    synchronized (session) {
      session.cursors.remove(name);
    }
  }

  private final class Rows implements SqlResult {
    private final Cursor cursor;
    private final List<ResultColumn> columns;
    private final Cancellation cancellation;

    Rows(Cursor cursor, List<ResultColumn> columns, Cancellation cancellation) {
      this.cursor = cursor;
      this.columns = columns;
      this.cancellation = cancellation;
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
      synchronized (session) {
        session.requireOpen();
        session.interrupts.enter(cancellation);
        try {
          session.interrupts.check();
          @Nullable Object[] row = cursor.next();
          if (row != null) {
            Values.export(row, session.settings());
          }
          return row;
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
          throw Failures.translate(e);
        } finally {
          session.interrupts.exit();
        }
      }
    }

    @Override
    public void close() {}
  }

  /// Returns false if a statement is known to call no routine, other than through triggers and
  /// constraints.
  public static boolean mayCallRoutines(Command command) {
    return command.isPlanned()
        ? command.mayCallRoutines
        : command.refersByName() || command.statement() instanceof Statement.Do;
  }
}
