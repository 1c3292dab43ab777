package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.datatype.Slots;
import dev.varve.server.redis.client.RespClient;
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

/// Kills real processes at each step of two-phase commit and of a migration, while clients transfer
/// money across shards and slots keep moving. Every kill loses the node's unsynced commits.
final class ShardFaultTest {
  private static final List<String> STEPS =
      List.of(
          // The coordinator
          "locked",
          "all-prepared",
          "committed",
          // A participant, and the home shard
          "prepared",
          "finishing",
          "finished",
          "deciding",
          "decided",
          // The driver of a migration
          "copied",
          "fenced",
          "switched",
          "released");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  @Tag("acceptance")
  void transfers_keep_their_total_through_a_kill_in_each_role() throws IOException {
    run(List.of("all-prepared", "prepared", "decided", "switched"), 1, 1);
  }

  @Test
  @Tag("soak")
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void transfers_keep_their_total_through_kills_at_each_step() throws IOException {
    run(STEPS, Integer.getInteger("varve.rounds", 5), Long.getLong("varve.seed", 2));
  }

  private void run(List<String> steps, int rounds, long seed) throws IOException {
    Random random = new Random(seed);
    try (ProcessCluster cluster = new ProcessCluster(directory, ProcessCluster.LIGHT, Bug.NONE)) {
      cluster.rebalance("SHARDS 3");
      Bank bank = new Bank(cluster, seed);
      try (bank) {
        for (int kill = 0; kill < rounds * steps.size(); kill++) {
          killAt(steps.get(kill % steps.size()), cluster, bank, random);
        }
      }
      assertEquals(List.of(), List.copyOf(bank.violations));
      LayoutStatus layout = cluster.awaitBalanced();
      int port = cluster.port(0);
      assertEquals(
          bank.expected(), Nodes.call(port, Bank.readAll().split(" ", -1)).replace("nil", "0"));
      Nodes.await(
          () -> Nodes.call(port, "CLUSTER", "INDOUBT"),
          () -> Nodes.call(port, "CLUSTER", "INDOUBT").equals("[]"));
      layout
          .shards()
          .forEach(shard -> assertEquals(1, Nodes.distinctChecksums(port, shard.shard())));
    }
  }

  private static void killAt(String step, ProcessCluster cluster, Bank bank, Random random)
      throws IOException {
    var _ = cluster.awaitHealthy();
    for (int move = 0; move < 3; move++) {
      cluster.moveSlotOf("account" + random.nextInt(Bank.ACCOUNTS), random);
    }
    Path request = Files.createFile(cluster.crashRequest(step));
    Nodes.await(
        () -> "no node reaches the step " + step,
        () -> {
          if (Files.exists(request)) {
            requestMove(cluster, random);
          }
          return !Files.exists(request) && !cluster.exited().isEmpty();
        });
    long began = System.nanoTime();
    bank.awaitProgress(); // Every read needs all accounts, so the others must have finished.
    System.out.printf(
        "%s: all accounts readable after %d ms%n", step, (System.nanoTime() - began) / 1_000_000);
    assertEquals(1, cluster.exited().size());
    cluster.start(cluster.exited().getFirst());
  }

  /// Makes one try, since any node may halt meanwhile.
  private static void requestMove(ProcessCluster cluster, Random random) {
    String slot = "" + Slots.of(("account" + random.nextInt(Bank.ACCOUNTS)).getBytes(UTF_8));
    for (int node : cluster.members) {
      try (RespClient client = Nodes.connect(cluster.port(node)).timeout(Duration.ofSeconds(2))) {
        client.call("CLUSTER", "MIGRATE", slot, slot, "" + random.nextInt(1, 4));
      } catch (UncheckedIOException e) {
        return;
      }
    }
  }
}
