package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Backups and recovery of shards that hold distributed tables.
final class TableBackupTest {
  @TempDir Path root;

  static Connection connect(TestCluster cluster, int node) throws SQLException {
    return DriverManager.getConnection(url(cluster.node(node).pgPort().orElseThrow()));
  }

  static String url(int port) {
    return "jdbc:postgresql://" + Nodes.HOST + ":" + port + "/varve?user=default&sslmode=disable";
  }

  /// Runs a statement on node 0, again while it is rolled back or finds no leader.
  static String sql(TestCluster cluster, String sql) {
    AtomicReference<String> outcome = new AtomicReference<>("");
    Nodes.await(
        outcome::get,
        () -> {
          try (Connection connection = connect(cluster, 0)) {
            outcome.set(SqlNodes.run(connection, sql));
            return true;
          } catch (SQLException e) {
            assertTrue(e.getSQLState().matches("40001|57P0.|25006|08..."), e::toString);
            outcome.set(e.toString());
            return false;
          }
        });
    return outcome.get();
  }

  private TestCluster create(String name) {
    TestCluster cluster = new TestCluster(root.resolve(name));
    cluster.memory = "96MiB";
    cluster.sql = true;
    return cluster;
  }

  private static void fill(TestCluster cluster, int nodes) {
    IntStream.range(0, nodes).forEach(node -> cluster.add(node, false));
    cluster.awaitHealthy(nodes);
    cluster.rebalance("SHARDS 2 REPLICAS 1");
    sql(cluster, "CREATE TABLE kinds (id int PRIMARY KEY, name text) DISTRIBUTE BY REPLICATION");
    sql(
        cluster,
        "CREATE TABLE accounts (id int PRIMARY KEY, kind int, balance int, note text) DISTRIBUTE BY"
            + " (id)");
    sql(cluster, "CREATE INDEX words ON accounts USING text (note)");
    sql(cluster, "CREATE TABLE events (id int, n int) WITH (engine = columnar) DISTRIBUTE BY (id)");
    sql(cluster, "INSERT INTO kinds VALUES (1, 'old')");
    sql(
        cluster,
        "INSERT INTO accounts SELECT i, 1, 0, 'word' || i % 2 FROM generate_series(1, 400) i");
    sql(cluster, "INSERT INTO events SELECT i, i FROM generate_series(1, 400) i");
    cluster.awaitBalanced();
  }

  private static void assertWhole(TestCluster cluster, String kind) {
    assertEquals(
        "400 80200 0",
        sql(cluster, "SELECT count(*) || ' ' || sum(id) || ' ' || sum(balance) FROM accounts"));
    assertEquals(
        "400",
        sql(
            cluster,
            "SELECT count(*) FROM accounts a JOIN events USING (id) JOIN kinds k ON k.id = kind"
                + " WHERE name = '"
                + kind
                + "'"));
    assertEquals(
        "200", sql(cluster, "SELECT count(*) FROM accounts WHERE MATCH (note) AGAINST ('word1')"));
  }

  /// Loses the data shard of node 2 or 1, whichever has one, after `changes`, and restores it.
  private void restoreOneShard(TestCluster cluster, String... changes) throws IOException {
    fill(cluster, 3);
    ReplicaStatus lost =
        cluster.node(0).replicas().stream()
            .filter(each -> each.shard() != 0 && !each.self())
            .findFirst()
            .orElseThrow();
    int node = lost.port() == cluster.port(1) ? 1 : 2;
    ClusterBackupTest.backUp(cluster, 0);
    // The shard both gains and loses slots, wherever it has them.
    List<LayoutStatus.Range> ranges = cluster.node(0).layout().slots();
    cluster.call(0, "CLUSTER MIGRATE 1000 2999 " + ranges.getLast().shard());
    cluster.call(0, "CLUSTER MIGRATE 12000 13999 " + ranges.getFirst().shard());
    Nodes.await(() -> "no migration", () -> cluster.node(0).layout().slots().size() == 6);
    cluster.awaitBalanced();
    sql(cluster, "UPDATE kinds SET name = 'new'");
    Stream.of(changes).forEach(change -> sql(cluster, change));
    cluster.stop(node);
    ClusterBackupTest.copy(cluster.backups(node), cluster.backups(0));
    String report =
        cluster.call(0, "CLUSTER RECOVER " + lost.shard() + " ACCEPT-DATA-LOSS nightly");
    assertTrue(report.startsWith("[restored shard"), report);
  }

  @Test
  @Tag("soak")
  void a_restored_shard_gets_new_tables_and_reference_rows_and_the_rows_of_its_present_slots()
      throws IOException {
    try (TestCluster cluster = create("only")) {
      restoreOneShard(cluster, "CREATE TABLE later (id int) DISTRIBUTE BY (id)");
      assertWhole(cluster, "new");
      sql(cluster, "INSERT INTO later SELECT generate_series(1, 50)");
      assertEquals("50", sql(cluster, "SELECT count(*) FROM later JOIN accounts USING (id)"));
    }
  }

  @Test
  @Tag("soak")
  void a_restored_shard_follows_changed_tables_and_indexes_its_rows() throws IOException {
    try (TestCluster cluster = create("only")) {
      restoreOneShard(
          cluster,
          "ALTER TABLE accounts ADD COLUMN level int DEFAULT 3",
          "CREATE INDEX by_kind ON accounts (kind, level)",
          "ALTER TABLE events ALTER COLUMN n TYPE text");

      assertEquals(
          "400", sql(cluster, "SELECT count(*) FROM accounts WHERE kind = 1 AND level = 3"));
      assertEquals(
          "200",
          sql(cluster, "SELECT count(*) FROM accounts WHERE MATCH (note) AGAINST ('word1')"));
      assertWhole(cluster, "new");
    }
  }
}
