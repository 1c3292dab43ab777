package dev.varve.server.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.StoreOptions;
import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A request or reply that is too large gets an error, changes nothing and keeps its connection.
@Timeout(180)
final class LargeRequestTest {
  private static final List<String> MODES =
      List.of("preferQueryMode=simple", "preferQueryMode=extended");

  /// Only the last row that each returns is too large.
  private static final List<String> CHANGES =
      List.of(
          "UPDATE t SET v = 'new' RETURNING repeat('a', id / 1500 * 900000)",
          "DELETE FROM t RETURNING repeat('a', id / 1500 * 900000)",
          "INSERT INTO t VALUES (0, 'new') RETURNING repeat('a', 900000)");

  private static final String OLD_ROWS = "SELECT count(*), min(v) FROM t";

  @AutoClose
  private final TestServer server =
      new TestServer(
          Varve.inMemory(StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(16))),
          "pg-port=0",
          "max-request=1MiB",
          "max-client-buffer=1MiB",
          "max-total-buffer=2MiB");

  private final TestClient redis = server.connect();

  private String sql(String script) {
    return redis.call("SQL RUN \"" + script + "\"");
  }

  @AfterEach
  void nobody_was_disconnected() {
    assertEquals(0, server.service().stats().evictedClients.sum());
  }

  @Test
  @Tag("slow")
  void change_whose_rows_cannot_be_sent_does_not_commit() throws SQLException {
    sql(
        "CREATE TABLE t (id int PRIMARY KEY, v text); INSERT INTO t SELECT i, 'old' FROM"
            + " generate_series(1, 1500) g(i)");
    for (String mode : MODES) {
      try (Connection pg = Jdbc.connect(server, mode)) {
        for (String change : CHANGES) {
          assertEquals("54000", Jdbc.state(pg, change));
          assertEquals("1500,old", Jdbc.run(pg, OLD_ROWS));
        }
      }
    }
    for (String start : List.of("", "BEGIN; ")) {
      for (String change : CHANGES) {
        assertTrue(sql(start + change).startsWith("-SQLERR 54000"));
        assertTrue(sql("COMMIT; " + OLD_ROWS).contains("[[1500, old]]"));
      }
    }
  }

  @Test
  @Tag("slow")
  void large_statement_runs_or_is_refused_on_every_path() throws SQLException {
    String values = "SELECT count(*) FROM (VALUES " + "(1),".repeat(50_000) + "(1)) v";
    String chain = "SELECT 1 WHERE " + "1=2 OR ".repeat(60_000) + "true";
    for (String mode : MODES) {
      try (Connection pg = Jdbc.connect(server, mode)) {
        assertEquals("53200", Jdbc.state(pg, chain));
        assertEquals("54000", Jdbc.state(pg, "SELECT '" + "x".repeat(2 << 20) + "'"));
        assertEquals("50001", Jdbc.run(pg, values));
      }
    }
    assertTrue(sql(chain).startsWith("-SQLERR 53200"));
    assertTrue(sql("SELECT repeat('a', 2000000)").startsWith("-SQLERR 54000"));
    assertTrue(sql(values).contains("[[50001]]"));
  }

  @Test
  void full_buffers_refuse_a_request_instead_of_a_client() throws SQLException, IOException {
    try (Connection pg = Jdbc.connect(server);
        PreparedStatement length = pg.prepareStatement("SELECT length(?::bytea)")) {
      length.setBytes(1, new byte[900_000]);
      assertEquals("900000", Jdbc.rows(length.executeQuery()));
      for (int i = 0; i < 3; i++) {
        server.connect().raw("*1\r\n$450000\r\n" + "x".repeat(450_000));
      }
      TestServer.await(() -> server.service().bufferBytes() > 1_300_000);
      assertEquals("53200", assertThrows(SQLException.class, length::executeQuery).getSQLState());
      assertEquals("53200", Jdbc.state(pg, "SELECT repeat('a', 700000)"));
      assertEquals("1", Jdbc.run(pg, "SELECT 1"));
    }
  }

  @Test
  void redis_write_whose_reply_cannot_be_sent_is_undone() throws IOException {
    redis.expect("SETRANGE big 700000 x", "700001");
    redis.expect("RPUSH list " + "x".repeat(700_000), "1");
    for (int i = 0; i < 700; i++) {
      redis.send("SADD set " + i + "x".repeat(900));
    }
    for (int i = 0; i < 700; i++) {
      assertEquals("1", redis.read());
    }
    for (int i = 0; i < 4; i++) {
      server.connect().raw("*1\r\n$400000\r\n" + "x".repeat(400_000));
    }
    TestServer.await(() -> server.service().bufferBytes() > 1_600_000);
    for (String command : List.of("GETDEL big", "GETSET big new", "LPOP list 1", "SPOP set 699")) {
      redis.expectPart(command, "-OOM");
      assertTrue(redis.call("MULTI", "INCR n", command, "EXEC").startsWith("-EXECABORT"));
    }
    redis.expect("EXISTS big list set n", "3");
    redis.expect("STRLEN big", "700001");
  }
}
