package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.Store;
import dev.varve.server.client.RespClient;
import dev.varve.server.command.Args;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Function;

/// The measurements of `docs/benchmarks/cluster.md`.
final class ClusterBenchmark {
  private static final int ROUNDS = 3;
  private static final Duration SAMPLE = Duration.ofSeconds(2);

  private record Case(boolean writes, int clients) {}

  private static final List<Case> CASES =
      List.of(new Case(true, 64), new Case(true, 1), new Case(false, 64), new Case(false, 1));

  private ClusterBenchmark() {}

  /// Takes `speed`, `failover`, `snapshot` or `load`.
  public static void main(String[] arguments) throws IOException {
    Path root = Files.createTempDirectory("varve-cluster-bench");
    if (arguments[0].equals("snapshot")) {
      createLargeStore(root.resolve("node-0"));
    }
    try (ProcessCluster cluster =
        new ProcessCluster(root, System.getProperty("varve.cluster.jvm", "-server"), null)) {
      switch (arguments[0]) {
        case "speed" -> speed(cluster, root);
        case "failover" -> failover(cluster);
        case "snapshot" -> snapshot(cluster);
        case "load" -> load(cluster);
        default -> throw new IllegalArgumentException("expected speed, failover, snapshot or load");
      }
    }
    Disk.delete(root);
  }

  private static void speed(ProcessCluster cluster, Path root) {
    try (EtcdCluster etcd = new EtcdCluster(root)) {
      Function<Case, LoadClient.Result> ours =
          each ->
              LoadClient.measure(
                  LoadClient.Resp::new,
                  cluster.port(cluster.awaitHealthy()),
                  each.clients,
                  each.writes,
                  SAMPLE);
      Function<Case, LoadClient.Result> theirs =
          each ->
              LoadClient.measure(
                  LoadClient.Etcd::new, etcd.leaderPort(), each.clients, each.writes, SAMPLE);

      fill(LoadClient.Etcd::new, etcd.leaderPort());
      fill(LoadClient.Resp::new, cluster.port(cluster.awaitHealthy()));
      for (int round = 0; round < Integer.getInteger("warmups", 15); round++) {
        System.out.println(
            "warm-up: " + CASES.stream().map(ours).map(LoadClient.Result::perSecond).toList());
      }
      for (Case each : CASES) {
        List<LoadClient.Result> varve = new ArrayList<>();
        List<LoadClient.Result> peer = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
          varve.add(ours.apply(each));
          peer.add(theirs.apply(each));
        }
        System.out.println(each + "  Varve " + summary(varve) + "  etcd " + summary(peer));
      }
    }
  }

  /// Writes every key, since a read that finds no value counts as an error.
  private static void fill(Function<LoadClient.Run, LoadClient> product, int port) {
    long seconds = 4;
    while (LoadClient.measure(product, port, 64, true, Duration.ofSeconds(seconds)).perSecond()
            * seconds
        < LoadClient.KEYS * 1.1) {
      seconds *= 2;
    }
  }

  private static String summary(List<LoadClient.Result> results) {
    results.sort(Comparator.comparingLong(LoadClient.Result::perSecond));
    LoadClient.Result median = results.get(ROUNDS / 2);
    return "%d/s (%d to %d), p99 %.1f ms, %d errors"
        .formatted(
            median.perSecond(),
            results.getFirst().perSecond(),
            results.getLast().perSecond(),
            median.p99Millis(),
            results.stream().mapToLong(LoadClient.Result::errors).sum());
  }

  private static void failover(ProcessCluster cluster) {
    for (int round = 0; round < 10; round++) {
      int leader = cluster.awaitHealthy();
      long began = System.nanoTime();
      cluster.kill(List.of(leader));
      assertEquals("OK", Nodes.call(cluster.port((leader + 1) % 3), "SET", "key", "value"));
      System.out.printf("writes resumed after %.2f s%n", (System.nanoTime() - began) / 1e9);
      cluster.start(leader);
    }
  }

  private static void createLargeStore(Path directory) {
    SplittableRandom random = new SplittableRandom(1);
    byte[] value = new byte[1000];
    try (Store store = Varve.open(directory);
        BulkLoad load = store.keyspace("large").bulkLoad()) {
      for (int key = 0; key < 1_050_000; key++) {
        random.nextBytes(value);
        load.put(ByteBuffer.allocate(Integer.BYTES).putInt(key).array(), value);
      }
      load.commit();
    }
  }

  private static void snapshot(ProcessCluster cluster) {
    long began = System.nanoTime();
    int port = cluster.port(cluster.awaitHealthy());
    System.out.printf(
        "two nodes installed %d MB each and vote after %.0f s%n",
        size(ShardStore.directory(new NodeDirectory(cluster.path(1)).shard(0))) / 1_000_000,
        (System.nanoTime() - began) / 1e9);
    assertEquals(1, Nodes.distinctChecksums(port));
    System.out.println("checksums match");
  }

  private static void load(ProcessCluster cluster) {
    Random random = new Random(1);
    int port = cluster.port(cluster.awaitHealthy());
    long began = System.nanoTime();
    for (int batch = 0; batch < 2400; ) {
      byte[][] words = new byte[1001][1000];
      words[0] = "MSET".getBytes(UTF_8);
      for (int i = 1; i < words.length; i += 2) {
        words[i] = (batch + ":" + i).getBytes(UTF_8);
        random.nextBytes(words[i + 1]);
      }
      try (RespClient client = Nodes.connect(port)) {
        String reply = Nodes.text(client.call(new Args(words)));
        port = Nodes.movedTo(reply, port);
        if (reply.equals("OK")) {
          batch++;
        } else {
          System.out.println("retrying after " + reply);
        }
      }
    }
    NodeDirectory leader = new NodeDirectory(cluster.path(cluster.awaitHealthy()));
    System.out.printf(
        "loaded in %.0f s; Raft log %d MB, snapshot %d MB%n",
        (System.nanoTime() - began) / 1e9,
        size(leader.raft()) / 1_000_000,
        size(Disk.list(leader.shard(0).resolve("snapshots")).getFirst()) / 1_000_000);
  }

  private static long size(Path directory) {
    return Disk.list(directory).stream().mapToLong(file -> file.toFile().length()).sum();
  }
}
