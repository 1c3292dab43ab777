package dev.varve.cluster;

import static dev.varve.cluster.SqlNodes.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.redis.client.RemoteSql;
import dev.varve.server.redis.client.RespClient;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import java.io.StringReader;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;
import org.postgresql.replication.PGReplicationStream;
import org.postgresql.util.PSQLException;

/// SQL through a node that does not lead: forwarded sessions, and reads of its own copy.
@Tag("acceptance")
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class AnyNodeTest {
  private static final List<Integer> ALL = List.of(0, 1, 2);
  private static final List<ClusterNode> RUNNING = new ArrayList<>();
  private static final List<Integer> HTTP = new ArrayList<>();

  @TempDir static Path root;
  private static SqlNodes nodes;
  private int leader;
  private int follower;

  @BeforeAll
  static void start() {
    nodes = new SqlNodes(root);
    for (int node : ALL) {
      HTTP.add(Nodes.freePort());
      RUNNING.add(
          SqlNodes.start(
              nodes.path(node), nodes.ports.get(node), "" + HTTP.get(node), Duration.ofSeconds(5)));
    }
    ALL.forEach(node -> SqlClusterTest.awaitVoters(nodes, node));
    nodes.createSchema();
  }

  @AfterAll
  static void stop() {
    RUNNING.parallelStream().forEach(ClusterNode::close);
  }

  @BeforeEach
  void findRoles() {
    leader = nodes.awaitLeader(ALL);
    follower = (leader + 1) % ALL.size();
  }

  private Connection reader(String mode) throws SQLException {
    return nodes.connect(
        List.of(follower), "any", "varve?user=default&options=-c%20follower_reads=" + mode);
  }

  /// Logins and stale reads see only what the follower has applied.
  private void awaitFollower() throws SQLException {
    try (Connection reader = reader("linearizable")) {
      run(reader, "SELECT count(*) FROM log");
    }
  }

  private boolean isOnLeader(Connection connection) throws SQLException {
    int pid = connection.unwrap(PGConnection.class).getBackendPID();
    return nodes.onLeader("SELECT count(*) FROM pg_stat_activity WHERE pid = " + pid).equals("1");
  }

  private static String state(Connection connection, String sql) {
    return assertThrows(SQLException.class, () -> run(connection, sql)).getSQLState();
  }

  private static <T> FutureTask<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  @Test
  void a_forwarded_session_has_transactions_copy_cursors_and_temporary_tables() throws Exception {
    try (Connection client = nodes.connect(follower)) {
      run(client, "SET app.tenant = 'north'; SET TIME ZONE -7; SET datestyle = 'ISO, DMY'");
      assertEquals("on", run(client, "SHOW transaction_read_only"));
      assertFalse(isOnLeader(client));
      run(client, "CREATE TEMP TABLE notes (id INT PRIMARY KEY, body TEXT)");
      assertTrue(isOnLeader(client));
      assertEquals(
          "north 1969-12-31 17:00:00-07 ISO, DMY true",
          run(
              client,
              "SELECT current_setting('app.tenant') || ' ' || to_timestamp(0)::text || ' ' ||"
                  + " current_setting('datestyle') || ' ' || pg_is_in_recovery()"));
      String rows =
          IntStream.range(0, 3000)
              .mapToObj(i -> i + "\t" + "x".repeat(200) + "\n")
              .collect(Collectors.joining());
      var copy = client.unwrap(PGConnection.class).getCopyAPI();
      assertEquals(3000, copy.copyIn("COPY notes FROM STDIN", new StringReader(rows)));
      StringWriter back = new StringWriter();
      copy.copyOut("COPY notes TO STDOUT", back);
      assertEquals(rows, back.toString());
      run(client, "BEGIN; DELETE FROM notes WHERE id < 5; DECLARE c CURSOR FOR TABLE notes");
      assertEquals("5,6", run(client, "FETCH 2 FROM c"));
      run(client, "ROLLBACK");
      assertEquals("3000", run(client, "SELECT count(*) FROM notes"));
    }
    Nodes.await(
        () -> "the session stays on the leader",
        () -> nodes.onLeader("SELECT oid FROM pg_class WHERE relname = 'notes'").isEmpty());
  }

  @Test
  void notifications_and_cancel_requests_cross_nodes() throws Exception {
    try (Connection client = reader("linearizable")) {
      run(client, "LISTEN news");
      nodes.onLeader("NOTIFY news, 'hello'");
      PGNotification[] received = client.unwrap(PGConnection.class).getNotifications(0);
      assertEquals("hello", received[0].getParameter());
      FutureTask<String> sleeping = inBackground(() -> state(client, "SELECT pg_sleep(500)"));
      while (!sleeping.isDone()) {
        client.unwrap(PGConnection.class).cancelQuery();
      }
      assertEquals("57014", sleeping.get());
    }
  }

  @Test
  void a_session_keeps_its_user_and_role() throws Exception {
    nodes.onLeader(
        "DROP ROLE IF EXISTS ann, clerk; CREATE ROLE clerk; CREATE USER ann PASSWORD 'secret' IN"
            + " ROLE clerk; ALTER ROLE ann SET follower_reads = linearizable");
    awaitFollower();
    String login = "varve?user=ann&password=secret";
    try (Connection ann = nodes.connect(List.of(follower), "secondary", login)) {
      run(ann, "SET ROLE clerk");
      // A follower checks its sessions' users after each change of the server's data.
      assertEquals("OK", Nodes.call(nodes.redisPort(leader), "ACL", "SETUSER", "bystander"));
      Thread.sleep(500);
      assertEquals("42501", state(ann, "TABLE docs"));
      assertFalse(isOnLeader(ann));
      assertEquals("42501", state(ann, "DELETE FROM docs"));
      assertTrue(isOnLeader(ann));
      assertEquals("ann clerk", run(ann, "SELECT session_user || ' ' || current_user"));
    }
    assertThrows(SQLException.class, () -> nodes.connect(List.of(follower), "any", login + "x"));
  }

  @Test
  void a_follower_reads_each_acknowledged_change_from_its_own_copy() throws Exception {
    try (Connection writer = nodes.connect(leader);
        Connection reader = reader("linearizable")) {
      run(writer, "CREATE TABLE fresh (id SERIAL PRIMARY KEY, body TEXT, v VECTOR(2))");
      run(writer, "CREATE INDEX fresh_words ON fresh USING text (body)");
      run(writer, "CREATE INDEX ON fresh USING vector (v)");
      run(writer, "CREATE TABLE beats (ts TIMESTAMP, robot INT) TIMESERIES(ts)");
      for (int i = 1; i <= 12; i++) {
        run(writer, "INSERT INTO fresh (body, v) VALUES ('word" + i + "', [" + i + ", 0])");
        run(writer, "INSERT INTO beats VALUES (timestamp_secs(" + i + "), 1)");
        if (i % 5 == 0) {
          run(writer, "SELECT optimize_index('fresh_words')");
          run(writer, "ALTER TABLE fresh ADD c" + i + " INT DEFAULT " + i);
          assertEquals("" + i, run(reader, "SELECT max(c" + i + ") FROM fresh"));
        }
        for (String query :
            List.of(
                "SELECT count(*) FROM fresh",
                "SELECT id FROM fresh WHERE MATCH (body) AGAINST ('word" + i + "')",
                "SELECT id FROM fresh ORDER BY v <-> [99, 0] LIMIT 1",
                "SELECT last_value FROM pg_sequences WHERE sequencename = 'fresh_id_seq'",
                "SELECT extract(epoch FROM ts)::int FROM (SELECT DISTINCT ON (robot) ts FROM beats"
                    + " ORDER BY robot, ts DESC) newest")) {
          assertEquals("" + i, run(reader, query), query);
        }
      }
      run(reader, "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
      assertEquals("12", run(reader, "SELECT count(*) FROM fresh"));
      run(writer, "DROP TABLE fresh, beats");
      assertEquals("3", run(reader, "SELECT id FROM fresh WHERE MATCH (body) AGAINST ('word3')"));
      reader.setAutoCommit(false);
      try (PreparedStatement portal = reader.prepareStatement("SELECT id FROM fresh ORDER BY id")) {
        portal.setFetchSize(1);
        try (ResultSet rows = portal.executeQuery()) {
          assertTrue(rows.next());
          assertTrue(rows.next());
          assertEquals(2, rows.getInt(1));
          assertEquals("1", run(reader, "SELECT count(*) FROM pg_cursors WHERE name <> ''"));
        }
      }
      assertEquals("25006", state(reader, "DELETE FROM log"));
      run(reader, "ROLLBACK");
      reader.setAutoCommit(true);
      assertEquals("42P01", state(reader, "TABLE fresh"));
      assertFalse(isOnLeader(reader));
    }
  }

  @Test
  void a_reader_moves_with_its_prepared_statements_when_a_query_needs_the_leader()
      throws Exception {
    nodes.onLeader("CREATE SEQUENCE IF NOT EXISTS tickets");
    awaitFollower();
    for (String query :
        List.of(
            "SELECT nextval('tickets') > 0",
            "SELECT pg_try_advisory_xact_lock(1)",
            "SELECT pg_notify('news', '') IS NULL OR true",
            "SELECT true FROM docs WHERE n = 1 FOR UPDATE")) {
      try (Connection client = reader("stale");
          PreparedStatement kept = client.prepareStatement("SELECT ?::int + 1")) {
        for (int i = 0; i < 8; i++) {
          if (i == 6) {
            assertFalse(isOnLeader(client));
            // In a transaction, the driver does not prepare a missing statement again.
            assertEquals("t", run(client, query), query);
            assertTrue(isOnLeader(client));
            client.setAutoCommit(false);
          }
          kept.setInt(1, i);
          try (ResultSet rows = kept.executeQuery()) {
            assertTrue(rows.next());
            assertEquals(i + 1, rows.getInt(1));
          }
        }
      }
    }
  }

  @Test
  void a_script_stays_one_transaction_and_keeps_its_error_positions() throws Exception {
    String login = "varve?user=default&preferQueryMode=simple";
    String script =
        "SET app.n = 'é'; SET LOCAL app.m = 1; INSERT INTO log VALUES (7); TABLE absent";
    try (Connection client = nodes.connect(List.of(follower), "any", login)) {
      PSQLException error = assertThrows(PSQLException.class, () -> run(client, script));
      assertEquals(script.indexOf("absent") + 1, error.getServerErrorMessage().getPosition());
      assertEquals("", run(client, "SELECT id FROM log WHERE id = 7"));
    }
  }

  private static Object first(RemoteSql session, String sql) {
    try (SqlResult result = session.execute(sql)) {
      Object[] row = result.next();
      return row == null ? null : row[0];
    }
  }

  @Test
  void the_redis_command_reads_locally_and_forwards() throws Exception {
    try (RemoteSql session =
        new RemoteSql(() -> Nodes.connect(nodes.redisPort(follower)), null, "")) {
      first(session, "SET follower_reads = linearizable");
      assertEquals(601L, first(session, "SELECT count(*) FROM docs"));
      String sessions = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'shell'";
      first(session, "SET application_name = shell");
      assertEquals("0", nodes.onLeader(sessions));
      first(session, "SELECT 1; BEGIN; INSERT INTO log VALUES (8)");
      assertEquals("1", nodes.onLeader(sessions));
      assertEquals(8L, first(session, "SELECT id FROM log WHERE id = 8"));
      first(session, "ROLLBACK");
      assertNull(first(session, "SELECT id FROM log WHERE id = 8"));
      FutureTask<SqlException> sleeping =
          inBackground(
              () -> assertThrows(SqlException.class, () -> first(session, "SELECT pg_sleep(500)")));
      while (!sleeping.isDone()) {
        session.cancel();
      }
      assertEquals("57014", sleeping.get().code());
    }
  }

  @Test
  void killing_a_forwarded_script_on_the_leader_ends_its_statement() throws Exception {
    try (RemoteSql session =
            new RemoteSql(() -> Nodes.connect(nodes.redisPort(follower)), null, "");
        RespClient admin = Nodes.connect(nodes.redisPort(leader))) {
      FutureTask<SqlException> sleeping =
          inBackground(
              () -> assertThrows(SqlException.class, () -> first(session, "SELECT pg_sleep(501)")));
      String running = "SELECT count(*) FROM pg_stat_activity WHERE query = 'SELECT pg_sleep(501)'";
      Nodes.await(() -> "the statement has not started", () -> nodes.onLeader(running).equals("1"));
      admin.call("CLIENT", "KILL", "TYPE", "normal");
      var _ = sleeping.get();
      Nodes.await(() -> "the statement still runs", () -> nodes.onLeader(running).equals("0"));
    }
  }

  @Test
  void the_workbench_keeps_its_session_on_the_leader() throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      String reply = "";
      for (String sql :
          List.of(
              "BEGIN; CREATE TEMP TABLE seen AS SELECT 41 n", "SELECT n + 1 FROM seen; ROLLBACK")) {
        reply =
            http.send(
                    HttpRequest.newBuilder(
                            URI.create(
                                "http://" + Nodes.HOST + ":" + HTTP.get(follower) + "/api/sql"))
                        .header("Content-Type", "application/json")
                        .POST(
                            HttpRequest.BodyPublishers.ofString(
                                "{\"session\":\"tab\",\"sql\":\"" + sql + "\"}"))
                        .build(),
                    HttpResponse.BodyHandlers.ofString())
                .body();
      }
      assertTrue(reply.contains("[[\"42\"]]"), reply);
    }
  }

  @Test
  void a_follower_passes_the_line_protocol_to_the_leader() throws Exception {
    String url = "http://" + Nodes.HOST + ":" + HTTP.get(follower) + "/api/v2/write?precision=s";
    try (HttpClient http = HttpClient.newHttpClient();
        Connection reader = reader("linearizable");
        PreparedStatement sum =
            reader.prepareStatement("SELECT sum(deg + extract(epoch FROM ts)) FROM lines")) {
      HttpResponse<String> reply =
          http.send(
              HttpRequest.newBuilder(URI.create(url))
                  .POST(HttpRequest.BodyPublishers.ofString("lines deg=2i 40"))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      assertEquals(204, reply.statusCode(), reply.body());
      try (var rows = sum.executeQuery()) {
        assertTrue(rows.next());
        assertEquals(42, rows.getInt(1));
      }
    }
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void a_replication_slot_streams_through_a_follower_after_a_change_of_leader() throws Exception {
    nodes.onLeader("CREATE TABLE fed (id int PRIMARY KEY, v text)");
    nodes.onLeader("SELECT pg_create_logical_replication_slot('s', 'test_decoding')");
    nodes.onLeader("INSERT INTO fed VALUES (1, repeat('x', 300000))");
    SqlClusterTest.lead(nodes, follower);
    assertEquals(follower, nodes.awaitLeader(ALL));
    nodes.onLeader("DELETE FROM fed");
    String login =
        "varve?user=default&replication=database&preferQueryMode=simple&assumeMinServerVersion=15";
    try (Connection client = nodes.connect(List.of(leader), "any", login);
        PGReplicationStream stream =
            client
                .unwrap(PGConnection.class)
                .getReplicationAPI()
                .replicationStream()
                .logical()
                .withSlotName("s")
                .withSlotOption("include-xids", false)
                .start()) {
      for (String change :
          List.of(
              "INSERT: id[integer]:1 v[text]:'" + "x".repeat(300_000) + "'",
              "DELETE: id[integer]:1")) {
        for (String line : List.of("BEGIN", "table public.fed: " + change, "COMMIT")) {
          assertEquals(line, UTF_8.decode(stream.read()).toString());
        }
      }
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void a_new_leader_keeps_its_readers_and_ends_forwarded_transactions() throws Exception {
    try (Connection forwarded = nodes.connect(follower);
        Connection reader = reader("linearizable");
        PreparedStatement count = reader.prepareStatement("SELECT count(*) FROM log")) {
      for (int i = 0; i < 6; i++) {
        count.executeQuery().close();
      }
      run(forwarded, "BEGIN; INSERT INTO log VALUES (9)");
      SqlClusterTest.lead(nodes, follower);
      assertEquals(follower, nodes.awaitLeader(ALL));
      assertTrue(state(forwarded, "COMMIT").matches("57P01|08006"));
      run(reader, "INSERT INTO log VALUES (10)");
      try (ResultSet rows = count.executeQuery()) {
        assertTrue(rows.next());
        assertEquals(1, rows.getInt(1));
      }
    }
    follower = leader;
    try (Connection reader = reader("linearizable")) {
      assertEquals("10", run(reader, "TABLE log"));
    }
  }
}
