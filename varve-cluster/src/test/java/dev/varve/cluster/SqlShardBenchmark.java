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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures distributed tables: the latency of work on one distribution value against the same work
/// on an undistributed table, and what a transaction costs each node as nodes are added.
final class SqlShardBenchmark {
  private static final int ROWS = Integer.getInteger("rows", 5000);
  private static final int WARMUP_SECONDS = Integer.getInteger("warmup", 45);
  private static final int SECONDS = Integer.getInteger("seconds", 10);
  private static final int TRANSACTIONS = Integer.getInteger("transactions", 8000);
  private static final int CLIENTS = 8;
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
  private record Target(String table, int[] keys) {}

  private final ProcessCluster cluster;
  private final List<Integer> ports;

  private SqlShardBenchmark(ProcessCluster cluster, List<Integer> ports) {
    this.cluster = cluster;
    this.ports = ports;
  }

  public static void main(String[] arguments) throws IOException, SQLException {
    List<String> parts = List.of(System.getProperty("parts", "latency,spread").split(",", -1));
    List<Integer> ports = Stream.generate(Nodes::freePort).limit(ProcessCluster.CAPACITY).toList();
    Path root = Files.createTempDirectory("varve-sql-shards");
    try (ProcessCluster cluster = new ProcessCluster(root, ProcessCluster.TUNED, null, ports)) {
      cluster.rebalance("SHARDS 3");
      SqlShardBenchmark benchmark = new SqlShardBenchmark(cluster, ports);
      benchmark.create("plain", "");
      benchmark.create("spread", "DISTRIBUTE BY (id)");
      if (parts.contains("latency")) {
        benchmark.latency();
      }
      if (parts.contains("spread")) {
        benchmark.spread();
      }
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

  /// Returns the keys whose shards the coordinator's own node leads, or those of the others.
  private int[] keys(boolean local) {
    int coordinator = cluster.awaitHealthy();
    Set<Integer> led =
        cluster.view(coordinator).stream()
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

  /// All cases take turns, so that compilation and noise affect them alike.
  private void latency() throws SQLException {
    int[] remote = keys(false);
    List<Target> targets =
        List.of(
            new Target("plain", remote),
            new Target("spread", keys(true)),
            new Target("spread", remote));
    Map<List<Object>, List<Long>> times = new HashMap<>();
    Random random = new Random(1);
    long from = System.nanoTime() + TimeUnit.SECONDS.toNanos(WARMUP_SECONDS);
    try (Connection connection = SqlBank.connect(ports)) {
      while (System.nanoTime() - from < TimeUnit.SECONDS.toNanos(SECONDS)) {
        for (Case work : CASES) {
          for (Target target : targets) {
            for (int i = 0; i < 10; i++) {
              int key = target.keys[random.nextInt(target.keys.length)];
              long began = System.nanoTime();
              run(connection, work, target.table, key);
              if (began - from > 0) {
                times
                    .computeIfAbsent(List.of(work, target), _ -> new ArrayList<>())
                    .add(System.nanoTime() - began);
              }
            }
          }
        }
      }
    }
    System.out.println(
        "| median latency | undistributed | shard led by the coordinator's node | by another node"
            + " |\n|---|--:|--:|--:|");
    for (Case work : CASES) {
      double[] millis =
          targets.stream()
              .map(target -> times.get(List.of(work, target)).stream().sorted().toList())
              .mapToDouble(sorted -> sorted.get(sorted.size() / 2) / 1e6)
              .toArray();
      System.out.printf(
          Locale.ROOT,
          "| %s | %.2f ms | %.2f ms (%.2f ×) | %.2f ms (%.2f ×) |%n",
          work.name,
          millis[0],
          millis[1],
          millis[1] / millis[0],
          millis[2],
          millis[2] / millis[0]);
    }
    System.out.println();
  }

  private void spread() throws IOException {
    System.out.println(
        "| nodes and data shards | share of the rows on a node | written by the coordinator | by"
            + " another node | CPU time of the coordinator | of another node |\n"
            + "|--:|--:|--:|--:|--:|--:|");
    for (int nodes = cluster.members.size(); nodes <= ProcessCluster.CAPACITY; nodes++) {
      if (nodes > cluster.members.size()) {
        cluster.add(nodes - 1);
        cluster.rebalance("SHARDS " + nodes);
      }
      load();
      int coordinator = cluster.awaitHealthy();
      long[][] before = usage();
      load();
      long[][] after = usage();
      double[] own = new double[2];
      double[] others = new double[2];
      for (int node = 0; node < nodes; node++) {
        for (int kind = 0; kind < 2; kind++) {
          double each = (double) (after[node][kind] - before[node][kind]) / TRANSACTIONS;
          own[kind] += node == coordinator ? each : 0;
          others[kind] += node == coordinator ? 0 : each / (nodes - 1);
        }
      }
      System.out.printf(
          Locale.ROOT,
          "| %d | %.0f%% | %.0f B | %.0f B | %.0f µs | %.0f µs |%n",
          nodes,
          100 * largestShare(),
          own[0],
          others[0],
          own[1] / 1000,
          others[1] / 1000);
    }
  }

  /// Returns the largest share of the distributed table's rows that one node stores.
  private double largestShare() {
    List<LayoutStatus.Range> ranges = cluster.awaitBalanced().slots();
    Map<Integer, Long> rows = new HashMap<>();
    for (LayoutStatus.Range range : ranges) {
      String found =
          SqlBank.repeat(
              ports,
              "SELECT count(*) FROM spread WHERE varve_slot(id) BETWEEN %d AND %d"
                  .formatted(range.first(), range.last()));
      rows.merge(range.shard(), Long.valueOf(found), Long::sum);
    }
    return cluster.members.stream()
        .mapToDouble(
            node ->
                cluster.view(node).stream()
                    .filter(ReplicaStatus::self)
                    .mapToDouble(replica -> rows.getOrDefault(replica.shard(), 0L) / (double) ROWS)
                    .sum())
        .max()
        .orElseThrow();
  }

  /// Returns for each node the bytes that it has written to files and sockets, and its CPU time.
  private long[][] usage() throws IOException {
    long[][] usage = new long[cluster.members.size()][];
    for (int node : cluster.members) {
      ProcessHandle process = cluster.process(node);
      String written =
          Files.readAllLines(Path.of("/proc", "" + process.pid(), "io")).stream()
              .filter(line -> line.startsWith("wchar"))
              .findFirst()
              .orElseThrow();
      usage[node] =
          new long[] {
            Long.parseLong(written.replaceAll("\\D", "")),
            process.info().totalCpuDuration().orElseThrow().toNanos() - compilerNanos(process)
          };
    }
    return usage;
  }

  /// A node that has just joined compiles far more than the others.
  private static long compilerNanos(ProcessHandle process) {
    long nanos = 0;
    for (Path thread : Disk.list(Path.of("/proc", "" + process.pid(), "task"))) {
      try {
        if (Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
          nanos += Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[0]);
        }
      } catch (IOException _) {
        // The thread has ended.
      }
    }
    return nanos;
  }

  private void load() {
    List<CompletableFuture<Void>> clients = new ArrayList<>();
    for (int client = 0; client < CLIENTS; client++) {
      Random random = new Random(client);
      clients.add(CompletableFuture.runAsync(() -> update(random), Thread.ofPlatform()::start));
    }
    clients.forEach(CompletableFuture::join);
  }

  private void update(Random random) {
    try (Connection connection = SqlBank.connect(ports)) {
      for (int i = 0; i < TRANSACTIONS / CLIENTS; i++) {
        try {
          run(connection, CASES.get(1), "spread", 1 + random.nextInt(ROWS));
        } catch (SQLException e) {
          if (!e.getSQLState().equals("40001")) {
            throw e;
          }
        }
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }
}
