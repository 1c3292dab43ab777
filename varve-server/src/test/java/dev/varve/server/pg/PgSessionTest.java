package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.connect;
import static dev.varve.server.pg.Jdbc.rows;
import static dev.varve.server.pg.Jdbc.run;
import static dev.varve.server.pg.Jdbc.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.server.TestServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// What the protocol adds to a session's statements.
class PgSessionTest {
  @AutoClose private final TestServer server = new TestServer("pg-port=0");

  @Test
  void errors_have_fields_and_warnings_arrive() throws SQLException {
    try (Connection db = connect(server);
        Statement statement = db.createStatement()) {
      run(db, "CREATE TABLE t (id int PRIMARY KEY)");
      ServerErrorMessage error =
          assertThrows(PSQLException.class, () -> run(db, "INSERT INTO t VALUES (7), (7)"))
              .getServerErrorMessage();
      assertEquals(
          List.of("public", "t", "t_pkey", "Key (id)=(7) already exists."),
          Arrays.asList(
              error.getSchema(), error.getTable(), error.getConstraint(), error.getDetail()));
      statement.execute("COMMIT");
      assertEquals("25P01", statement.getWarnings().getSQLState());
      statement.execute("SET client_min_messages = error; COMMIT");
      assertNull(statement.getWarnings());
    }
  }

  @Test
  void a_rollback_reports_the_restored_setting() throws SQLException {
    try (Connection db = connect(server, "ApplicationName=first")) {
      PGConnection pg = db.unwrap(PGConnection.class);
      run(db, "BEGIN; SET application_name = second");
      assertEquals("second", pg.getParameterStatus("application_name"));
      run(db, "ROLLBACK");
      assertEquals("first", pg.getParameterStatus("application_name"));
      assertEquals("22012", state(db, "SET application_name = third; SELECT 1 / 0"));
      assertEquals("first", run(db, "SHOW application_name"));
    }
  }

  @Test
  void a_failed_transaction_releases_its_locks() throws SQLException {
    try (Connection db = connect(server);
        Connection other = connect(server)) {
      run(db, "CREATE TABLE t AS SELECT 1 AS n");
      assertEquals("22012", state(db, "BEGIN; DELETE FROM t; SELECT 1 / 0"));
      assertEquals("1", run(other, "SELECT * FROM t FOR UPDATE NOWAIT"));
      assertEquals("25P02", state(db, "SELECT 1"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"preferQueryMode=simple", "prepareThreshold=1"})
  void a_name_can_stand_for_another_cursor_or_statement(String mode) throws SQLException {
    try (Connection db = connect(server, mode);
        PreparedStatement declare =
            db.prepareStatement("DECLARE c CURSOR FOR SELECT * FROM generate_series(1, ?::int)");
        PreparedStatement fetch = db.prepareStatement("FETCH 2 FROM c")) {
      db.setAutoCommit(false);
      declare.setInt(1, 5);
      declare.execute();
      assertEquals("1;2", rows(fetch.executeQuery()));
      assertEquals("2", run(db, "MOVE 2 IN c"));
      assertEquals("5", rows(fetch.executeQuery()));
      run(db, "CLOSE c; DECLARE c CURSOR FOR SELECT 7");
      assertEquals("7", rows(fetch.executeQuery()));
      run(db, "CREATE TABLE t (n int); PREPARE p AS INSERT INTO t VALUES ($1), (2)");
      assertEquals("2", run(db, "EXECUTE p(1)"));
      run(db, "DEALLOCATE p; PREPARE p AS SELECT sum(n) + $1 FROM t");
      assertEquals("13", run(db, "EXECUTE p(10)"));
    }
  }
}
