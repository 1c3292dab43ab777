package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Clients that transfer money between accounts of a distributed table and check its total.
///
/// Half of the transfers stay within one branch, and so on one shard. Each is also recorded, which
/// tells at the end which of those with an unknown outcome took effect.
final class SqlBank implements AutoCloseable {
  static final int BRANCHES = 12;
  private static final int ACCOUNTS = 3;
  private static final String TOTAL = "SELECT sum(balance) || ' in ' || count(*) FROM accounts";
  private static final String EXPECTED = "0 in " + BRANCHES * ACCOUNTS;
  private static final List<String> LEVELS =
      List.of("READ COMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE");

  final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final List<Integer> ports;
  private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<Long> failed = ConcurrentHashMap.newKeySet();
  private final AtomicLong lastId = new AtomicLong();
  private final AtomicLong reads = new AtomicLong();
  private final List<Thread> clients = new ArrayList<>();
  private volatile boolean stopped;

  private interface Work {
    void run(Connection connection, Random random) throws SQLException;
  }

  /// Creates the tables and starts the clients.
  SqlBank(List<Integer> ports, long seed) {
    this.ports = ports;
    repeat(
        ports,
        """
        DROP TABLE IF EXISTS accounts, transfers;
        CREATE TABLE accounts (branch int, id int, balance bigint, PRIMARY KEY (branch, id))
          DISTRIBUTE BY (branch);
        CREATE TABLE transfers (branch int, id bigint, source int, target int, amount int)
          DISTRIBUTE BY (branch);
        INSERT INTO accounts SELECT g / %d, g, 0 FROM generate_series(0, %d) g
        """
            .formatted(ACCOUNTS, BRANCHES * ACCOUNTS - 1));
    for (Work work :
        List.<Work>of(
            this::transfer, this::transfer, this::transfer, this::transferOnAnyNode, this::audit)) {
      Random random = new Random(seed + clients.size());
      clients.add(Thread.ofPlatform().start(() -> serve(work, random)));
    }
  }

  static Connection connect(List<Integer> ports) throws SQLException {
    return DriverManager.getConnection(
        ports.stream()
            .map(port -> Nodes.HOST + ":" + port)
            .collect(
                Collectors.joining(
                    ",",
                    "jdbc:postgresql://",
                    "/varve?user=default&sslmode=disable&hostRecheckSeconds=0"
                        + "&targetServerType=primary")));
  }

  static boolean isTransient(SQLException e) {
    return e.getSQLState().matches("08...|57P0.|40...|25006|55P03");
  }

  /// Runs statements that can be repeated, through faults, and returns the first result.
  static String repeat(List<Integer> ports, String sql) {
    AtomicReference<String> outcome = new AtomicReference<>("");
    Nodes.await(
        outcome::get,
        () -> {
          try (Connection connection = connect(ports)) {
            outcome.set(SqlNodes.run(connection, sql));
            return true;
          } catch (SQLException e) {
            assertTrue(isTransient(e), e::toString);
            outcome.set(e.toString());
            return false;
          }
        });
    return outcome.get();
  }

