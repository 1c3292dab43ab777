package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Tests the URL options that apply to one connection.
final class SessionOptionsTest {
  private static Connection open(String options) throws SQLException {
    Connection db = DriverManager.getConnection("jdbc:varve:mem:?" + options);
    run(db, "CREATE TEMP TABLE t (id INT PRIMARY KEY)");
    return db;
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

  private static List<Executable> failures(Connection db) {
    return List.of(
        () -> run(db, "INSERT INTO t VALUES (7), (7)"),
        () -> run(db, "SELEC"),
        () -> run(db, "SELECT 1; SELEC"),
        () -> run(db, "INSERT INTO t VALUES (8); SELECT 1 / 0"),
        () -> run(db, "SELECT 1 / (5000 - n) FROM generate_series(1, 5000) n"),
        () -> db.prepareStatement("SELEC").execute(),
        () -> db.prepareStatement("SELECT * FROM missing").executeQuery(),
        () -> {
          PreparedStatement batch = db.prepareStatement("INSERT INTO t VALUES (9)");
          batch.addBatch();
          batch.addBatch();
          batch.executeBatch();
        });
  }

  @Test
  void every_kind_of_failure_aborts_a_transaction_and_commit_keeps_nothing() throws SQLException {
    try (Connection db = open("abort-on-error=true")) {
      for (Executable failure : failures(db)) {
        for (String before :
            List.of("", "INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (1); SAVEPOINT s")) {
          db.setAutoCommit(false);
          if (!before.isEmpty()) {
            run(db, before);
          }
          assertThrows(SQLException.class, failure);
          assertEquals("25P02", state(() -> run(db, "SELECT 1")));
          assertEquals("25P02", state(() -> run(db, "SET application_name = 'x'")));
          assertEquals("25P02", state(db::setSavepoint));
          db.commit();
          assertEquals("", run(db, "SELECT * FROM t"));
          db.setAutoCommit(true);
        }
        assertThrows(SQLException.class, failure);
        assertEquals("1", run(db, "SELECT * FROM t; SELECT 1") + run(db, "SELECT 1"));
      }
    }
  }

  @Test
  void savepoints_and_statements_end_the_abort() throws SQLException {
    try (Connection db = open("autosave=never")) {
      for (String end : List.of("COMMIT", "ROLLBACK", "COMMIT AND CHAIN")) {
        run(db, "BEGIN; INSERT INTO t VALUES (1); SAVEPOINT s");
        assertEquals("22012", state(() -> run(db, "SELECT 1 / 0")));
        run(db, end);
        assertEquals("", run(db, "SELECT * FROM t"));
      }
      run(db, "ROLLBACK");
      db.setAutoCommit(false);
      run(db, "INSERT INTO t VALUES (1)");
      Savepoint savepoint = db.setSavepoint("a");
      assertEquals(
          "23505", state(() -> run(db, "INSERT INTO t VALUES (2); INSERT INTO t VALUES (1)")));
      assertEquals("25P02", state(() -> db.releaseSavepoint(savepoint)));
      db.rollback(savepoint);
      assertEquals("22012", state(() -> run(db, "SELECT 1 / 0")));
      run(db, "ROLLBACK TO a; DO $$ BEGIN PERFORM 1 / 0; EXCEPTION WHEN others THEN NULL; END $$");
      db.commit();
      run(db, "INSERT INTO t VALUES (3); SAVEPOINT b");
      assertEquals("22012", state(() -> run(db, "SELECT 1 / 0")));
      db.setAutoCommit(true);
      assertEquals("1", run(db, "SELECT * FROM t"));
    }
  }

  @Test
  void transaction_continues_by_default() throws SQLException {
    for (String options : List.of("", "autosave=always", "autosave=never&abort-on-error=false")) {
      try (Connection db = open(options)) {
        db.setAutoCommit(false);
        failures(db).forEach(failure -> assertThrows(SQLException.class, failure));
        assertEquals("89", run(db, "SELECT * FROM t ORDER BY id"));
      }
    }
  }

  @Test
  void options_of_pgjdbc_apply_to_one_connection(@TempDir Path directory) throws SQLException {
    String url = "jdbc:varve:" + directory;
    try (Connection db = DriverManager.getConnection(url + "?memory=48MiB")) {
      run(db, "CREATE SCHEMA app");
    }
    Properties properties = new Properties();
    properties.setProperty("ApplicationName", "100% mine");
    try (Connection db =
            DriverManager.getConnection(
                url
                    + "?currentSchema=app%2Cpublic&readOnly=true&options=-c%20lock_timeout=3s"
                    + "&sslNegotiation=direct&gsslib=auto&sendBufferSize=1&adaptiveFetch=true"
                    + "&ssl&sslmode=disable&reWriteBatchedInserts=true&stringtype=unspecified",
                properties);
        Connection other = DriverManager.getConnection(url)) {
      run(db, "SET search_path = public; RESET search_path");
      assertEquals(List.of("app", "public"), List.of(db.getSchema(), other.getSchema()));
      assertEquals("3s", run(db, "SHOW lock_timeout"));
      assertEquals("100% mine", run(db, "SHOW application_name"));
      assertEquals("25006", state(() -> run(db, "CREATE TABLE u (id INT)")));
      assertFalse(other.isReadOnly());
      assertEquals(48 << 20, db.unwrap(Store.class).options().memory().bytes());
    }
  }

  @Test
  void bad_option_is_named_and_leaves_the_store_closed(@TempDir Path directory) {
    for (String bad :
        List.of("autosave=often", "options=often", "stringtype=varchar", "currentschema=a")) {
      SQLException failure =
          assertThrows(
              SQLException.class,
              () -> DriverManager.getConnection("jdbc:varve:" + directory + "?" + bad));
      assertTrue(failure.getMessage().contains(bad.substring(0, bad.indexOf('='))), bad);
      Varve.open(directory).close();
    }
  }
}
