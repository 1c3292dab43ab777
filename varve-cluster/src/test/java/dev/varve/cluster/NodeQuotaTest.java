package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.storage.Quota;
import dev.varve.server.redis.client.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `store.disk` bounds all files of a node together.
final class NodeQuotaTest {
  private static final int BOUND = 16 << 20;
  private static final int VALUE_BYTES = 40_000;

  @TempDir Path root;
  private final Random random = new Random(1);

  private String noise() {
    byte[] bytes = new byte[VALUE_BYTES / 4 * 3];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  /// Writes until the cluster rejects it, and returns the number of accepted values. They must take
  /// most of the node's share, although a burst is rejected until the logs have been released.
  private static int fill(TestCluster cluster, int bounded, IntFunction<String> write) {
    AtomicInteger count = new AtomicInteger();
    Nodes.await(
        () -> "only " + count + " values fit",
        () -> {
          for (String reply = write.apply(count.get());
              !reply.contains("store.disk");
              reply = write.apply(count.get())) {
            assertTrue(reply.matches("OK|\\[.*"), reply);
            count.incrementAndGet();
            assertTrue(cluster.usedBytes(bounded) <= BOUND, "after " + count + " values");
            // The last quarter of so small a bound covers only slow writes.
            Waits.pause(Duration.ofMillis(30));
          }
          return count.get() * VALUE_BYTES > BOUND / 16 * 10;
        });
    return count.get();
  }

  @Test
  void a_file_with_several_names_counts_once() throws IOException {
    Path file = Files.write(root.resolve("file"), new byte[1000]);
    Files.createLink(Files.createDirectory(root.resolve("snapshot")).resolve("link"), file);
    Files.write(root.resolve("snapshot/other"), new byte[100]);
    assertEquals(new Quota(1600, 1100), Quota.measure(root, 1600));
    assertEquals(100, new Quota(1600, 1100).availableBytes(1));
    assertEquals(200, new Quota(1600, 1100).availableBytes(0));
  }

  @Test
  @Tag("acceptance")
  void the_bound_of_one_replica_stops_writes_to_all_of_its_shards_until_data_is_deleted() {
    try (TestCluster cluster = new TestCluster(root)) {
      cluster.memory = "48MiB";
      cluster.add(0, false);
      cluster.disk = Integer.toString(BOUND);
      cluster.add(1, false);
      cluster.awaitHealthy(2);
      cluster.rebalance("SHARDS 3");
      int keys = fill(cluster, 1, key -> Nodes.call(cluster.port(0), "SET", "k" + key, noise()));
      assertEquals(VALUE_BYTES, cluster.call(0, "GET k" + (keys - 1)).length());

      // The stores would not compact by themselves for so few deletions.
      for (int key = 0; key < keys / 5; key++) {
        assertEquals("1", cluster.call(0, "DEL k" + key));
      }
      for (int key = 0; key < keys / 20; key++) {
        String command = "SET k" + key + " " + noise();
        Nodes.await(() -> "" + cluster.usedBytes(1), () -> cluster.call(0, command).equals("OK"));
      }
      assertEquals(Optional.empty(), cluster.node(1).failure());
    }
  }

  @Test
  @Tag("acceptance")
  void a_full_node_gives_rows_to_a_new_one_and_then_accepts_more() {
    try (TestCluster cluster = new TestCluster(root)) {
      cluster.memory = "48MiB";
      cluster.disk = Integer.toString(BOUND);
      cluster.add(0, false);
      cluster.awaitHealthy(1);
      cluster.rebalance("SHARDS 1 REPLICAS 1");
      sql(cluster, "CREATE TABLE notes (id int PRIMARY KEY, body text) DISTRIBUTE BY (id)");
      IntFunction<String> insert =
          id -> sql(cluster, "INSERT INTO notes VALUES (%d, '%s')".formatted(id, noise()));
      int rows = fill(cluster, 0, insert);

      cluster.add(1, false);
      cluster.awaitHealthy(2);
      cluster.rebalance("SHARDS 2 REPLICAS 1");
      for (int id = rows; id < rows * 5 / 4; id++) {
        int next = id;
        Nodes.await(
            () -> cluster.usedBytes(0) + " " + cluster.usedBytes(1),
            () -> !insert.apply(next).contains("store.disk"));
      }
      String count = sql(cluster, "SELECT count(*) FROM notes");
      assertTrue(count.contains("[[" + rows * 5 / 4 + "]]"), count);
    }
  }

  @Test
  @Tag("acceptance")
  void rebalancing_relieves_a_full_node_and_rejects_a_plan_that_would_fill_it() {
    try (TestCluster cluster =
        new TestCluster(
            root,
            new Tuning(
                Duration.ofSeconds(3), Duration.ofSeconds(3), TestCluster.QUICK.snapshotAfter()))) {
      cluster.memory = "48MiB";
      cluster.disk = Integer.toString(BOUND);
      cluster.add(0, false);
      cluster.awaitHealthy(1);
      cluster.rebalance("SHARDS 1 REPLICAS 1");
      int keys = fill(cluster, 0, key -> Nodes.call(cluster.port(0), "SET", "k" + key, noise()));
      cluster.disk = "0";
      cluster.add(1, false);
      cluster.awaitHealthy(2);

      cluster.rebalance("");

      for (int key = keys; key < keys * 3 / 2; key++) {
        String command = "SET k" + key + " " + noise();
        Nodes.await(
            () -> "" + cluster.node(0).replicas(), () -> cluster.call(1, command).equals("OK"));
      }
      Supplier<String> plan = () -> cluster.call(0, "CLUSTER REBALANCE REPLICAS 2 DRYRUN");
      Nodes.await(plan, () -> plan.get().contains("does not fit: " + cluster.address(0)));
    }
  }

  @Test
  @Tag("acceptance")
  void keys_and_rows_leave_a_node_on_which_even_shard_0_is_full() throws IOException {
    try (TestCluster cluster =
        new TestCluster(
            root,
            new Tuning(
                Duration.ofSeconds(3), Duration.ofSeconds(3), TestCluster.QUICK.snapshotAfter()))) {
      cluster.memory = "48MiB";
      cluster.disk = Integer.toString(BOUND);
      cluster.add(0, false);
      cluster.awaitHealthy(1);
      cluster.rebalance("SHARDS 1 REPLICAS 1");
      sql(cluster, "CREATE TABLE ordinary (id int)");
      sql(cluster, "CREATE TABLE notes (id int PRIMARY KEY) DISTRIBUTE BY (id)");
      sql(
          cluster,
          "CREATE TABLE readings (id int, at timestamp NOT NULL) TIMESERIES (at) DISTRIBUTE BY"
              + " (id)");
      sql(cluster, "INSERT INTO notes SELECT generate_series(1, 1000)");
      sql(
          cluster,
          "INSERT INTO readings SELECT g % 50, timestamp_secs(g) FROM generate_series(1, 20000) g");
      assertEquals("OK", cluster.call(0, "SET b kept"));
      cluster.disk = "0";
      cluster.add(1, false);
      cluster.awaitHealthy(2);
      cluster.rebalance("SHARDS 2 REPLICAS 1");

      Files.write(cluster.directory(0).state().resolve("ballast"), new byte[BOUND / 8 * 7]);
      Supplier<String> insert = () -> sql(cluster, "INSERT INTO ordinary VALUES (1)");
      Nodes.await(insert, () -> insert.get().contains("store.disk"));

      // Their rejected writes must not fail the migration's.
      try (ExecutorService clients = Executors.newCachedThreadPool()) {
        IntStream.range(0, 8)
            .forEach(_ ->
                clients.execute(() -> {
                  try (RespClient client = Nodes.connect(cluster.port(0))) {
                    while (!clients.isShutdown()) {
                      var _ = client.call("SET", "{b}other", "value");
                    }
                  }
                }));
        assertEquals("OK", cluster.call(0, "CLUSTER MIGRATE 0 16383 2"));
        cluster.awaitBalanced();
      }

      assertEquals("kept", cluster.call(0, "GET b"));
      String count = sql(cluster, "SELECT count(*) + (SELECT count(*) FROM readings) FROM notes");
      assertTrue(count.contains("[[21000]]"), count);
    }
  }

  private static String sql(TestCluster cluster, String statement) {
    return Nodes.call(cluster.port(0), "SQL", "RUN", statement);
  }
}
