package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ToolSession;
import java.io.ByteArrayOutputStream;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;
import org.postgresql.util.PSQLException;

/// Runs pgJDBC without a port. With a socket timeout, statements run on a worker instead of the
/// caller's thread.
@ParameterizedClass
@ValueSource(strings = {"socketTimeout=0", "socketTimeout=600"})
class InProcessTest {
  @Parameter String option;
  @TempDir Path directory;

  private Connection connect() throws SQLException {
    return DriverManager.getConnection("jdbc:varve:pg:" + directory + "?memory=32MiB&" + option);
  }

  private static String ask(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql) && statement.getResultSet().next()
          ? statement.getResultSet().getString(1)
          : null;
    }
  }

  @Test
  void copies_more_than_the_buffers_hold_in_both_directions() throws Exception {
    String rows = ("x".repeat(999) + "\n").repeat(3000);
    try (Connection db = connect()) {
      ask(db, "CREATE TABLE t (s text)");
      CopyManager copy = db.unwrap(PGConnection.class).getCopyAPI();
      assertEquals(3000, copy.copyIn("COPY t FROM STDIN", new StringReader(rows)));
      StringWriter out = new StringWriter();
      copy.copyOut("COPY t TO STDOUT", out);
      assertEquals(rows, out.toString());
      assertThrows(
          PSQLException.class,
          () -> copy.copyIn("COPY t FROM STDIN", new StringReader("a\tb\n" + rows)));
      assertEquals("3000", ask(db, "SELECT count(*) FROM t"));
    }
  }

  @Test
  void a_notification_wakes_a_waiting_listener() throws Exception {
    try (Connection listener = connect();
        Connection sender = connect()) {
      ask(listener, "LISTEN cores");
      FutureTask<String> heard =
          new FutureTask<>(
              () -> listener.unwrap(PGConnection.class).getNotifications(60_000)[0].getParameter());
      new Thread(heard).start();
      ask(sender, "NOTIFY cores, 'new'");
      assertEquals("new", heard.get());
    }
  }

  @Test
  void a_notice_arrives_while_its_statement_runs_and_cancel_ends_that() throws Exception {
    try (Connection db = connect();
        Statement slow = db.createStatement()) {
      FutureTask<SQLException> run =
          new FutureTask<>(
              () ->
                  assertThrows(
                      SQLException.class,
                      () ->
                          slow.execute(
                              "DO 'BEGIN RAISE NOTICE ''started''; PERFORM pg_sleep(60); END'")));
      new Thread(run).start();
      while (slow.getWarnings() == null && !run.isDone()) {
        Thread.sleep(5);
      }
      slow.cancel();
      assertEquals("57014", run.get().getSQLState());
      assertEquals("1", ask(db, "SELECT 1"));
    }
  }

  @Test
  void a_new_database_stays_strict_and_keeps_its_row_versions() throws SQLException {
    String version;
    try (Connection db = connect()) {
      ask(db, "CREATE TABLE t (id serial PRIMARY KEY)");
      version = ask(db, "INSERT INTO t VALUES (1) RETURNING xmin");
      db.setAutoCommit(false);
      ask(db, "DELETE FROM t");
    }
    try (Connection db = connect()) {
      PSQLException failure =
          assertThrows(PSQLException.class, () -> ask(db, "INSERT INTO t DEFAULT VALUES"));
      assertEquals("t_pkey", failure.getServerErrorMessage().getConstraint());
      assertEquals(version, ask(db, "SELECT xmin FROM t"));
      assertTrue(
          Long.parseLong(ask(db, "UPDATE t SET id = id RETURNING xmin")) > Long.parseLong(version));
    }
  }

  @Test
  void an_existing_database_does_not_become_strict() throws SQLException {
    try (Connection direct = DriverManager.getConnection("jdbc:varve:" + directory)) {
      ask(direct, "CREATE TABLE t (n int)");
    }
    try (Connection db = connect()) {
      assertEquals("off", ask(db, "SHOW varve.strict"));
    }
  }

  @Test
  void an_update_that_waited_for_the_row_sees_its_new_version() throws Exception {
    try (Connection first = connect();
        Connection second = connect();
        Connection watcher = connect()) {
      ask(first, "CREATE TABLE t (id int PRIMARY KEY, n int)");
      String update =
          "UPDATE t SET n = n WHERE id = 1 AND xmin = '"
              + ask(first, "INSERT INTO t VALUES (1, 0) RETURNING xmin")
              + "' RETURNING id";
      first.setAutoCommit(false);
      assertEquals("1", ask(first, update));
      FutureTask<String> late = new FutureTask<>(() -> ask(second, update));
      new Thread(late).start();
      while (ask(watcher, "SELECT 1 FROM pg_locks WHERE NOT granted") == null && !late.isDone()) {
        Thread.sleep(5);
      }
      first.commit();
      assertNull(late.get());
    }
  }

  @Test
  void an_outbox_reader_stays_behind_an_open_writer() throws SQLException {
    String ready = "SELECT count(*) FROM outbox WHERE tx < pg_snapshot_xmin(pg_current_snapshot())";
    try (Connection slow = connect();
        Connection fast = connect()) {
      ask(slow, "CREATE TABLE outbox (tx xid8 DEFAULT pg_current_xact_id())");
      slow.setAutoCommit(false);
      ask(slow, "INSERT INTO outbox DEFAULT VALUES");
      ask(fast, "INSERT INTO outbox DEFAULT VALUES");
      assertEquals("0", ask(fast, ready));
      slow.commit();
      assertEquals("2", ask(fast, ready));
    }
  }

  @Test
  void a_binary_row_and_a_parameter_name_their_domain() throws Exception {
    try (Connection db = connect()) {
      ask(db, "CREATE DOMAIN price AS int; CREATE TYPE item AS (cost price)");
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      db.unwrap(PGConnection.class)
          .getCopyAPI()
          .copyOut("COPY (SELECT ROW(5)::item) TO STDOUT (FORMAT binary)", out);
      assertEquals(
          Integer.parseInt(ask(db, "SELECT 'price'::regtype::oid")),
          ByteBuffer.wrap(out.toByteArray()).getInt(29));
      assertEquals(
          "price",
          db.prepareStatement("SELECT ?::price").getParameterMetaData().getParameterTypeName(1));
    }
  }

  @Test
  void mistakes_and_a_closed_database_are_reported() throws SQLException {
    assertTrue(
        assertThrows(
                SQLException.class,
                () -> DriverManager.getConnection("jdbc:varve:pg:mem:?nonsense=1"))
            .getMessage()
            .contains("nonsense"));
    Database database = Database.inMemory();
    try (Connection db = VarveDataSource.throughPgJdbc(database).getConnection()) {
      assertTrue(db.isValid(0));
      database.close();
      assertFalse(db.isValid(0));
    }
  }

  @Test
  void a_long_message_of_raise_and_a_void_argument_pass() throws SQLException {
    try (Connection db = connect();
        PreparedStatement call = db.prepareStatement("SELECT pi(?::void)")) {
      call.setNull(1, java.sql.Types.OTHER);
      assertEquals(1, call.getMetaData().getColumnCount());
      PSQLException raised =
          assertThrows(
              PSQLException.class,
              () -> ask(db, "DO $$BEGIN RAISE '%', repeat('x', 50000); END$$"));
      assertEquals(50_000, raised.getServerErrorMessage().getMessage().length());
    }
  }

  @Test
  void tools_and_the_direct_driver_work_in_a_strict_database() throws SQLException {
    try (Database database = Database.inMemory()) {
      database.makeStrictIfNew();
      try (Session tool = ToolSession.open(database);
          Connection db = new VarveDataSource(database).getConnection()) {
        tool.execute("CREATE TABLE t (id INT AUTO_INCREMENT, e vector(2), body oid)").close();
        ask(
            db,
            "CREATE FUNCTION f(a int) RETURNS int RETURN a; CREATE PROCEDURE p(a int) BEGIN ATOMIC"
                + " END; CREATE DOMAIN d AS int");
        DatabaseMetaData meta = db.getMetaData();
        for (ResultSet found :
            List.of(
                meta.getFunctions(null, null, "f"),
                meta.getFunctionColumns(null, null, "f", null),
                meta.getProcedures(null, null, "p"),
                meta.getProcedureColumns(null, null, "p", null),
                meta.getUDTs(null, null, "d", null),
                meta.getColumns(null, null, "t", null),
                meta.getCatalogs(),
                meta.getTablePrivileges(null, null, "t"))) {
          assertTrue(found.next());
        }
        assertFalse(db.prepareCall("{call p(1)}").execute());
        ResultSet row = db.createStatement().executeQuery("SELECT lo_from_bytea(0, 'abc')");
        row.next();
        row.getBlob(1).truncate(1);
        assertEquals(1, row.getBlob(1).length());
      }
    }
  }

  @Test
  void without_strict_mode_a_transaction_id_still_works_as_a_number() throws SQLException {
    try (Connection direct = DriverManager.getConnection("jdbc:varve:mem:");
        Statement statement = direct.createStatement()) {
      statement.execute("CREATE TABLE o (tx xid8, old bigint DEFAULT pg_current_xact_id())");
      statement.execute("INSERT INTO o VALUES (5)");
      ResultSet row =
          statement.executeQuery(
              "SELECT tx, tx - 1 FROM o WHERE tx > -1 AND tx < 5.5 AND pg_xact_status(old) ="
                  + " 'committed'");
      assertTrue(row.next());
      assertEquals(List.of(5L, 4L), List.of(row.getObject(1), row.getObject(2)));
    }
  }

  @Test
  void runs_the_example_of_the_manual() throws SQLException {
    int id;
    try (Connection db = DriverManager.getConnection("jdbc:varve:pg:mem:shop");
        Statement sql = db.createStatement()) {
      sql.execute("CREATE TABLE parts (id serial PRIMARY KEY, name text)");
      ResultSet added = sql.executeQuery("INSERT INTO parts (name) VALUES ('gear') RETURNING id");
      added.next();
      id = added.getInt("id"); // 1
    }
    assertEquals(1, id);
  }
}
