package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.varve.cluster.group.Waits;
import dev.varve.cluster.storage.Disk;
import dev.varve.server.client.RespClient;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.datatype.Slots;
import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures a transaction over two shards against one over a single shard, and the throughput and
/// longest pause during a migration. Three nodes run three shards on default settings.
final class ShardBenchmark {
  private static final int KEYS = Integer.getInteger("keys", 200_000);
  private static final Duration BASELINE = Duration.ofSeconds(10);
  private static final int CLIENTS = 16;
  private static final String VALUE = "v".repeat(100);

  private final ProcessCluster cluster;
  private final int[] ports = new int[Slots.COUNT];
  private final LongAdder operations = new LongAdder();
  private final AtomicLong longest = new AtomicLong();

  private ShardBenchmark(ProcessCluster cluster) {
    this.cluster = cluster;
  }

  public static void main(String[] arguments) throws IOException {
    Path root = Files.createTempDirectory("varve-shards");
    try (ProcessCluster cluster =
        new ProcessCluster(
            root, System.getProperty("varve.cluster.jvm", "-XX:+UseSerialGC"), null)) {
      cluster.rebalance("SHARDS 3");
      ShardBenchmark benchmark = new ShardBenchmark(cluster);
      benchmark.latency();
      benchmark.migration();
    } finally {
      Disk.delete(root);
    }
  }

  /// The slots of the tags `b` and `a` are in the first and the last third.
  private void latency() {
    try (RoutingClient probe = new RoutingClient(cluster.port(0))) {
      RespClient client =
          probe.at(
              Nodes.movedTo(
                  Nodes.text(probe.at(cluster.port(0)).call("GET", "b")), cluster.port(0)));
      for (int round = 0; round < Integer.getInteger("rounds", 30); round++) {
        long[] micros = {
          median(client, "MSET", "{b}"),
          median(client, "MSET", "{a}"),
          median(client, "MGET", "{b}"),
          median(client, "MGET", "{a}")
        };
        System.out.printf(
            "median us: MSET one shard %d, two %d (%.2f); MGET one %d, two %d (%.2f)%n",
            micros[0],
            micros[1],
            (double) micros[1] / micros[0],
            micros[2],
            micros[3],
            (double) micros[3] / micros[2]);
      }
    }
  }

  private static long median(RespClient client, String command, String secondTag) {
    List<Long> times = new ArrayList<>();
    for (long end = System.nanoTime() + 1_000_000_000L; System.nanoTime() < end; ) {
      String key = "" + times.size() % 1000;
      long began = System.nanoTime();
      Reply reply =
          command.equals("MSET")
              ? client.call(command, "{b}x" + key, VALUE, secondTag + key, VALUE)
              : client.call(command, "{b}x" + key, secondTag + key);
      times.add(System.nanoTime() - began);
      assertFalse(reply instanceof Reply.Failure, reply::toString);
    }
    Collections.sort(times);
    return times.get(times.size() / 2) / 1000;
  }

  private void migration() {
    for (int first = 0; first < KEYS; first += 2000) {
      assertEquals(
          "OK",
          Nodes.call(
              cluster.port(0),
              Stream.concat(
                      Stream.of("MSET"),
                      IntStream.range(first, first + 2000)
                          .boxed()
                          .flatMap(key -> Stream.of("key" + key, VALUE)))
                  .toArray(String[]::new)));
    }
    LayoutStatus.Range range = cluster.awaitBalanced().slots().getFirst();
    try (ExecutorService clients = Executors.newCachedThreadPool()) {
      IntStream.range(0, CLIENTS)
          .forEach(number -> clients.execute(() -> load(clients, new Random(number))));
      Waits.pause(Duration.ofSeconds(Integer.getInteger("warmup", 45)));
      for (int move = 0; move < Integer.getInteger("moves", 4); move++) {
        int shard = move % 2 == 0 ? range.shard() % 3 + 1 : range.shard();
        measure("before", () -> Waits.pause(BASELINE));
        measure("migrating a third of the slots", () -> move(range, shard));
      }
      measure("after", () -> Waits.pause(BASELINE));
    }
  }

  private void move(LayoutStatus.Range range, int shard) {
    assertEquals(
        "OK",
        Nodes.call(
            cluster.port(0),
            "CLUSTER",
            "MIGRATE",
            "" + range.first(),
            "" + range.last(),
            "" + shard));
    do {
      Waits.pause(Duration.ofMillis(400));
    } while (!Nodes.call(cluster.port(0), "CLUSTER", "LAYOUT").contains("\"migrations\":[]"));
  }

  private void measure(String name, Runnable period) {
    operations.reset();
    longest.set(0);
    long began = System.nanoTime();
    period.run();
    double seconds = (System.nanoTime() - began) / 1e9;
    System.out.printf(
        "%s: %.0f operations/s for %.1f s, longest %d ms%n",
        name, operations.sum() / seconds, seconds, longest.get() / 1_000_000);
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
        .forEach(
            range ->
                Arrays.fill(
                    ports,
                    Integer.parseInt(range.group(1)),
                    Integer.parseInt(range.group(2)) + 1,
                    Integer.parseInt(range.group(3))));
  }
}
