package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/// Leaves ever more cursors open while a writer fills memtables. [SmallHeapTest] runs it.
final class IdleCursors {
  private static final String INSERT =
      "INSERT INTO t SELECT now(), repeat(md5(random()::text), 40) FROM generate_series(1, 500)";

  private IdleCursors() {}

  static void main(String[] args) throws SQLException {
    String url = "jdbc:varve:" + args[0];
    try (Connection db = DriverManager.getConnection(url);
        Statement writer = db.createStatement()) {
      for (String kind : List.of("", "TIMESERIES(ts)")) {
        writer.execute("CREATE TABLE t (ts timestamp, body text) " + kind);
        for (int i = 0; i < 20; i++) {
          writer.execute(INSERT);
        }
        for (String columns : List.of("*", "md5(body)")) {
          openUntilRejected(url, writer, "SELECT " + columns + " FROM t");
        }
        writer.execute("DROP TABLE t");
      }
    }
  }

  private static void openUntilRejected(String url, Statement writer, String query)
      throws SQLException {
    List<Connection> readers = new ArrayList<>();
    SQLException rejection =
        assertThrows(
            SQLException.class,
            () -> {
              while (readers.size() < 500) {
                readers.add(DriverManager.getConnection(url));
                run(readers.getLast(), "BEGIN", "DECLARE c CURSOR FOR " + query, "MOVE 2500 IN c");
                writer.execute(INSERT);
              }
            });
    assertEquals("53200", rejection.getSQLState(), rejection::toString);
    assertTrue(readers.size() > 7, query + " failed for reader " + readers.size());
    assertEquals(500, writer.executeUpdate(INSERT));
    try (Statement first = readers.getFirst().createStatement();
        ResultSet row = first.executeQuery("FETCH c")) {
      assertTrue(row.next());
    }
    for (Connection reader : readers) {
      reader.close();
    }
  }

  private static void run(Connection connection, String... statements) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }
}