  static Connection connectTo(int port) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://" + Nodes.HOST + ":" + port + "/varve?user=default&sslmode=disable");
  }

  /// A new session on any node coordinates its transfer, until that leaves its first account's
  /// branch.
  private void transferOnAnyNode(Connection unused, Random random) throws SQLException {
    try (Connection own = connectTo(ports.get(random.nextInt(ports.size())))) {
      transfer(own, random);
    }
  }

  private void serve(Work work, Random random) {
    while (!stopped) {
      try (Connection connection = connect(ports)) {
        while (!stopped) {
          work.run(connection, random);
          LockSupport.parkNanos(5_000_000);
        }
      } catch (SQLException e) {
        if (!isTransient(e)) {
          violations.add(e.getSQLState() + " " + e);
        }
        LockSupport.parkNanos(20_000_000);
      }
    }
  }

  private void transfer(Connection connection, Random random) throws SQLException {
    long id = lastId.incrementAndGet();
    int source = random.nextInt(BRANCHES * ACCOUNTS);
    int target =
        random.nextBoolean()
            ? source / ACCOUNTS * ACCOUNTS + random.nextInt(ACCOUNTS)
            : random.nextInt(BRANCHES * ACCOUNTS);
    int amount = random.nextInt(1, 100);
    String update = "UPDATE accounts SET balance = balance + %d WHERE branch = %d AND id = %d";
    boolean committing = false;
    try {
      SqlNodes.run(
          connection, "BEGIN ISOLATION LEVEL " + LEVELS.get(random.nextInt(LEVELS.size())));
      SqlNodes.run(connection, update.formatted(-amount, source / ACCOUNTS, source));
      SqlNodes.run(connection, update.formatted(amount, target / ACCOUNTS, target));
      SqlNodes.run(
          connection,
          "INSERT INTO transfers VALUES (%d, %d, %d, %d, %d)"
              .formatted(source / ACCOUNTS, id, source, target, amount));
      committing = true;
      SqlNodes.run(connection, "COMMIT");
      acknowledged.add(id);
    } catch (SQLException e) {
      boolean rolledBack = e.getSQLState().matches("40001|40P01");
      if (!committing || rolledBack) {
        failed.add(id);
      }
      if (!rolledBack) {
        throw e;
      }
      SqlNodes.run(connection, "ROLLBACK");
    }
  }

  private void audit(Connection connection, Random random) throws SQLException {
    String total = SqlNodes.run(connection, TOTAL);
    if (!total.equals(EXPECTED)) {
      violations.add("a query read " + total);
    }
    SqlNodes.run(connection, "BEGIN ISOLATION LEVEL REPEATABLE READ");
    long sum = 0;
    int split = random.nextInt(BRANCHES);
    for (String half : List.of("=", "<>")) {
      String query = "SELECT sum(balance) FROM accounts WHERE branch " + half + split;
      sum += Long.parseLong(SqlNodes.run(connection, query).replace("null", "1"));
    }
    SqlNodes.run(connection, "COMMIT");
    if (sum != 0) {
      violations.add("a transaction read a total of " + sum);
    }
    reads.incrementAndGet();
  }

  /// Waits until all accounts have been read and transfers have committed.
  void awaitProgress() {
    long read = reads.get();
    int committed = acknowledged.size();
    Nodes.await(
        () -> "no progress: " + violations,
        () -> reads.get() > read + 1 && acknowledged.size() > committed + 5);
  }

  /// Checks that the balances of a cluster or of its copy follow from its recorded transfers.
  static void checkBalances(List<Integer> ports) {
    assertEquals(EXPECTED, repeat(ports, TOTAL));
    assertEquals(
        "",
        repeat(
            ports,
            """
            SELECT id FROM (
              SELECT id, balance AS amount FROM accounts
              UNION ALL SELECT source, amount FROM transfers
              UNION ALL SELECT target, -amount FROM transfers) moves
            GROUP BY id HAVING sum(amount) <> 0
            """));
  }

  /// Checks, after [#close], that every transfer took effect as its client was told.
  void check() {
    assertEquals(List.of(), List.copyOf(violations));
    checkBalances(ports);
    List<Long> recorded =
        Stream.of(repeat(ports, "SELECT id FROM transfers").split(",")).map(Long::valueOf).toList();
    Set<Long> distinct = Set.copyOf(recorded);
    assertEquals(recorded.size(), distinct.size());
    assertEquals(List.of(), acknowledged.stream().filter(id -> !distinct.contains(id)).toList());
    assertEquals(List.of(), failed.stream().filter(distinct::contains).toList());
    System.out.printf(
        "%d transfers acknowledged, %d failed, %d unknown; %d audits%n",
        acknowledged.size(),
        failed.size(),
        lastId.get() - acknowledged.size() - failed.size(),
        reads.get());
  }

  @Override
  public void close() {
    stopped = true;
    Nodes.await(() -> "a client hangs", () -> clients.stream().noneMatch(Thread::isAlive));
  }
}
