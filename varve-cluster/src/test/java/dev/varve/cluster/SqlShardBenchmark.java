package dev.varve.cluster;

import dev.varve.cluster.storage.Disk;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.sql.type.HashSlots;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Compares the latency of work on one distribution value with that on an undistributed table.
final class SqlShardBenchmark {
  private static final int ROWS = Integer.getInteger("rows", 5000);
  private static final int WARMUP_SECONDS = Integer.getInteger("warmup", 45);
  private static final int SECONDS = Integer.getInteger("seconds", 10);
  private static final String SELECT = "SELECT balance FROM %s WHERE id = ?";
  private static final String UPDATE = "UPDATE %s SET balance = balance + 1 WHERE id = ?";
  private static final String INSERT = "INSERT INTO %s_history VALUES (?, 1)";

  private record Case(String name, List<String> statements) {}

  private static final List<Case> CASES =
      List.of(
          new Case("`SELECT` by key", List.of(SELECT)),
          new Case("`UPDATE` by key", List.of(UPDATE)),
          new Case("`INSERT`", List.of(INSERT)),
          new Case("the three in one transaction", List.of(UPDATE, SELECT, INSERT)));

  /// A table, and the keys that a client chooses from.
  private record Target(Connection client, String table, int[] keys) {}

  private final ProcessCluster cluster;
  private final List<Integer> ports;

  private SqlShardBenchmark(ProcessCluster cluster, List<Integer> ports) {
    this.cluster = cluster;
    this.ports = ports;
  }

  public static void main(String[] arguments) throws IOException, SQLException {
    List<Integer> ports = Stream.generate(Nodes::freePort).limit(ProcessCluster.CAPACITY).toList();
    Path root = Files.createTempDirectory("varve-sql-shards");
    try (ProcessCluster cluster = new ProcessCluster(root, ProcessCluster.TUNED, null, ports)) {
      cluster.rebalance("SHARDS 3");
      SqlShardBenchmark benchmark = new SqlShardBenchmark(cluster, ports);
      benchmark.create("plain", "");
      benchmark.create("spread", "DISTRIBUTE BY (id)");
      benchmark.latency();
    } finally {
      Disk.delete(root);
    }
  }

  private void create(String table, String distribution) {
    SqlBank.repeat(
        ports,
        """
        CREATE TABLE %1$s (id int PRIMARY KEY, balance bigint, filler text) %2$s;
        CREATE TABLE %1$s_history (id int, amount int) %2$s\
        """
            .formatted(table, distribution));
    SqlBank.repeat(
        ports,
        "INSERT INTO %s SELECT g, 0, md5(g::text) || md5((-g)::text) FROM generate_series(1, %d) g"
            .formatted(table, ROWS));
  }

  private static void run(Connection connection, Case work, String table, int key)
      throws SQLException {
    connection.setAutoCommit(work.statements.size() == 1);
    for (String sql : work.statements) {
      try (PreparedStatement statement = connection.prepareStatement(sql.formatted(table))) {
        statement.setInt(1, key);
        statement.execute();
      }
    }
    if (!connection.getAutoCommit()) {
      connection.commit();
    }
  }

  /// Returns the keys whose shards a node leads, or those of the others.
  private int[] keys(int node, boolean local) {
    Set<Integer> led =
        cluster.view(node).stream()
            .filter(replica -> replica.self() && replica.isLeader())
            .map(ReplicaStatus::shard)
            .collect(Collectors.toSet());
    List<LayoutStatus.Range> ranges =
        cluster.awaitBalanced().slots().stream()
            .filter(range -> led.contains(range.shard()) == local)
            .toList();
    return IntStream.rangeClosed(1, ROWS)
        .filter(
            key -> {
              int slot = HashSlots.of((long) key);
              return ranges.stream().anyMatch(r -> r.first() <= slot && slot <= r.last());
            })
        .toArray();
  }

  private void latency() throws SQLException {
    int leader = cluster.awaitHealthy();
    int other = (leader + 1) % cluster.members.size();
    try (Connection central = SqlBank.connect(ports);
        Connection deputy = SqlBank.connectTo(ports.get(other));
        Connection forwarded = SqlBank.connectTo(ports.get(other))) {
      SqlNodes.run(forwarded, "SET follower_coordination = off");
      latency(
          List.of(
              new Target(central, "plain", keys(leader, false)),
              new Target(central, "spread", keys(leader, true)),
              new Target(central, "spread", keys(leader, false)),
              new Target(deputy, "spread", keys(other, true)),
              new Target(forwarded, "spread", keys(other, true))));
    }
  }

  /// All cases take turns, so that compilation and noise affect them alike.
  private void latency(List<Target> targets) throws SQLException {
    Map<List<Object>, List<Long>> times = new HashMap<>();
    Random random = new Random(1);
    long from = System.nanoTime() + TimeUnit.SECONDS.toNanos(WARMUP_SECONDS);
    while (System.nanoTime() - from < TimeUnit.SECONDS.toNanos(SECONDS)) {
      for (Case work : CASES) {
        for (Target target : targets) {
          for (int i = 0; i < 10; i++) {
            int key = target.keys[random.nextInt(target.keys.length)];
            long began = System.nanoTime();
            run(target.client, work, target.table, key);
            if (began - from > 0) {
              times
                  .computeIfAbsent(List.of(work, target), _ -> new ArrayList<>())
                  .add(System.nanoTime() - began);
            }
          }
        }
      }
    }
    System.out.println(
        "| median latency | undistributed | shard led by the coordinator's node | by another node"
            + " | client on that node | the same, forwarded |\n|---|--:|--:|--:|--:|--:|");
    for (Case work : CASES) {
      double[] millis =
          targets.stream()
              .map(target -> times.get(List.of(work, target)).stream().sorted().toList())
              .mapToDouble(sorted -> sorted.get(sorted.size() / 2) / 1e6)
              .toArray();
      System.out.printf(Locale.ROOT, "| %s | %.2f ms |", work.name, millis[0]);
      for (int i = 1; i < millis.length; i++) {
        System.out.printf(Locale.ROOT, " %.2f ms (%.2f ×) |", millis[i], millis[i] / millis[0]);
      }
      System.out.println();
    }
  }
}
