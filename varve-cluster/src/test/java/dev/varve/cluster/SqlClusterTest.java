package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.server.redis.client.RemoteCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(900)
@Tag("slow")
final class SqlClusterTest {
  private static final List<Integer> ALL = List.of(0, 1, 2);

  @TempDir Path root;

  private static List<Integer> without(int node) {
    return ALL.stream().filter(each -> each != node).toList();
  }

  static void awaitVoters(SqlNodes nodes, int node) {
    Nodes.await(
        () -> "the nodes do not all vote",
        () -> {
          try (RemoteCluster remote =
              new RemoteCluster(Nodes.connect(nodes.redisPort(node)), null, "")) {
            return Nodes.isHealthy(remote.replicas(), ALL.size());
          } catch (RuntimeException e) {
            return false;
          }
        });
  }

  @Test
  void a_prepared_transaction_follows_the_leader() throws Exception {
    SqlNodes nodes = new SqlNodes(root);
    List<ClusterNode> running = new ArrayList<>();
    try {
      running.add(SqlNodes.start(nodes.path(0), nodes.ports.get(0)));
      nodes.onLeader("DROP TABLE IF EXISTS t; CREATE TABLE t AS SELECT 1 n");
      nodes.onLeader("BEGIN; UPDATE t SET n = 2; PREPARE TRANSACTION 'x'");
      without(0)
          .forEach(node -> running.add(SqlNodes.start(nodes.path(node), nodes.ports.get(node))));
      ALL.forEach(node -> awaitVoters(nodes, node));
      lead(nodes, 1);
      assertEquals("", nodes.onLeader("SELECT n FROM t FOR UPDATE SKIP LOCKED"));
      Nodes.await(
          () -> "the transaction stays prepared",
          () -> {
            try (Connection leader = nodes.connect(nodes.awaitLeader(ALL))) {
              SqlNodes.run(leader, "COMMIT PREPARED 'x'");
              return true;
            } catch (SQLException e) {
              return e.getSQLState().equals("42704"); // The last attempt has taken effect.
            }
          });
      assertEquals("2", nodes.onLeader("SELECT n FROM t FOR UPDATE"));
    } finally {
      running.parallelStream().forEach(ClusterNode::close);
    }
  }

  @Test
  void loads_into_new_and_filled_tables_reach_every_node_as_sorted_runs() throws Exception {
    SqlNodes nodes = new SqlNodes(root);
    List<ClusterNode> running = new ArrayList<>();
    try {
      ALL.forEach(node -> running.add(SqlNodes.start(nodes.path(node), nodes.ports.get(node))));
      ALL.forEach(node -> awaitVoters(nodes, node));
      nodes.onLeader("CREATE TABLE IF NOT EXISTS t (id int PRIMARY KEY, s text)");
      nodes.onLeader(
          "TRUNCATE t; INSERT INTO t SELECT g, repeat('x', 2000) FROM generate_series(1, 6000) g");
      lead(nodes, (nodes.awaitLeader(ALL) + 1) % ALL.size());
      assertEquals("12000000", nodes.onLeader("SELECT sum(length(s)) FROM t"));
      String more =
          "INSERT INTO t SELECT g, repeat('x', 2000) FROM generate_series(6001, 12000) g WHERE"
              + " (SELECT max(id) FROM t) = 6000";
      nodes.onLeader("CREATE INDEX IF NOT EXISTS down ON t ((-id))");
      nodes.onLeader("BEGIN; " + more + "; ROLLBACK");
      nodes.onLeader(more + "; DELETE FROM t WHERE id = 7000");
      ALL.forEach(node ->
          assertEquals("23998000", on(nodes, node, "varve", "SELECT sum(length(s)) FROM t")));
      assertEquals(1, Nodes.distinctChecksums(nodes.redisPort(0)));
      for (ClusterNode node : running) {
        Store store = node.replicas.first().data().store();
        Keyspace chunks = store.findLayerKeyspace("runs", "chunks").orElseThrow();
        Nodes.await(() -> "the chunks of the rollback remain", chunks::isEmpty);
        assertEquals(
            Set.of("btree", "catalog"), store.layerKeyspaces("sql").keySet(), "nothing was staged");
      }
    } finally {
      running.parallelStream().forEach(ClusterNode::close);
    }
  }

