package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.client.RespClient;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.sql.type.HashSlots;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Kills real processes at each step of SQL's two-phase commit and of a move of rows, while clients
/// transfer money and slots keep moving. Every kill loses the node's unsynced commits.
final class SqlShardFaultTest {
  private static final String ANY_TIME = "any time";
  private static final List<String> STEPS =
      List.of(
          "sql-intent",
          "sql-prepared",
          "sql-decided",
          "sql-resolving",
          "sql-moved",
          "sql-permitted",
          ANY_TIME);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  @Tag("acceptance")
  void transfers_keep_their_total_through_kills_of_the_coordinator_and_a_shard()
      throws IOException {
    run(List.of("sql-decided", "sql-resolving"), 1, 1);
  }

  @Test
  @Tag("soak")
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void transfers_keep_their_total_through_kills_at_each_step() throws IOException {
    run(STEPS, Integer.getInteger("varve.rounds", 5), Long.getLong("varve.seed", 2));
  }

  private void run(List<String> steps, int rounds, long seed) throws IOException {
    Random random = new Random(seed);
    List<Integer> ports = List.of(Nodes.freePort(), Nodes.freePort(), Nodes.freePort());
    try (ProcessCluster cluster =
        new ProcessCluster(directory, ProcessCluster.LIGHT, Bug.NONE, ports)) {
      cluster.rebalance("SHARDS 3");
      SqlBank bank = new SqlBank(ports, seed);
      try (bank) {
        for (int kill = 0; kill < rounds * steps.size(); kill++) {
          killAt(steps.get(kill % steps.size()), cluster, bank, random);
        }
      }
      LayoutStatus layout = cluster.awaitBalanced();
      bank.check();
      layout
          .shards()
          .forEach(
              shard -> assertEquals(1, Nodes.distinctChecksums(cluster.port(0), shard.shard())));
    }
  }

  private static void killAt(String step, ProcessCluster cluster, SqlBank bank, Random random)
      throws IOException {
    var _ = cluster.awaitHealthy();
    for (int move = 0; move < 3; move++) {
      requestMove(cluster, random);
    }
    bank.awaitProgress();
    if (step.equals(ANY_TIME)) {
      cluster.kill(List.of(random.nextInt(cluster.members.size())));
    } else {
      Path request = Files.createFile(cluster.crashRequest(step));
      Nodes.await(
          () -> "no node reaches the step " + step,
          () -> {
            if (Files.exists(request) && step.equals("sql-moved")) {
              requestMove(cluster, random);
            }
            return !Files.exists(request) && !cluster.exited().isEmpty();
          });
    }
    long began = System.nanoTime();
    bank.awaitProgress();
    System.out.printf(
        "%s: all accounts readable after %d ms%n", step, (System.nanoTime() - began) / 1_000_000);
    assertEquals(1, cluster.exited().size());
    cluster.start(cluster.exited().getFirst());
  }

  /// Makes one try, since any node may halt meanwhile.
  private static void requestMove(ProcessCluster cluster, Random random) {
    String slot = "" + HashSlots.of((long) random.nextInt(SqlBank.BRANCHES));
    String shard = "" + random.nextInt(1, 4);
    for (int node : cluster.members) {
      try (RespClient client = Nodes.connect(cluster.port(node)).timeout(Duration.ofSeconds(2))) {
        client.call("CLUSTER", "MIGRATE", slot, slot, shard);
      } catch (UncheckedIOException e) {
        return;
      }
    }
  }
}
