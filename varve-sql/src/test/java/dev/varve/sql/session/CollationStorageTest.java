package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CollationStorageTest {
  @Test
  void collations_and_extensions_survive_reopening(@TempDir Path dir) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:varve:" + dir);
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE SCHEMA addons");
      sql.execute("CREATE EXTENSION citext SCHEMA addons");
      sql.execute("CREATE COLLATION numbered (provider = icu, locale = 'en-u-kn')");
      sql.execute(
          "CREATE TABLE t (name varchar(9) COLLATE numbered PRIMARY KEY, alias citext UNIQUE)");
      sql.execute("INSERT INTO t VALUES ('a10', 'x'), ('a2', 'Y')");
    }
    try (Connection connection = DriverManager.getConnection("jdbc:varve:" + dir);
        Statement sql = connection.createStatement()) {
      sql.execute(
          "INSERT INTO t VALUES ('A3', 'z'::addons.citext), ('b', 'y') ON CONFLICT DO NOTHING");
      try (ResultSet rows = sql.executeQuery("SELECT name, alias FROM t ORDER BY name")) {
        List<Object> values = new ArrayList<>();
        while (rows.next()) {
          values.addAll(List.of(rows.getObject(1), rows.getObject(2)));
        }
        assertEquals(List.of("a2", "Y", "A3", "z", "a10", "x"), values);
        assertEquals("varchar", rows.getMetaData().getColumnTypeName(1));
      }
      assertEquals(
          "2BP01",
          assertThrows(SQLException.class, () -> sql.execute("DROP COLLATION numbered"))
              .getSQLState());
    }
  }
}
