package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Waits;
import dev.varve.cluster.storage.Disk;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.datatype.Slots;
import dev.varve.server.redis.client.RespClient;
import dev.varve.sql.type.HashSlots;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Moves the keys of one shard to another and back, in an idle cluster and under load. Three nodes
/// run three shards on default settings. The rate counts the bytes of keys and values, or of rows.
final class MigrationBenchmark {
  private static final long IDLE_BYTES = Integer.getInteger("megabytes", 40) * 1_000_000L;
  private static final long ROW_BYTES = Integer.getInteger("rowMegabytes", 10) * 1_000_000L;
  private static final int READINGS = Integer.getInteger("readings", 3_000_000);
  private static final int ROBOTS = Integer.getInteger("robots", 30);
  private static final int KEYS = Integer.getInteger("keys", 100_000);
  private static final int MOVES = Integer.getInteger("moves", 3);
  private static final Duration BASELINE = Duration.ofSeconds(Integer.getInteger("seconds", 3));
  private static final Duration WARMUP = Duration.ofSeconds(Integer.getInteger("warmup", 15));
  private static final int CLIENTS = 16;
  private static final int BATCH_BYTES = 400_000;
  private static final String VALUE = "v".repeat(100);

  private final ProcessCluster cluster;
  private final LayoutStatus.Range range;
  private final Random values = new Random(1);
  private final int[] ports = new int[Slots.COUNT];
  private final LongAdder operations = new LongAdder();
  private final AtomicLong longest = new AtomicLong();
  private int owner;

  private MigrationBenchmark(ProcessCluster cluster) {
    this.cluster = cluster;
    range = cluster.awaitBalanced().slots().getFirst();
    owner = range.shard();
  }

  public static void main(String[] arguments) throws IOException {
    Path root = Files.createTempDirectory("varve-migration");
    try (ProcessCluster cluster = new ProcessCluster(root, ProcessCluster.TUNED, null)) {
      cluster.rebalance("SHARDS 3");
      MigrationBenchmark benchmark = new MigrationBenchmark(cluster);
      System.out.println(
          "| Data | Clients | Value size | Moved | Time | MB/s | Range | Clients' share | Longest"
              + " wait |");
      System.out.println("|---|--:|--:|--:|--:|--:|--:|--:|--:|");
      if (IDLE_BYTES > 0) {
        benchmark.idle(1000, IDLE_BYTES, true);
        benchmark.idle(100, IDLE_BYTES / 4, false);
      }
      if (KEYS > 0) {
        benchmark.underLoad();
      }
      if (ROW_BYTES > 0) {
        benchmark.rows(Integer.getInteger("rowBytes", 1000));
      }
      if (READINGS > 0) {
        benchmark.series();
      }
    } finally {
      Disk.delete(root);
    }
  }

  private boolean moves(String key) {
    return Slots.of(key.getBytes(UTF_8)) <= range.last();
  }

  /// Stores values that do not compress, in keys that all move.
  private void idle(int valueBytes, long total, boolean first) {
    long bytes = 0;
    byte[] random = new byte[valueBytes * 3 / 4];
    List<String> command = new ArrayList<>(List.of("MSET"));
    for (int number = 0; bytes < total; number++) {
      String key = "key" + number;
      if (moves(key)) {
        values.nextBytes(random);
        command.addAll(List.of(key, Base64.getEncoder().encodeToString(random)));
        bytes += key.length() + valueBytes;
        if (command.size() / 2 * valueBytes >= BATCH_BYTES || bytes >= total) {
          call(command.toArray(String[]::new));
          command.subList(1, command.size()).clear();
        }
      }
    }
    // The shards count the loader as a client for a while.
    Waits.pause(Duration.ofSeconds(4));
    if (first) {
      print("keys, first move", 0, valueBytes, bytes, new double[] {move()}, " | ");
      for (double spent = 0; spent < WARMUP.toSeconds(); ) {
        spent += move();
      }
    }
    double[] seconds = DoubleStream.generate(this::move).limit(MOVES).sorted().toArray();
    print("keys", 0, valueBytes, bytes, seconds, " | ");
    flush();
  }

