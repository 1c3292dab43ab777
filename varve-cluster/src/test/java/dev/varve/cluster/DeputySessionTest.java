package dev.varve.cluster;

import static dev.varve.cluster.SqlNodes.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Tuning;
import dev.varve.kv.ByteSize;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sessions on a follower that coordinate their own transactions, until they move to the leader.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class DeputySessionTest {
  private TestCluster cluster;
  private Connection leader;
  private Connection client;
  private String name = "client";

  @BeforeAll
  void start(@TempDir Path root) throws SQLException {
    cluster =
        new TestCluster(
            root,
            new Tuning(Duration.ofSeconds(5), Duration.ofSeconds(5), ByteSize.ofMebibytes(64)));
    cluster.sql = true;
    cluster.memory = "48MiB";
    cluster.add(0, false);
    cluster.add(1, true);
    cluster.awaitHealthy(1);
    cluster.rebalance("SHARDS 2");
    leader = connect(0, "leader");
  }

  @AfterAll
  void stop() throws SQLException {
    leader.close();
    cluster.close();
  }

  @BeforeEach
  void create() throws SQLException {
    run(
        leader,
        "DROP TABLE IF EXISTS t, plain; CREATE TABLE plain (at timestamptz); CREATE TABLE t (k int,"
            + " i int, at timestamptz DEFAULT now(), PRIMARY KEY (k, i)) DISTRIBUTE BY (k)");
    cluster.awaitBalanced();
    name += "x";
    client = connect(1, name);
  }

  @AfterEach
  void disconnect() throws SQLException {
    client.close();
  }

  private Connection connect(int node, String application) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://%s:%d/varve?user=default&sslmode=disable&prepareThreshold=1&ApplicationName=%s"
            .formatted(Nodes.HOST, cluster.node(node).pgPort().orElseThrow(), application));
  }

  private boolean hasMoved() {
    try {
      return !run(
              leader, "SELECT pid FROM pg_stat_activity WHERE application_name = '" + name + "'")
          .isEmpty();
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }

  private void assertFails(String code, String sql) {
    SQLException error = assertThrows(SQLException.class, () -> run(client, sql));
    assertEquals(code, error.getSQLState(), error::toString);
  }

  private void insert(int... keys) throws SQLException {
    try (PreparedStatement batch = client.prepareStatement("INSERT INTO t VALUES (?, ?)")) {
      for (int i = 0; i < keys.length; i++) {
        batch.setInt(1, keys[i]);
        batch.setInt(2, i);
        batch.addBatch();
      }
      batch.executeBatch();
    }
  }

  @Test
  void transactions_on_one_value_and_their_errors_stay() throws SQLException {
    insert(1, 1, 1);
    assertEquals("7", run(client, "INSERT INTO t VALUES (2, 7) RETURNING i"));
    assertFails("23505", "INSERT INTO t VALUES (2, 7)");
    assertFails("23505", "BEGIN; DELETE FROM t WHERE k = 1 AND i = 0; INSERT INTO t VALUES (1, 1)");
    assertFails("25P02", "SELECT * FROM plain");
    run(client, "ROLLBACK");
    run(
        client,
        "BEGIN ISOLATION LEVEL READ COMMITTED; UPDATE t SET i = i + 10 WHERE k = 1; SELECT * FROM t"
            + " WHERE k = 2; COMMIT");
    assertEquals("7,10,11,12", run(leader, "SELECT i FROM t ORDER BY i"));
    assertFalse(hasMoved());
    run(client, "SET follower_coordination = off");
    assertEquals("7", run(client, "SELECT i FROM t WHERE k = 2"));
    assertTrue(hasMoved());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SAVEPOINT s",
        "SET LOCAL app.x = 1",
        "LOCK t",
        "CREATE INDEX ON t (i)",
        "SELECT * FROM t"
      })
  void a_transaction_moves_with_its_changes_and_its_clock(String cause) throws SQLException {
    client.setAutoCommit(false);
    insert(1, 1);
    run(client, cause);
    assertTrue(hasMoved());
    run(client, "INSERT INTO plain VALUES (now())");
    insert(2);
    client.commit();
    assertEquals("3", run(leader, "SELECT count(*) FROM t JOIN plain USING (at)"));
  }

  @Test
  void a_batch_that_moves_halfway_stays_atomic() throws SQLException {
    run(leader, "INSERT INTO t VALUES (3, 3)");
    assertThrows(SQLException.class, () -> insert(1, 1, 2, 3));
    assertTrue(hasMoved());
    assertEquals("3", run(client, "SELECT k FROM t"));
  }

  @Test
  void a_result_that_is_fetched_in_parts_has_each_row_once() throws SQLException {
    client.setAutoCommit(false);
    insert(1, 1, 1);
    List<Integer> seen = new ArrayList<>();
    try (Statement query = client.createStatement()) {
      query.setFetchSize(1);
      for (ResultSet rows = query.executeQuery("SELECT i FROM t WHERE k = 1 ORDER BY i");
          rows.next(); ) {
        seen.add(rows.getInt(1));
        run(client, "SELECT * FROM plain");
      }
    }
    assertEquals(List.of(0, 1, 2), seen);
  }

  @Test
  void an_idle_transaction_shows_up_on_the_leader_and_can_still_commit() throws SQLException {
    client.setAutoCommit(false);
    insert(1);
    Nodes.await(() -> "it has not moved", this::hasMoved);
    client.commit();
    assertEquals("1", run(leader, "SELECT k FROM t"));
  }

  @Test
  void a_statement_whose_columns_have_changed_is_prepared_again_after_a_move() throws SQLException {
    insert(1);
    try (PreparedStatement query = client.prepareStatement("SELECT * FROM t WHERE k = 1")) {
      query.executeQuery().close();
      run(leader, "ALTER TABLE t ADD added int DEFAULT 5");
      run(client, "SELECT * FROM plain");
      try (ResultSet rows = query.executeQuery()) {
        assertTrue(rows.next());
        assertEquals(5, rows.getInt("added"));
      }
    }
  }

  @Test
  void privileges_and_policies_apply_as_soon_as_they_change() throws SQLException {
    insert(1, 1);
    run(leader, "CREATE ROLE clerk");
    run(client, "SET ROLE clerk");
    String query = "SELECT i FROM t WHERE k = 1 ORDER BY i";
    run(leader, "GRANT SELECT ON t TO clerk");
    assertEquals("0,1", run(client, query));
    run(client, "SET app.i = 1");
    run(
        leader,
        "ALTER TABLE t ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON t USING (i ="
            + " current_setting('app.i')::int)");
    assertEquals("1", run(client, query));
    run(leader, "REVOKE SELECT ON t FROM clerk");
    assertFails("42501", query);
    assertFalse(hasMoved());
  }
}