  @Test
  void every_node_moves_tables_that_outgrow_its_memory() throws Exception {
    SqlNodes nodes = new SqlNodes(root);
    List<ClusterNode> running = new ArrayList<>();
    try {
      ALL.forEach(node -> running.add(SqlNodes.start(nodes.path(node), nodes.ports.get(node))));
      ALL.forEach(node -> awaitVoters(nodes, node));
      nodes.onLeader("CREATE TABLE IF NOT EXISTS t (id int PRIMARY KEY, n int, s text)");
      nodes.onLeader(
          "TRUNCATE t; INSERT INTO t SELECT g, 0, repeat('x', 3000) FROM generate_series(1, 24000)"
              + " g");
      lead(nodes, (nodes.awaitLeader(ALL) + 1) % ALL.size());
      nodes.onLeader(
          "UPDATE t SET n = 1 WHERE id <= 200; UPDATE t SET s = repeat('y', 4000) WHERE id <= 100");
      for (int node : ALL) {
        Nodes.await(
            () -> "node " + node + " keeps its B+Tree",
            () ->
                on(
                        nodes,
                        node,
                        "varve",
                        "SELECT engine FROM information_schema.tables WHERE table_name = 't'")
                    .equals("lsm"));
        assertEquals("72100200", on(nodes, node, "varve", "SELECT sum(length(s) + n) FROM t"));
      }
    } finally {
      running.parallelStream().forEach(ClusterNode::close);
    }
  }

  @Test
  void the_copy_of_a_template_follows_the_leader() throws Exception {
    SqlNodes nodes = new SqlNodes(root);
    List<ClusterNode> running = new ArrayList<>();
    try {
      running.add(SqlNodes.start(nodes.path(0), nodes.ports.get(0)));
      nodes.onLeader(
          "DROP TABLE IF EXISTS t; CREATE TABLE t AS SELECT generate_series(1, 100) n; CREATE INDEX"
              + " ON t (n)");
      without(0)
          .forEach(node -> running.add(SqlNodes.start(nodes.path(node), nodes.ports.get(node))));
      ALL.forEach(node -> awaitVoters(nodes, node));
      nodes.onLeader("DROP DATABASE IF EXISTS a; CREATE DATABASE a TEMPLATE varve");
      nodes.onLeader("DELETE FROM t WHERE n > 90");
      lead(nodes, 1);
      nodes.onLeader("UPDATE t SET n = 0 WHERE n > 80");
      inCopy(nodes, 1, "DELETE FROM t WHERE n = 50");
      nodes.onLeader("DROP TABLE IF EXISTS t");
      ALL.forEach(node -> assertEquals("5000", inCopy(nodes, node, "SELECT sum(n) FROM t")));
    } finally {
      running.parallelStream().forEach(ClusterNode::close);
    }
  }

  private static String inCopy(SqlNodes nodes, int node, String sql) {
    return on(nodes, node, "a", sql);
  }

  private static String on(SqlNodes nodes, int node, String database, String sql) {
    AtomicReference<String> outcome = new AtomicReference<>("");
    Nodes.await(
        outcome::get,
        () -> {
          try (Connection copy =
              nodes.connect(
                  List.of(node),
                  "any",
                  database + "?user=default&options=-c%20follower_reads=linearizable")) {
            outcome.set(SqlNodes.run(copy, sql));
            return true;
          } catch (SQLException e) {
            outcome.set(e.toString());
            return false;
          }
        });
    return outcome.get();
  }

