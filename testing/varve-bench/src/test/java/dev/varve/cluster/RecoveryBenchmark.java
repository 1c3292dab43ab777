package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.Store;
import dev.varve.server.command.Args;
import dev.varve.server.redis.client.RespClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/// Measures failover, snapshot installation and the size of the Raft log, as
/// `docs/benchmarks/cluster.md` describes.
final class RecoveryBenchmark {
  private RecoveryBenchmark() {}

  /// Takes `failover`, `snapshot` or `load`.
  public static void main(String[] arguments) throws IOException {
    Path root = Files.createTempDirectory("varve-cluster-bench");
    if (arguments[0].equals("snapshot")) {
      createLargeStore(root.resolve("node-0"));
    }
    try (ProcessCluster cluster =
        new ProcessCluster(root, System.getProperty("varve.cluster.jvm", "-server"), null)) {
      switch (arguments[0]) {
        case "failover" -> failover(cluster);
        case "snapshot" -> snapshot(cluster);
        case "load" -> load(cluster);
        default -> throw new IllegalArgumentException("expected failover, snapshot or load");
      }
    }
    Disk.delete(root);
  }

  private static void failover(ProcessCluster cluster) {
    for (int round = 0; round < Integer.getInteger("kills", 10); round++) {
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
    int keys = Integer.getInteger("keys", 1_050_000);
    byte[] value = new byte[1000];
    try (Store store = Varve.open(directory);
        BulkLoad load = store.keyspace("large").bulkLoad()) {
      for (int key = 0; key < keys; key++) {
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
    for (int batch = 0; batch < Integer.getInteger("keys", 1_200_000) / 500; ) {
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
        "loaded in %.0f s; Raft log %d MB, data %d MB%n",
        (System.nanoTime() - began) / 1e9,
        size(leader.raft()) / 1_000_000,
        size(leader.shard(0).resolve("data")) / 1_000_000);
  }

  private static long size(Path directory) {
    return Disk.list(directory).stream().mapToLong(file -> file.toFile().length()).sum();
  }
}