  private void flush() {
    Nodes.await(() -> "cannot flush", () -> Nodes.call(cluster.port(0), "FLUSHALL").equals("OK"));
  }

  /// Like [#idle], for the rows of a distributed table.
  private void rows(int valueBytes) {
    sql("CREATE TABLE moving (id bigint PRIMARY KEY, body text) DISTRIBUTE BY (id)");
    cluster.awaitBalanced();
    long bytes = 0;
    byte[] random = new byte[valueBytes * 3 / 4];
    List<String> rows = new ArrayList<>();
    for (long id = 0; bytes < ROW_BYTES; id++) {
      if (HashSlots.of(id) <= range.last()) {
        values.nextBytes(random);
        rows.add("(%d, '%s')".formatted(id, Base64.getEncoder().encodeToString(random)));
        bytes += Long.BYTES + valueBytes;
        if (rows.size() * valueBytes >= BATCH_BYTES || bytes >= ROW_BYTES) {
          sql("INSERT INTO moving VALUES " + String.join(",", rows));
          rows.clear();
        }
      }
    }
    Waits.pause(Duration.ofSeconds(4));
    double[] seconds = DoubleStream.generate(this::move).limit(MOVES).sorted().toArray();
    String count = sql("SELECT 'rows: ' || count(*) FROM moving");
    assertTrue(count.contains("rows: " + bytes / (Long.BYTES + valueBytes)), count);
    print("rows", 0, valueBytes, bytes, seconds, " | ");
  }

  /// Moves a time series once, while a client inserts a row for each robot in turn.
  private void series() {
    sql("DROP TABLE IF EXISTS moving");
    sql(
        "CREATE TABLE readings (robot int, at timestamp NOT NULL, volts real) TIMESERIES (at)"
            + " DISTRIBUTE BY (robot)");
    cluster.awaitBalanced();

    for (int first = 0; first < READINGS; first += 500_000) {
      sql(
          ("INSERT INTO readings SELECT 1 + g %% %d, timestamp_secs(g), g %% 977"
                  + " FROM generate_series(%d, %d) g")
              .formatted(ROBOTS, first, Math.min(READINGS, first + 500_000) - 1));
    }
    long robots =
        LongStream.rangeClosed(1, ROBOTS)
            .filter(robot -> HashSlots.of(robot) <= range.last())
            .count();
    CompletableFuture<Double> seconds = CompletableFuture.supplyAsync(this::move);
    long wait = 0;
    int rows = READINGS;
    while (!seconds.isDone()) {
      long sent = System.nanoTime();
      sql(
          "INSERT INTO readings VALUES (%d, timestamp_secs(%d), 0)"
              .formatted(1 + rows % ROBOTS, rows));
      wait = Math.max(wait, System.nanoTime() - sent);
      rows++;
      Waits.pause(Duration.ofMillis(50));
    }

    assertTrue(sql("SELECT 'rows: ' || count(*) FROM readings").contains("rows: " + rows));
    System.out.printf(
        "%ntime series: %,d rows of %d robots in %.1f s; longest insert %d ms%n",
        robots * READINGS / ROBOTS, robots, seconds.join(), wait / 1_000_000);
  }

  private String sql(String statement) {
    String reply = Nodes.call(cluster.port(0), "SQL", "RUN", statement);
    assertFalse(reply.startsWith("-"), reply);
    return reply;
  }