  /// The second and third nodes join after the tables exist, so they receive a snapshot.
  @Test
  void tables_and_indexes_follow_the_leader() throws Exception {
    SqlNodes nodes = new SqlNodes(root);
    List<ClusterNode> running = new ArrayList<>();
    try {
      running.add(SqlNodes.start(nodes.path(0), nodes.ports.get(0)));
      nodes.createSchema();
      nodes.onLeader(
          "DROP TABLE IF EXISTS facts; CREATE TABLE facts WITH (engine = columnar) AS SELECT i,"
              + " md5(i::text) s FROM generate_series(1, 1000) i");
      without(0)
          .forEach(node -> running.add(SqlNodes.start(nodes.path(node), nodes.ports.get(node))));
      ALL.forEach(node -> awaitVoters(nodes, node));
      nodes.onLeader(
          "DROP SCHEMA IF EXISTS app CASCADE; CREATE SCHEMA app; CREATE TYPE app.e AS ENUM ('x');"
              + " CREATE TABLE app.t AS SELECT 'x'::app.e");
      nodes.onLeader("ALTER DATABASE varve SET app.region = 'north'");
      nodes.onLeader(
          "DELETE FROM facts WHERE i > 990; INSERT INTO facts SELECT i, md5(i::text)"
              + " FROM generate_series(1001, 2000) i");
      int first = nodes.awaitLeader(ALL);
      try (Connection old = nodes.connect(first)) {
        try {
          SqlNodes.run(old, "CREATE TEMP VIEW mine AS SELECT * FROM app.t");
          SqlNodes.run(old, "BEGIN; INSERT INTO log VALUES (1)");
        } catch (SQLException e) {
          assertTrue(e.getSQLState().matches("57P01|25006"), e::toString);
        }
        lead(nodes, (first + 1) % ALL.size());
        assertThrows(
            SQLException.class, () -> SqlNodes.run(old, "INSERT INTO log VALUES (2); COMMIT"));
      }
      assertEquals("", nodes.onLeader("SELECT * FROM log"));
      assertEquals("x", nodes.onLeader("SELECT * FROM app.t"));
      assertEquals("1990", nodes.onLeader("SELECT count(*) FROM facts WHERE s = md5(i::text)"));
      assertEquals("north", nodes.onLeader("SELECT current_setting('app.region')"));
      // The former leader's temporary view would prevent this.
      nodes.onLeader("DROP TABLE IF EXISTS app.t");
      nodes.checkIndexes();
      nodes.onLeader(
          "ALTER TABLE docs ADD IF NOT EXISTS extra INT DEFAULT 7; INSERT INTO docs (body, n)"
              + " VALUES ('later', 601) ON CONFLICT DO NOTHING");
      lead(nodes, first);
      assertEquals(
          "7", nodes.onLeader("SELECT extra FROM docs WHERE MATCH (body) AGAINST ('later')"));
      nodes.onLeader("INSERT INTO docs (n) VALUES (602) ON CONFLICT (n) DO NOTHING");
      assertEquals("603", nodes.onLeader("SELECT count(DISTINCT id) FROM docs"));
      catalogObjectsFollowTheLeader(nodes, first);
      Nodes.call(nodes.redisPort(first), "ACL", "SETUSER", "ann");
      nodes.onLeader("GRANT SELECT ON docs TO ann");
      Nodes.call(nodes.redisPort(first), "ACL", "DELUSER", "ann");
      assertEquals("OK", Nodes.call(nodes.redisPort(first), "ACL", "SETUSER", "ann"));
      String holders = nodes.onLeader("SELECT relacl FROM pg_class WHERE relname = 'docs'");
      assertTrue(holders.contains("ann (deleted 1)"), holders);
      assertEquals(1, Nodes.distinctChecksums(nodes.redisPort(0)));
    } finally {
      running.parallelStream().forEach(ClusterNode::close);
    }
  }

