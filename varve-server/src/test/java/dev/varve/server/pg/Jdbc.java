package dev.varve.server.pg;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.server.TestServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.StringJoiner;

/// Helpers for tests through pgJDBC.
final class Jdbc {
  private Jdbc() {}

  /// Connects as the default user, unless the options name another.
  static Connection connect(TestServer server, String... options) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:"
            + server.server.pgPort().orElseThrow()
            + "/varve?user=default&connectTimeout=90&cancelSignalTimeout=90&sslResponseTimeout=90000&"
            + String.join("&", options));
  }

  /// Returns the rows as `a,b;c,d`, or the update count.
  static String run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql)
          ? rows(statement.getResultSet())
          : "" + statement.getUpdateCount();
    }
  }

  static String rows(ResultSet result, String... columns) throws SQLException {
    StringJoiner rows = new StringJoiner(";");
    while (result.next()) {
      StringJoiner row = new StringJoiner(",");
      for (int i = 0;
          i < (columns.length > 0 ? columns.length : result.getMetaData().getColumnCount());
          i++) {
        row.add(columns.length > 0 ? result.getString(columns[i]) : result.getString(i + 1));
      }
      rows.add(row.toString());
    }
    return rows.toString();
  }

  /// Returns the SQLSTATE with which a statement fails.
  static String state(Connection connection, String sql) {
    return assertThrows(SQLException.class, () -> run(connection, sql)).getSQLState();
  }
}
