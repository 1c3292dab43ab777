package dev.varve.sql.jdbc;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Parser;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/// Runs the survey's statements in a JVM. The argument is a JDBC URL, or a directory for the Java
/// API. Each line of input is a script, and each line of output its time and result.
final class SurveyWorker {
  private record Result(long rows, Object first) {}

  private interface Runner {
    Result run(String script) throws SQLException;
  }

  private SurveyWorker() {}

  static void main(String[] args) throws SQLException {
    if (args[0].startsWith("jdbc:")) {
      try (Connection connection = DriverManager.getConnection(args[0])) {
        serve(script -> run(connection, script));
      }
    } else {
      try (Database database = Database.open(Path.of(args[0]));
          Session session = database.session()) {
        serve(script -> run(session, script));
      }
    }
  }

  private static void serve(Runner runner) {
    for (String script = IO.readln(); script != null; script = IO.readln()) {
      long start = System.nanoTime();
      try {
        Result result = runner.run(script);
        IO.println("ok\t" + (System.nanoTime() - start) + "\t" + result.rows + "\t" + result.first);
      } catch (SQLException | RuntimeException e) {
        IO.println("error\t" + e.toString().replace('\n', ' '));
      }
    }
  }

  private static Result run(Connection connection, String script) throws SQLException {
    long rows = 0;
    Object first = null;
    try (Statement statement = connection.createStatement()) {
      if (statement.execute(script)) {
        ResultSet result = statement.getResultSet();
        Object[] row = new Object[result.getMetaData().getColumnCount()];
        while (result.next()) {
          for (int i = 0; i < row.length; i++) {
            row[i] = result.getObject(i + 1);
          }
          first = rows++ == 0 ? row[0] : first;
        }
      }
    }
    return new Result(rows, first);
  }

  private static Result run(Session session, String script) {
    long rows = 0;
    Object first = null;
    for (String statement : Parser.split(script)) {
      try (SqlResult result = session.execute(statement)) {
        for (Object[] row = result.next(); row != null; row = result.next()) {
          first = rows++ == 0 ? row[0] : first;
        }
      }
    }
    return new Result(rows, first);
  }
}
