package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Tuning;
import dev.varve.kv.ByteSize;
import dev.varve.server.config.ServerConfig;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/// Three nodes with the PostgreSQL protocol, and a schema with every kind of index.
final class SqlNodes {
  final List<Integer> ports = List.of(Nodes.freePort(), Nodes.freePort(), Nodes.freePort());
  private final Path root;

  SqlNodes(Path root) {
    this.root = root;
    for (int node = 0; node < ports.size(); node++) {
      Nodes.create(path(node), node == 0 ? null : path(0), false);
    }
  }

  /// Runs a node until its input ends. The property `election` is its timeout in seconds.
  static void main(String[] arguments) throws IOException {
    Duration election = Duration.ofSeconds(Long.getLong("election", 2));
    try (ClusterNode node =
        start(Path.of(arguments[0]), Integer.parseInt(arguments[1]), "off", election)) {
      Thread.ofPlatform().daemon().start(() -> printFailure(node));
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  private static void printFailure(ClusterNode node) {
    while (node.failure().isEmpty()) {
      LockSupport.parkNanos(50_000_000);
    }
    node.failure().orElseThrow().printStackTrace();
  }

  static ClusterNode start(Path node, int port) {
    return start(node, port, "off", Duration.ofSeconds(2));
  }

  static ClusterNode start(Path node, int port, String httpPort, Duration electionTimeout) {
    NodeMain.configureLogs();
    return ClusterNode.start(
        new NodeDirectory(node),
        ServerConfig.defaults()
            .with("http-port", httpPort)
            .with("pg-port", "" + port)
            .with("login-timeout", "0")
            .with("password-iterations", "1")
            .with("store.memory", "64MiB")
            .with("store.segment", "1MiB"),
        new Tuning(electionTimeout, electionTimeout.multipliedBy(2), ByteSize.ofBytes(256 << 10)));
  }

  Path path(int node) {
    return root.resolve("node-" + node);
  }

  int redisPort(int node) {
    return new NodeDirectory(path(node)).settings().address().port();
  }

  /// Retries, because a login fails if the leader changes during it.
  Connection connect(int node) {
    AtomicReference<Connection> opened = new AtomicReference<>();
    Nodes.await(
        () -> "cannot connect to node " + node,
        () -> {
          try {
            opened.set(connect(List.of(node), "any"));
            return true;
          } catch (SQLException e) {
            return false;
          }
        });
    return opened.get();
  }

  Connection connect(List<Integer> nodes, String type) throws SQLException {
    return connect(nodes, type, "varve?user=default");
  }

  Connection connect(List<Integer> nodes, String type, String login) throws SQLException {
    return DriverManager.getConnection(
        nodes.stream()
            .map(node -> Nodes.HOST + ":" + ports.get(node))
            .collect(
                Collectors.joining(
                    ",",
                    "jdbc:postgresql://",
                    "/"
                        + login
                        + "&sslmode=disable&hostRecheckSeconds=0&targetServerType="
                        + type)));
  }

  static String run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      StringJoiner values = new StringJoiner(",");
      for (ResultSet result = statement.execute(sql) ? statement.getResultSet() : null;
          result != null && result.next(); ) {
        values.add(result.getString(1));
      }
      return values.toString();
    }
  }

  /// Runs an idempotent statement on the leader, through elections.
  String onLeader(String sql) {
    AtomicReference<String> outcome = new AtomicReference<>("");
    Nodes.await(
        outcome::get,
        () -> {
          try (Connection connection = connect(List.of(0, 1, 2), "primary")) {
            outcome.set(run(connection, sql));
            return true;
          } catch (SQLException e) {
            assertTrue(e.getSQLState().matches("08...|57P01|40003|25006"), e::toString);
            outcome.set(e.toString());
            return false;
          }
        });
    return outcome.get();
  }

  /// Returns the one of these nodes that leads.
  int awaitLeader(List<Integer> nodes) {
    AtomicInteger leader = new AtomicInteger();
    Nodes.await(
        () -> "no leader",
        () ->
            nodes.stream()
                .anyMatch(
                    node -> {
                      try (Connection _ = connect(List.of(node), "primary")) {
                        leader.set(node);
                        return true;
                      } catch (SQLException e) {
                        return false;
                      }
                    }));
    return leader.get();
  }

  void createSchema() {
    onLeader(
        """
        DROP TABLE IF EXISTS docs, heat, log;
        CREATE TABLE docs (id SERIAL PRIMARY KEY, body TEXT, v VECTOR(2), p POINT, n INT UNIQUE);
        CREATE INDEX words ON docs USING text (body);
        CREATE INDEX near ON docs USING vector (v);
        CREATE INDEX place ON docs USING spatial (p);
        CREATE TABLE heat (ts TIMESTAMP, deg FLOAT) TIMESERIES(ts) WITH (engine = lsm);
        CREATE TABLE log (id BIGINT PRIMARY KEY) WITH (engine = rbtree);
        INSERT INTO docs (body, v, p, n) SELECT 'note word' || i, [i, 1], point(i, i), i FROM generate_series(1, 600) i;
        INSERT INTO heat SELECT timestamp_secs(i), i FROM generate_series(1, 2000) i
        """);
    onLeader("SELECT optimize_index('words'), optimize_index('near')");
    onLeader(
        "INSERT INTO docs (body, v, n) VALUES ('unindexed tail', [1000, 1], 0) ON CONFLICT DO"
            + " NOTHING");
  }

  /// Each query must use its index, and find rows from both its files and its unindexed tail.
  void checkIndexes() {
    Map.of(
            "words",
                List.of(
                    "SELECT n FROM docs WHERE MATCH (body) AGAINST ('word77 tail') ORDER BY n + 0",
                    "0,77"),
            "near", List.of("SELECT n FROM docs ORDER BY v <-> [900, 1] LIMIT 3", "0,600,599"),
            "place", List.of("SELECT n FROM docs WHERE st_within(p, 4.5, 4.5, 5.5, 5.5)", "5"),
            "heat", List.of("SELECT sum(deg) FROM heat WHERE ts > timestamp_secs(1998)", "3999"))
        .forEach(
            (index, query) -> {
              assertEquals(query.get(1), onLeader(query.get(0)));
              String plan = onLeader("EXPLAIN " + query.get(0));
              assertTrue(plan.contains(index), plan);
            });
  }
}
