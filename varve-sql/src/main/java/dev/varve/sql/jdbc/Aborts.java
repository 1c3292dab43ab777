package dev.varve.sql.jdbc;

import dev.varve.sql.session.Command;
import dev.varve.sql.session.Session;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.sql.SQLException;
import java.util.function.Supplier;

/// PostgreSQL's rule for errors, if a connection asks for it: a failed statement aborts the
/// transaction, which then accepts only a rollback.
///
/// @threads safe
final class Aborts {
  volatile boolean enabled;
  private final Session session;
  private volatile boolean aborted;

  Aborts(Session session) {
    this.session = session;
  }

  /// Converts a statement's failure, and aborts the transaction if the rule applies.
  SQLException failed(Throwable failure) {
    if (enabled && !session.isClosed() && !isAborted()) {
      if (!session.autoCommit()) {
        session.begin(); // The statement may have failed before it started the transaction.
      }
      session.abort();
      aborted = session.inTransaction();
    }
    return Errors.of(failure);
  }

  /// Runs an action that PostgreSQL's driver would leave to the server.
  <T> T call(Supplier<T> action) throws SQLException {
    try {
      return action.get();
    } catch (RuntimeException | OutOfMemoryError e) {
      throw failed(e);
    }
  }

  /// Like [#call], for an action that an aborted transaction rejects.
  void run(Runnable action) throws SQLException {
    try {
      requireUsable();
      action.run();
    } catch (RuntimeException | OutOfMemoryError e) {
      throw failed(e);
    }
  }

  /// Returns the command to run in place of this one, or throws if the transaction rejects it.
  Command admit(Command command) {
    if (!isAborted() || command.statement() instanceof Statement.Rollback) {
      return command;
    }
    if (command.statement() instanceof Statement.PrepareTransaction) {
      return session.prepare("ROLLBACK");
    }
    if (command.statement() instanceof Statement.Commit commit) {
      return session.prepare(commit.chain() ? "ROLLBACK AND CHAIN" : "ROLLBACK");
    }
    throw rejection();
  }

  void requireUsable() {
    if (isAborted()) {
      throw rejection();
    }
  }

  private static SqlException rejection() {
    return new SqlException(
        SqlState.IN_FAILED_SQL_TRANSACTION,
        "current transaction is aborted, commands ignored until end of transaction block");
  }

  /// Notes that a statement has succeeded. In an aborted transaction, only a rollback can.
  void recovered() {
    if (aborted) {
      aborted = false;
    }
  }

  /// Rolls back an aborted transaction, so that a following commit keeps nothing of it.
  void beforeCommit() {
    if (isAborted()) {
      session.rollback();
      aborted = false;
    }
  }

  /// Ends the implicit transaction of a text with several statements, if it is still open.
  void endImplicit() {
    session.endImplicit(false);
    aborted = isAborted();
  }

  boolean isAborted() {
    if (aborted && !session.inTransaction()) {
      aborted = false;
    }
    return aborted;
  }
}