  /// Leadership moves away from `first`, and returns to it.
  private static void catalogObjectsFollowTheLeader(SqlNodes nodes, int first) throws SQLException {
    nodes.onLeader(
        """
        DROP SCHEMA IF EXISTS shop CASCADE;
        CREATE SCHEMA shop;
        DROP DATABASE IF EXISTS other;
        DROP ROLE IF EXISTS app;
        CREATE USER app PASSWORD 'secret';
        CREATE DATABASE other OWNER app;
        SELECT lo_from_bytea(5, 'large') WHERE NOT EXISTS (TABLE pg_largeobject_metadata);
        CREATE TYPE shop.size AS ENUM ('small', 'large');
        CREATE DOMAIN shop.amount AS INT CHECK (VALUE > 0);
        CREATE SEQUENCE shop.tickets;
        CREATE TABLE shop.stock (size shop.size, tags TEXT[], doc JSONB, host INET, code CHAR(3),
          n shop.amount UNIQUE DEFERRABLE INITIALLY DEFERRED, PRIMARY KEY (size, tags, doc, host, code));
        INSERT INTO shop.stock VALUES ('large', '{a}', '[1]', '::1', 'x', 1), ('small', '{}', '2', '::2', 'y', 2);
        CREATE MATERIALIZED VIEW shop.total AS SELECT sum(n) FROM shop.stock;
        CREATE TABLE shop.sales TIMESERIES(ts) AS SELECT timestamp_secs(i) ts FROM generate_series(1, 300) i;
        CREATE MATERIALIZED VIEW shop.sold WITH (continuous) AS
          SELECT time_bucket('1m', ts), count(*) FROM shop.sales GROUP BY 1;
        REFRESH MATERIALIZED VIEW shop.sold;
        ALTER TABLE shop.sales SET (ttl = '1 day', confirm);
        INSERT INTO shop.sales VALUES (timestamp_secs(5));
        ALTER DATABASE varve SET search_path = public, shop
        """);
    long ticket = Long.parseLong(nodes.onLeader("SELECT nextval('tickets')"));
    try (Connection old = nodes.connect(first)) {
      try {
        SqlNodes.run(old, "CREATE TEMP TABLE scratch AS SELECT 1 AS n");
        SqlNodes.run(old, "DECLARE held CURSOR WITH HOLD FOR TABLE scratch");
      } catch (SQLException e) {
        assertTrue(e.getSQLState().matches("57P01|40003|25006"), e::toString);
      }
      lead(nodes, (first + 1) % ALL.size());
      assertThrows(SQLException.class, () -> SqlNodes.run(old, "TABLE scratch"));
      assertEquals("", nodes.onLeader("SELECT oid FROM pg_class WHERE relname = 'scratch'"));
      assertEquals("301", nodes.onLeader("SELECT sum(count) FROM shop.sold"));
    }
    long later = Long.parseLong(nodes.onLeader("SELECT nextval('tickets')"));
    assertTrue(later > ticket);
    assertEquals("large", nodes.onLeader("SELECT encode(lo_get(5), 'escape')"));
    for (String type : List.of("primary", "secondary")) {
      Nodes.await(
          () -> "the role cannot log in to a " + type,
          () -> {
            try (Connection app = nodes.connect(ALL, type, "other?user=app&password=secret")) {
              return SqlNodes.run(app, "SELECT current_database()").equals("other");
            } catch (SQLException e) {
              return false;
            }
          });
    }
    nodes.onLeader(
        """
        MERGE INTO stock s USING (VALUES ('large'::size, 2), ('small', 3)) v(size, n)
          ON s.size = v.size WHEN MATCHED THEN UPDATE SET n = v.n;
        REFRESH MATERIALIZED VIEW total
        """);
    lead(nodes, first);
    assertTrue(Long.parseLong(nodes.onLeader("SELECT nextval('tickets')")) > later);
    assertEquals("5", nodes.onLeader("TABLE total"));
    assertEquals(
        "(small,{},2,::2,\"y  \",3),(large,{a},[1],::1,\"x  \",2)",
        nodes.onLeader("SELECT s FROM stock s ORDER BY size"));
    assertEquals("amount", nodes.onLeader("SELECT pg_typeof(1::amount)"));
  }

