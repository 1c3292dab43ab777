package dev.varve.sql.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/// Runs a SQL script on a database in memory.
class VarveInterpreter extends SqlInterpreter {
  Database database;

  /// The session of each client, which a subclass may replace between statements.
  final List<Session> sessions = new CopyOnWriteArrayList<>();

  /// The number of times that it took another way than the script says.
  int detours;

  private volatile int last;

  VarveInterpreter() {
    this(Database.inMemory());
  }

  VarveInterpreter(Database database) {
    this.database = database;
  }

  Session open() {
    return database.session();
  }

  Session newSession() {
    Session session = open();
    session.execute("SET TIME ZONE 'UTC'").close();
    return session;
  }

  @Override
  Client connect() {
    int number = sessions.size();
    sessions.add(newSession());
    return new Client() {
      @Override
      public Outcome execute(String sql) {
        last = number;
        Session session = sessions.get(number);
        Copy copy = Copy.of(sql);
        try {
          if (copy != null) {
            return new Outcome(null, null, session.copyFrom(copy.sql(), copy.data()), null, null);
          }
          try (SqlResult result = session.execute(sql)) {
            return outcome(result, session.settings());
          }
        } catch (SqlException e) {
          // A client of the server sees an error end its transaction.
          session.abort();
          return Outcome.failure(
              e.code(), e.getMessage(), e.table(), e.column(), e.constraint(), e.detail());
        }
      }

      @Override
      public boolean isWaiting(Thread thread) {
        return isBlocked(thread);
      }
    };
  }

  /// Returns whether the statement that runs on a thread waits for a lock.
  boolean isBlocked(Thread thread) {
    return thread.getState() != Thread.State.RUNNABLE
        && Stream.of(thread.getStackTrace())
            .anyMatch(frame -> frame.getClassName().matches("dev\\.varve\\.sql\\..*Lock.*"));
  }

  final boolean isIdle() {
    return !hasBlockedStatement() && sessions.stream().noneMatch(Session::inTransaction);
  }

  /// Accepts rows without a parent, because a script may suspend foreign keys.
  static void verify(Database checked) {
    assertEquals(
        List.of(),
        checked.verify().problems().stream()
            .filter(each -> !each.contains("without a parent"))
            .toList());
  }

  final Session lastSession() {
    return sessions.get(last);
  }

  private static Outcome outcome(SqlResult result, TypeContext context) {
    List<ResultColumn> columns = result.columns();
    List<List<String>> rows = new ArrayList<>();
    for (Object[] row = result.next(); row != null; row = result.next()) {
      List<String> cells = new ArrayList<>();
      for (int i = 0; i < row.length; i++) {
        cells.add(row[i] == null ? null : Values.output(row[i], columns.get(i).type(), context));
      }
      rows.add(cells);
    }
    List<String> types =
        columns.stream()
            .map(column -> column.name() + " " + PgType.of(column.type().base()).typeName())
            .toList();
    return new Outcome(
        columns.isEmpty() && rows.isEmpty() ? null : types, rows, result.updateCount(), null, null);
  }

  @Override
  public void close() {
    database.close();
  }
}
