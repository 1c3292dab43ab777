package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.connect;
import static dev.varve.server.pg.Jdbc.run;
import static dev.varve.server.pg.Jdbc.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestServer;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.wire.ReplicationRequest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;
import org.postgresql.replication.PGReplicationStream;

@NullMarked
@Timeout(600)
final class PgReplicationTest {
  private static final String REPLICATION =
      "replication=database&preferQueryMode=simple&assumeMinServerVersion=15";

  private final TestServer server = new TestServer("pg-port=0");

  @AfterEach
  void stop() {
    server.close();
  }

  private static PGReplicationStream stream(Connection connection, String publication)
      throws SQLException {
    return connection
        .unwrap(PGConnection.class)
        .getReplicationAPI()
        .replicationStream()
        .logical()
        .withSlotName("s")
        .withSlotOption("proto_version", 1)
        .withSlotOption("publication_names", publication)
        .start();
  }

  /// Returns the types of the next transaction's messages.
  private static String transaction(PGReplicationStream stream) throws SQLException {
    StringBuilder types = new StringBuilder();
    while (types.indexOf("C") < 0) {
      types.append((char) stream.read().get());
    }
    return types.toString();
  }

  @Test
  void a_stream_continues_its_snapshot_and_resumes_after_what_was_confirmed() throws SQLException {
    try (Connection sql = connect(server);
        Connection replication = connect(server, REPLICATION)) {
      run(
          sql,
          "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1); CREATE PUBLICATION p FOR"
              + " TABLE t");
      String snapshot =
          run(replication, "CREATE_REPLICATION_SLOT s LOGICAL pgoutput").split(",", -1)[2];
      run(sql, "UPDATE t SET id = 2");
      run(
          sql,
          "BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '" + snapshot + "'");
      assertEquals("1", run(sql, "TABLE t"));
      assertEquals("40001", state(sql, "DELETE FROM t"));
      run(sql, "ROLLBACK");
      assertEquals(
          "42704",
          assertThrows(SQLException.class, () -> stream(replication, "typo")).getSQLState());
      try (PGReplicationStream stream = stream(replication, "p")) {
        assertEquals("BRUC", transaction(stream));
        run(sql, "DELETE FROM t; ALTER TABLE t ADD n int; INSERT INTO t VALUES (3, 3)");
        stream.setFlushedLSN(stream.getLastReceiveLSN());
        stream.forceUpdateStatus();
        assertEquals("BDRIC", transaction(stream));
        assertEquals("55006", state(sql, "SELECT pg_drop_replication_slot('s')"));
      }
      try (PGReplicationStream stream = stream(replication, "p")) {
        assertEquals("BRDRIC", transaction(stream));
      }
      assertEquals("55000", state(replication, "START_REPLICATION SLOT s LOGICAL FFFF/0"));
      run(replication, "DROP_REPLICATION_SLOT s WAIT");
      assertEquals("", run(sql, "TABLE pg_replication_slots"));
    }
  }

  @Test
  void a_stream_needs_the_role_attribute_for_as_long_as_it_runs() throws SQLException {
    try (Connection sql = connect(server)) {
      run(sql, "CREATE USER feed; CREATE PUBLICATION p");
      assertEquals("42601", state(sql, "IDENTIFY_SYSTEM"));
      assertEquals(
          "42501",
          assertThrows(SQLException.class, () -> connect(server, REPLICATION, "user=feed"))
              .getSQLState());
      run(sql, "ALTER ROLE feed REPLICATION");
      try (Connection replication = connect(server, REPLICATION, "user=feed")) {
        assertEquals("0A000", state(replication, "CREATE_REPLICATION_SLOT s PHYSICAL"));
        run(replication, "CREATE_REPLICATION_SLOT s LOGICAL pgoutput");
        PGReplicationStream stream = stream(replication, "p");
        run(sql, "ALTER ROLE feed NOREPLICATION");
        assertThrows(SQLException.class, stream::read);
      }
    }
  }

  @Test
  void a_silent_client_loses_its_hold_on_the_slot() throws SQLException {
    try (Connection other = connect(server, REPLICATION);
        Connection silent = connect(server, REPLICATION)) {
      run(silent, "CREATE PUBLICATION p; SET wal_sender_timeout = 50");
      run(silent, "CREATE_REPLICATION_SLOT s LOGICAL pgoutput");
      var _ = stream(silent, "p");
      run(other, "DROP_REPLICATION_SLOT s WAIT");
      assertEquals("", run(other, "TABLE pg_replication_slots"));
    }
  }

  @Test
  void damaged_commands_are_parsed_or_rejected() {
    String start = "START_REPLICATION SLOT \"s\" LOGICAL 0/1E (\"a\" 'b''c', d);";
    assertEquals(
        new ReplicationRequest.Start("s", 30, Map.of("a", "b'c", "d", "true")),
        ReplicationRequest.parse(start));
    Random random = new Random(1);
    for (int i = 0; i < 5000; i++) {
      StringBuilder text =
          new StringBuilder(
              i % 2 == 0 ? start : "CREATE_REPLICATION_SLOT s TEMPORARY LOGICAL p USE_SNAPSHOT");
      int at = random.nextInt(text.length());
      text.replace(
          at,
          at + random.nextInt(9),
          String.valueOf("\"'(),;/ x\0".charAt(random.nextInt(10)))
              .repeat(i % 100 == 0 ? 20_000 : 1));
      try {
        var _ = ReplicationRequest.parse(text.toString());
      } catch (SqlException e) {
        assertTrue(e.code().matches("42601|22P02|0A000"), e.code());
      }
    }
  }
}