  static void lead(SqlNodes nodes, int node) {
    Nodes.await(
        () -> "no handover",
        () ->
            Nodes.call(
                    nodes.redisPort(node),
                    "CLUSTER",
                    "TRANSFER",
                    Nodes.HOST + ":" + nodes.redisPort(node))
                .equals("OK"));
  }

  @Test
  @Tag("acceptance")
  void a_paused_leader_returns_nothing_stale_and_a_killed_one_loses_no_committed_row()
      throws Exception {
    SqlNodes nodes = new SqlNodes(root);
    List<Process> processes = ALL.stream().map(node -> spawn(nodes, node)).toList();
    ExecutorService threads = Executors.newCachedThreadPool();
    AtomicBoolean writing = new AtomicBoolean(true);
    try {
      ALL.forEach(node -> awaitVoters(nodes, node));
      nodes.createSchema();
      pauseLeader(nodes, processes, threads);
      Set<Long> committed = ConcurrentHashMap.newKeySet();
      AtomicLong ids = new AtomicLong();
      List<Future<?>> writers =
          IntStream.range(0, 4)
              .<Future<?>>mapToObj(_ -> threads.submit(() -> write(nodes, writing, ids, committed)))
              .toList();
      Nodes.await(() -> "no writes", () -> committed.size() > 200);
      processes.get(nodes.awaitLeader(ALL)).destroyForcibly().waitFor();
      int before = committed.size();
      Nodes.await(() -> "no writes after the kill", () -> committed.size() > before + 200);
      writing.set(false);
      for (Future<?> writer : writers) {
        writer.get();
      }
      Set<Long> stored =
          Stream.of(nodes.onLeader("SELECT id FROM log").split(",", -1))
              .map(Long::valueOf)
              .collect(Collectors.toSet());
      assertTrue(stored.containsAll(committed));
      assertTrue(stored.stream().allMatch(id -> stored.contains(-id)), "a transaction was split");
      nodes.checkIndexes();
      String hosts =
          nodes.ports.stream()
              .map(port -> Nodes.HOST + ":" + port)
              .collect(Collectors.joining(","));
      for (String wanted : List.of("read-write", "primary")) {
        Path output = root.resolve(wanted);
        Nodes.await(
            () -> "psql finds no leader",
            () ->
                ProcessCluster.spawn(
                            List.of(
                                "psql",
                                "-XAtc",
                                "SELECT count(*) FROM docs",
                                "postgresql://default@"
                                    + hosts
                                    + "/varve?target_session_attrs="
                                    + wanted),
                            output)
                        .onExit()
                        .join()
                        .exitValue()
                    == 0);
        assertEquals("601", Files.readAllLines(output).getLast());
      }
    } finally {
      writing.set(false);
      processes.forEach(process -> process.destroyForcibly().onExit().join());
      threads.close();
    }
  }

