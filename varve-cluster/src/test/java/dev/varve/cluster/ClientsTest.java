package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Waits;
import dev.varve.server.cluster.ReplicaStatus;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode.NodeFlag;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.exceptions.JedisException;

/// Runs cluster clients through a leader kill, a rolling restart and resizing. Needs `redis-cli`.
@Tag("acceptance")
final class ClientsTest {
  private static final List<Logger> LOGS =
      Stream.of("io.lettuce", "redis.clients").map(Logger::getLogger).toList();

  private final Map<String, Set<String>> acknowledged = new ConcurrentHashMap<>();
  private final Queue<String> errors = new ConcurrentLinkedQueue<>();

  @Test
  void clients_find_each_new_leader_and_lose_no_write(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
    LOGS.forEach(log -> log.setLevel(Level.OFF));
    try (ProcessCluster cluster = new ProcessCluster(directory, ProcessCluster.LIGHT, null)) {
      int seed = cluster.port((cluster.awaitHealthy() + 1) % 3);
      try (var jedis =
              redis.clients.jedis.RedisClusterClient.create(new HostAndPort(Nodes.HOST, seed));
          RedisClusterClient lettuce = lettuce(seed);
          var connection = lettuce.connect();
          ExecutorService writers = Executors.newCachedThreadPool()) {
        write(writers, "jedis", item -> jedis.sadd("jedis", item) >= 0);
        write(writers, "lettuce", item -> connection.sync().sadd("lettuce", item) >= 0);
        write(
            writers,
            "cli",
            item ->
                cluster.members.stream().anyMatch(node -> addWithCli(cluster.port(node), item)));
        disturb(cluster);
      }

      acknowledged.forEach(
          (key, items) ->
              assertTrue(
                  new HashSet<>(List.of(Nodes.call(seed, "SMEMBERS", key).split("\\D+", -1)))
                      .containsAll(items),
                  key));
    }
  }

  @Test
  void a_cluster_grows_to_five_nodes_and_back_and_loses_no_write(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
    LOGS.forEach(log -> log.setLevel(Level.OFF));
    try (ProcessCluster cluster = new ProcessCluster(directory, ProcessCluster.LIGHT, null)) {
      cluster.rebalance("SHARDS 3");
      int seed = cluster.port(0);
      try (var jedis =
              redis.clients.jedis.RedisClusterClient.create(new HostAndPort(Nodes.HOST, seed));
          RedisClusterClient lettuce = lettuce(seed);
          var connection = lettuce.connect();
          ExecutorService writers = Executors.newCachedThreadPool()) {
        write(writers, "jedis", item -> jedis.set("jedis" + item, item).equals("OK"));
        write(
            writers, "lettuce", item -> connection.sync().set("lettuce" + item, item).equals("OK"));
        awaitProgress();
        List.of(3, 4).forEach(cluster::add);
        cluster.rebalance("SHARDS 5");
        assertEquals(
            Collections.nCopies(5, 3L),
            List.copyOf(
                cluster.view(0).stream()
                    .filter(each -> each.shard() != 0)
                    .collect(Collectors.groupingBy(ReplicaStatus::id, Collectors.counting()))
                    .values()));
        awaitProgress();
        cluster.rebalance("SHARDS 3");
        for (int node : List.of(4, 3)) {
          assertTrue(
              Nodes.call(seed, "CLUSTER", "FORGET", cluster.address(node))
                  .matches("OK|-ERR no member.*"));
          cluster.awaitExit(node);
          cluster.members.remove(Integer.valueOf(node));
          awaitProgress();
        }
      }
      assertEquals(4, cluster.awaitBalanced().shards().size());
      acknowledged.forEach(
          (client, items) -> {
            List<String> sorted = items.stream().sorted().toList();
            assertEquals(
                sorted.toString(),
                Nodes.call(
                    seed,
                    Stream.concat(Stream.of("MGET"), sorted.stream().map(client::concat))
                        .toArray(String[]::new)));
          });
    }
  }

  private static RedisClusterClient lettuce(int port) {
    RedisClusterClient client =
        RedisClusterClient.create(
            RedisURI.builder()
                .withHost(Nodes.HOST)
                .withPort(port)
                .withTimeout(Duration.ofSeconds(5))
                .build());
    var refresh =
        ClusterTopologyRefreshOptions.builder().enablePeriodicRefresh(Duration.ofSeconds(1));
    client.setOptions(
        ClusterClientOptions.builder()
            .topologyRefreshOptions(refresh.build())
            .nodeFilter(node -> !node.is(NodeFlag.FAIL))
            .build());
    return client;
  }

  private void disturb(ProcessCluster cluster) {
    awaitProgress();
    int leader = cluster.awaitHealthy();
    cluster.kill(List.of(leader));
    awaitProgress();
    cluster.start(leader);
    for (int node : cluster.members) {
      var _ = cluster.awaitHealthy();
      cluster.terminate(node);
      awaitProgress();
      cluster.start(node);
    }
  }

  private void awaitProgress() {
    acknowledged.forEach(
        (client, items) -> {
          int goal = items.size() + 3;
          Nodes.await(() -> client + " is stuck: " + errors, () -> items.size() >= goal);
        });
  }

  private void write(ExecutorService writers, String client, Predicate<String> add) {
    acknowledged.put(client, ConcurrentHashMap.newKeySet());
    writers.execute(
        () -> {
          for (int item = 0; !writers.isShutdown(); item++) {
            try {
              if (add.test("" + item)) {
                acknowledged.get(client).add("" + item);
              }
            } catch (JedisException | RedisException e) {
              errors.add(e.toString());
            }
            Waits.pause(Duration.ofMillis(40));
          }
        });
  }

  private static boolean addWithCli(int port, String item) {
    try {
      Process process =
          new ProcessBuilder(
                  "redis-cli", "-c", "-h", Nodes.HOST, "-p", "" + port, "SADD", "cli", item)
              .redirectErrorStream(true)
              .start();
      return new String(process.getInputStream().readAllBytes(), UTF_8).strip().matches("[01]");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
