package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the user, the database and the options of a URL mean.
final class ConnectionDefaultsTest {
  @TempDir private Path directory;

  private Connection open(String driver, String options) throws SQLException {
    return DriverManager.getConnection("jdbc:varve:" + driver + directory + "?" + options);
  }

  private static String run(Connection db, String sql) throws SQLException {
    try (Statement statement = db.createStatement()) {
      StringBuilder text = new StringBuilder();
      if (statement.execute(sql)) {
        for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
          text.append(rows.getString(1));
        }
      }
      return text.toString();
    }
  }

  private static String state(Executable failing) {
    return assertThrows(SQLException.class, failing).getSQLState();
  }

  @Test
  void only_the_first_unknown_user_becomes_an_administrator() throws SQLException {
    try (Connection owner = open("", "user=app")) {
      assertEquals("app", run(owner, "SELECT current_user"));
      run(owner, "CREATE USER acme; CREATE ROLE staff");
      run(owner, "CREATE TABLE t AS SELECT unnest(ARRAY['acme', 'other']) tenant");
      run(owner, "ALTER TABLE t ENABLE ROW LEVEL SECURITY; GRANT SELECT ON t TO acme");
      run(owner, "CREATE POLICY own ON t USING (tenant = current_user)");
      assertEquals("42704", state(() -> run(owner, "REVOKE SELECT ON t FROM acmee")));
    }
    try (Connection tenant = open("", "user=acme")) {
      assertEquals("acme", run(tenant, "TABLE t"));
      assertEquals("42501", state(() -> run(tenant, "SET ROLE app")));
    }
    assertEquals("28000", state(() -> open("", "user=acmee")));
    assertEquals("28000", state(() -> open("", "user=staff")));
  }

  @Test
  void an_unknown_database_is_never_the_main_one() throws SQLException {
    try (Connection shop = open("", "database=shop");
        Connection main = open("", "database=postgres")) {
      run(shop, "CREATE TABLE orders (n int)");
      assertEquals("42P01", state(() -> run(main, "TABLE orders")));
      run(main, "CREATE TABLE kept (n int)");
      assertEquals("3D000", state(() -> open("", "database=shop_test")));
      assertEquals("3D000", state(() -> run(main, "USE shop_test")));
    }
  }

  @Test
  void a_store_option_leaves_the_other_saved_ones() throws SQLException {
    open("", "memory=33MiB").close();
    open("", "durability=sync").close();
    StoreOptions expected =
        StoreOptions.defaults().with("memory", "33MiB").with("durability", "sync");
    try (Store store = Varve.open(directory)) {
      assertEquals(expected, store.options());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "abort-on-error=true"})
  void the_direct_driver_continues_after_an_error_unless_told_otherwise(String option)
      throws SQLException {
    try (Connection db = open("", option)) {
      run(db, "CREATE TABLE t (n int CHECK (n > 0))");
      run(db, "BEGIN; INSERT INTO t VALUES (1)");
      assertEquals("23514", state(() -> run(db, "INSERT INTO t VALUES (0)")));
      if (option.isEmpty()) {
        assertEquals("1", run(db, "TABLE t"));
      } else {
        assertEquals("25P02", state(() -> run(db, "TABLE t")));
      }
    }
  }
}
