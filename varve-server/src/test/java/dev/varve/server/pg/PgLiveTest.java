package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.connect;
import static dev.varve.server.pg.Jdbc.run;
import static dev.varve.server.pg.Jdbc.state;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.varve.server.TestServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

@Timeout(300)
class PgLiveTest {
  @Test
  void an_idle_connection_receives_notifications() throws Exception {
    try (TestServer server = new TestServer("pg-port=0");
        Connection listener = connect(server);
        Connection sender = connect(server)) {
      PGConnection inbox = listener.unwrap(PGConnection.class);
      run(listener, "LISTEN c");
      run(sender, "NOTIFY c, 'first'");
      PGNotification first = inbox.getNotifications(0)[0];
      assertEquals(
          "first " + run(sender, "SELECT pg_backend_pid()"),
          first.getParameter() + " " + first.getPID());

      run(listener, "BEGIN");
      run(sender, "SELECT count(pg_notify('c', g::text)) FROM generate_series(1, 2000) g");
      run(listener, "SELECT 1");
      assertEquals(0, inbox.getNotifications().length);
      run(listener, "COMMIT");
      assertEquals(2000, inbox.getNotifications().length);
    }
  }

  @Test
  @Tag("slow")
  void a_session_is_seen_cancelled_and_terminated() throws Exception {
    try (TestServer server = new TestServer("pg-port=0");
        Connection admin = connect(server);
        Connection other = connect(server, "protocolVersion=3.2")) {
      int pid = other.unwrap(PGConnection.class).getBackendPID();
      String row = " FROM pg_stat_activity WHERE pid = " + pid;
      run(other, "CREATE ROLE r PASSWORD 'hidden'");
      assertEquals(
          "CREATE ROLE r PASSWORD (redacted) 127.0.0.1",
          run(admin, "SELECT query || ' ' || host(client_addr)" + row));
      for (boolean byProtocol : List.of(true, false)) {
        CompletableFuture<String> sleeper =
            CompletableFuture.supplyAsync(() -> state(other, "SELECT pg_sleep(250)"));
        while (!sleeper.isDone()) {
          if (byProtocol) {
            other.unwrap(PGConnection.class).cancelQuery();
          } else {
            run(admin, "SELECT pg_cancel_backend(pid)" + row);
          }
        }
        assertEquals("57014", sleeper.join());
      }
      run(other, "SELECT pg_advisory_lock(1)");
      assertEquals("t", run(admin, "SELECT pg_terminate_backend(" + pid + ", 200000)"));
      assertEquals("t", run(admin, "SELECT pg_try_advisory_lock(1)"));
      assertFalse(other.isValid(0));
      assertEquals("25P04", state(admin, "SET transaction_timeout = 1; SELECT pg_sleep(250)"));
    }
  }

  @Test
  @Tag("slow")
  void the_driver_stores_and_reads_a_blob_through_function_calls() throws Exception {
    byte[] data = new byte[100_000];
    new Random(1).nextBytes(data);
    try (TestServer server = new TestServer("pg-port=0");
        Connection connection = connect(server)) {
      run(connection, "CREATE TABLE t (content oid)");
      connection.setAutoCommit(false);
      for (boolean commit : List.of(false, true)) {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t VALUES (?)")) {
          insert.setBlob(1, new java.io.ByteArrayInputStream(data));
          insert.execute();
        }
        if (commit) {
          connection.commit();
        } else {
          connection.rollback();
        }
      }
      assertEquals("1", run(connection, "SELECT count(*) FROM pg_largeobject_metadata"));
      try (ResultSet rows = connection.createStatement().executeQuery("TABLE t")) {
        rows.next();
        assertEquals(data.length, rows.getBlob(1).length());
        assertArrayEquals(data, rows.getBlob(1).getBinaryStream().readAllBytes());
      }
    }
  }
}