  /// The property `rows` sets the size; each node has a heap of 256 MB.
  @Test
  @Tag("soak")
  @Timeout(7200)
  void a_transaction_larger_than_memory_outlives_a_leader_that_was_applying_it() throws Exception {
    long rows = Long.getLong("rows", 1_000_000);
    SqlNodes nodes = new SqlNodes(root);
    // An election on a busy machine would abort minutes of work.
    List<Process> processes = ALL.stream().map(node -> spawn(nodes, node, 4, 20)).toList();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      ALL.forEach(node -> awaitVoters(nodes, node));
      nodes.onLeader("CREATE TABLE big (id INT PRIMARY KEY, n INT); CREATE INDEX ON big (n)");
      int leader = nodes.awaitLeader(ALL);
      try (Connection writer = nodes.connect(leader);
          Connection reader = nodes.connect(leader)) {
        SqlNodes.run(
            writer,
            "INSERT INTO big SELECT i, i * 7 % 1000 FROM generate_series(1, " + rows + ") i");
        Future<String> update =
            threads.submit(() -> SqlNodes.run(writer, "UPDATE big SET n = n + 1000"));
        String ends = "SELECT n / 1000 FROM big WHERE id IN (1, " + rows + ")";
        String seen = "0,0";
        while (seen.equals("0,0") && update.state() != Future.State.FAILED) {
          LockSupport.parkNanos(20_000_000);
          seen = SqlNodes.run(reader, ends);
        }
        assertEquals("1,1", seen);
        processes.get(leader).destroyForcibly().waitFor();
      }
      assertEquals("" + rows, nodes.onLeader("SELECT count(*) FROM big WHERE n + 0 >= 1000"));
      assertEquals("", nodes.onLeader("SELECT id FROM big WHERE n < 1000 ORDER BY n LIMIT 1"));
      nodes.onLeader("UPDATE big SET n = 5000");
      assertEquals("" + rows, nodes.onLeader("SELECT count(*) FROM big WHERE n = 5000"));
    } finally {
      processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
  }

  /// The query waits in the socket, so the leader runs it as soon as it wakes up.
  private void pauseLeader(SqlNodes nodes, List<Process> processes, ExecutorService threads)
      throws Exception {
    int leader = nodes.awaitLeader(ALL);
    try (Connection old = nodes.connect(leader)) {
      Supplier<String> read =
          () -> {
            try {
              return SqlNodes.run(old, "SELECT count(*) FROM log");
            } catch (SQLException e) {
              return "failed";
            }
          };
      assertTrue(read.get().matches("0|failed"));
      signal("STOP", processes.get(leader));
      Nodes.await(
          () -> "no new leader",
          () -> {
            try (Connection next = nodes.connect(without(leader), "primary")) {
              return SqlNodes.run(next, "INSERT INTO log VALUES (0) ON CONFLICT DO NOTHING")
                  .isEmpty();
            } catch (SQLException e) {
              return false;
            }
          });
      Future<String> answer = threads.submit(read::get);
      signal("CONT", processes.get(leader));
      assertNotEquals("0", answer.get());
    }
    ALL.forEach(node -> awaitVoters(nodes, node));
  }

  private static void write(
      SqlNodes nodes, AtomicBoolean writing, AtomicLong ids, Set<Long> committed) {
    while (writing.get()) {
      try (Connection connection = nodes.connect(ALL, "primary")) {
        while (writing.get()) {
          long id = ids.incrementAndGet();
          SqlNodes.run(
              connection,
              "BEGIN; INSERT INTO log VALUES ("
                  + id
                  + "); INSERT INTO log VALUES (-"
                  + id
                  + "); COMMIT");
          committed.add(id);
        }
      } catch (SQLException e) {
        assertTrue(e.getSQLState().matches("08...|57P01|40003|25006"), e::toString);
        LockSupport.parkNanos(100_000_000);
      }
    }
  }

  private Process spawn(SqlNodes nodes, int node) {
    return spawn(nodes, node, 1, 2);
  }

  private Process spawn(SqlNodes nodes, int node, int compilerTier, int electionSeconds) {
    return ProcessCluster.spawn(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:TieredStopAtLevel=" + compilerTier,
            "-Delection=" + electionSeconds,
            "-XX:+UseSerialGC",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-cp",
            System.getProperty("java.class.path"),
            SqlNodes.class.getName(),
            nodes.path(node).toString(),
            "" + nodes.ports.get(node)),
        root.resolve("node-" + node + ".log"));
  }

  private void signal(String name, Process process) {
    ProcessCluster.spawn(
            List.of("sh", "-c", "kill -" + name + " " + process.pid()), root.resolve("signals.log"))
        .onExit()
        .join();
  }
}