  private void underLoad() {
    for (int first = 0; first < KEYS; first += 2000) {
      call(
          Stream.concat(
                  Stream.of("MSET"),
                  IntStream.range(first, first + 2000)
                      .boxed()
                      .flatMap(key -> Stream.of("key" + key, VALUE)))
              .toArray(String[]::new));
    }
    long bytes =
        IntStream.range(0, KEYS)
            .mapToObj(number -> "key" + number)
            .filter(this::moves)
            .mapToLong(key -> key.length() + VALUE.length())
            .sum();
    double[] seconds = new double[MOVES];
    double[] shares = new double[MOVES];
    long wait = 0;
    try (ExecutorService clients = Executors.newCachedThreadPool()) {
      IntStream.range(0, CLIENTS)
          .forEach(number -> clients.execute(() -> load(clients, new Random(number))));
      Waits.pause(WARMUP);
      double before = baseline();
      for (int i = 0; i < MOVES; i++) {
        operations.reset();
        longest.set(0);
        seconds[i] = move();
        double rate = operations.sum() / seconds[i];
        wait = Math.max(wait, longest.get());
        double after = baseline();
        shares[i] = 2 * rate / (before + after);
        before = after;
      }
    }
    Arrays.sort(seconds);
    Arrays.sort(shares);
    String clients = "%.0f %% | %d ms".formatted(100 * shares[MOVES / 2], wait / 1_000_000);
    print("keys", CLIENTS, VALUE.length(), bytes, seconds, clients);
    flush();
  }

  private double baseline() {
    operations.reset();
    long began = System.nanoTime();
    Waits.pause(BASELINE);
    return operations.sum() * 1e9 / (System.nanoTime() - began);
  }

  private static void print(
      String data, int clients, int valueBytes, long bytes, double[] seconds, String rest) {
    double megabytes = bytes / 1e6;
    System.out.printf(
        "| %s | %d | %,d B | %.0f MB | %.1f s | %.1f | %.1f to %.1f | %s |%n",
        data,
        clients,
        valueBytes,
        megabytes,
        seconds[seconds.length / 2],
        megabytes / seconds[seconds.length / 2],
        megabytes / seconds[seconds.length - 1],
        megabytes / seconds[0],
        rest);
  }

  private void call(String... command) {
    assertEquals("OK", Nodes.call(cluster.port(0), command));
  }

  /// Returns the seconds until the source has deleted its copy.
  private double move() {
    owner = owner == range.shard() ? range.shard() % 3 + 1 : range.shard();
    long began = System.nanoTime();
    call("CLUSTER", "MIGRATE", "" + range.first(), "" + range.last(), "" + owner);
    try (RespClient client = Nodes.connect(cluster.port(0))) {
      do {
        Waits.pause(Duration.ofMillis(50));
      } while (!Nodes.text(client.call("CLUSTER", "LAYOUT")).contains("\"migrations\":[]"));
    }
    return (System.nanoTime() - began) / 1e9;
  }

  /// Reads and writes random keys, and reloads the slot map after a redirection as clients do.
  private void load(ExecutorService clients, Random random) {
    try (RoutingClient connections = new RoutingClient(cluster.port(0))) {
      while (!clients.isShutdown()) {
        String key = "key" + random.nextInt(KEYS);
        int slot = Slots.of(key.getBytes(UTF_8));
        String[] command =
            random.nextBoolean() ? new String[] {"GET", key} : new String[] {"SET", key, VALUE};
        long began = System.nanoTime();
        for (String reply = "-"; reply.startsWith("-"); ) {
          if (reply.startsWith("-MOVED")) {
            refresh(connections, Nodes.movedTo(reply, 0));
            ports[slot] = Nodes.movedTo(reply, 0);
          }
          reply =
              Nodes.text(
                  connections.at(ports[slot] == 0 ? cluster.port(0) : ports[slot]).call(command));
        }
        longest.accumulateAndGet(System.nanoTime() - began, Math::max);
        operations.increment();
      }
    }
  }

  private void refresh(RoutingClient connections, int port) {
    Pattern.compile("\\[(\\d+), (\\d+), \\[[\\d.]+, (\\d+)")
        .matcher(Nodes.text(connections.at(port).call("CLUSTER", "SLOTS")))
        .results()
        .forEach(range ->
            Arrays.fill(
                ports,
                Integer.parseInt(range.group(1)),
                Integer.parseInt(range.group(2)) + 1,
                Integer.parseInt(range.group(3))));
  }
}
