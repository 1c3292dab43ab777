package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.varve.cluster.storage.Disk;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Measures a transaction over two shards against one over a single shard. Three nodes run three
/// shards on default settings.
final class ShardBenchmark {
  private static final String VALUE = "v".repeat(100);

  private final ProcessCluster cluster;

  private ShardBenchmark(ProcessCluster cluster) {
    this.cluster = cluster;
  }

  public static void main(String[] arguments) throws IOException {
    Path root = Files.createTempDirectory("varve-shards");
    try (ProcessCluster cluster =
        new ProcessCluster(
            root, System.getProperty("varve.cluster.jvm", "-XX:+UseSerialGC"), null)) {
      cluster.rebalance("SHARDS 3");
      new ShardBenchmark(cluster).latency();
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
}
