package dev.varve.cluster;

import dev.varve.cluster.storage.Disk;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures what an operation on distributed tables costs each node while five shards spread from
/// three nodes to five.
///
/// The nodes use only the quick compiler, so that a node that has just joined soon runs the same
/// code as the others.
final class SqlSpreadBenchmark {
  private static final int ROWS = Integer.getInteger("rows", 50_000);
  private static final int ROUNDS = Integer.getInteger("rounds", 3);
  private static final int CLIENTS = 8;

  /// A statement whose parameter is a random key, and how often each client runs it in a round.
  ///
  /// @param anyNode whether the clients connect to all nodes in turn, and not to the leader of
  ///   shard 0
  private record Operation(String name, String sql, int count, boolean anyNode) {}

  private static final String UPDATE = "UPDATE accounts SET balance = balance + 1 WHERE id = ?";

  private static final List<Operation> OPERATIONS =
      List.of(
          new Operation("`UPDATE` by key", UPDATE, 250, false),
          new Operation("the same, on all nodes", UPDATE, 250, true),
          new Operation(
              "`INSERT` of 100 rows",
              "INSERT INTO history SELECT ?, g, md5(random()::text) FROM generate_series(1, 100) g",
              50,
              false),
          new Operation(
              "aggregate of all rows",
              "SELECT id % 10, sum(balance), max(filler) FROM accounts WHERE id <> ? GROUP BY 1",
              4,
              false));

  /// The bytes that a node has read from sockets and files, and its CPU time.
  private record Cost(double bytes, double nanos) {}

  private final ProcessCluster cluster;
  private final List<Integer> ports;

  private SqlSpreadBenchmark(ProcessCluster cluster, List<Integer> ports) {
    this.cluster = cluster;
    this.ports = ports;
  }

  public static void main(String[] arguments) throws IOException {
    List<Integer> ports = Stream.generate(Nodes::freePort).limit(ProcessCluster.CAPACITY).toList();
    Path root = Files.createTempDirectory("varve-sql-spread");
    try (ProcessCluster cluster = new ProcessCluster(root, ProcessCluster.LIGHT, null, ports)) {
      new SqlSpreadBenchmark(cluster, ports).run();
    } finally {
      Disk.delete(root);
    }
  }

  private void run() {
    String shards = "SHARDS " + ProcessCluster.CAPACITY;
    cluster.rebalance(shards);
    SqlBank.repeat(
        ports,
        """
        CREATE TABLE accounts (id int PRIMARY KEY, balance bigint, filler text) DISTRIBUTE BY (id);
        CREATE TABLE history (id int, line int, note text) DISTRIBUTE BY (id)\
        """);
    SqlBank.repeat(
        ports,
        "INSERT INTO accounts SELECT g, 0, md5(g::text) FROM generate_series(1, " + ROWS + ") g");
    System.out.println(
        "| Operation | Nodes | Largest share of the rows | Bytes, coordinator | Bytes, other node"
            + " | CPU µs, coordinator | CPU µs, other node |\n|---|--:|--:|--:|--:|--:|--:|");
    Map<Operation, List<String>> lines = new HashMap<>();
    for (int nodes = cluster.members.size(); nodes <= ProcessCluster.CAPACITY; nodes++) {
      if (nodes > cluster.members.size()) {
        cluster.add(nodes - 1);
        cluster.rebalance(shards);
      }
      String prefix = "| %d | %.0f %% ".formatted(nodes, 100 * largestShare());
      for (Operation operation : OPERATIONS) {
        lines.computeIfAbsent(operation, _ -> new ArrayList<>()).add(prefix + measure(operation));
      }
    }
    for (Operation operation : OPERATIONS) {
      lines.get(operation).forEach(line -> System.out.println("| " + operation.name + " " + line));
    }
  }

  /// Returns the table's cells for the medians of the rounds, after one round of warm-up.
  private String measure(Operation operation) {
    load(operation);
    List<Cost> coordinators = new ArrayList<>();
    List<Cost> others = new ArrayList<>();
    double count = (double) CLIENTS * operation.count;
    for (int round = 0; round < ROUNDS; round++) {
      int coordinator = cluster.awaitHealthy();
      List<Cost> before = eachNode(this::usage);
      load(operation);
      List<Cost> after = eachNode(this::usage);
      List<Cost> costs =
          eachNode(
              node ->
                  new Cost(
                      (after.get(node).bytes - before.get(node).bytes) / count,
                      (after.get(node).nanos - before.get(node).nanos) / count));
      coordinators.add(costs.remove(coordinator));
      others.add(new Cost(mean(costs, Cost::bytes), mean(costs, Cost::nanos)));
    }
    return "| %,.0f | %,.0f | %,.0f | %,.0f |"
        .formatted(
            median(coordinators, Cost::bytes),
            median(others, Cost::bytes),
            median(coordinators, Cost::nanos) / 1000,
            median(others, Cost::nanos) / 1000);
  }

  private List<Cost> eachNode(IntFunction<Cost> cost) {
    return new ArrayList<>(IntStream.range(0, cluster.members.size()).mapToObj(cost).toList());
  }

  private static double mean(List<Cost> costs, ToDoubleFunction<Cost> part) {
    return costs.stream().mapToDouble(part).average().orElseThrow();
  }

  private static double median(List<Cost> costs, ToDoubleFunction<Cost> part) {
    return costs.stream().mapToDouble(part).sorted().toArray()[costs.size() / 2];
  }

  /// Returns the largest share of the accounts that one node stores.
  private double largestShare() {
    Map<Integer, Long> rows = new HashMap<>();
    for (LayoutStatus.Range range : cluster.awaitBalanced().slots()) {
      String found =
          SqlBank.repeat(
              ports,
              "SELECT count(*) FROM accounts WHERE varve_slot(id) BETWEEN %d AND %d"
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

  private Cost usage(int node) {
    ProcessHandle process = cluster.process(node);
    try {
      String read =
          Files.readAllLines(Path.of("/proc", "" + process.pid(), "io")).stream()
              .filter(line -> line.startsWith("rchar"))
              .findFirst()
              .orElseThrow();
      return new Cost(
          Double.parseDouble(read.replaceAll("\\D", "")),
          (double) process.info().totalCpuDuration().orElseThrow().toNanos());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void load(Operation operation) {
    IntStream.range(0, CLIENTS)
        .mapToObj(
            client ->
                CompletableFuture.runAsync(
                    () -> repeat(operation, client), Thread.ofPlatform()::start))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private void repeat(Operation operation, int client) {
    try (Connection connection =
            operation.anyNode
                ? SqlBank.connectTo(ports.get(client % cluster.members.size()))
                : SqlBank.connect(ports);
        PreparedStatement statement = connection.prepareStatement(operation.sql)) {
      for (int done = 0; done < operation.count; ) {
        try {
          statement.setInt(1, 1 + ThreadLocalRandom.current().nextInt(ROWS));
          statement.execute();
          done++;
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
