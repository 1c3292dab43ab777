package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.redis.client.RespClient;
import dev.varve.sql.type.HashSlots;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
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
  /// Enough for sorted runs on each shard.
  private static final int LOAD_ROWS = 40_000;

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

  @Test
  @Tag("soak")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void a_load_is_whole_or_absent_after_a_kill_at_each_step_of_its_commit() throws IOException {
    List<Integer> ports = List.of(Nodes.freePort(), Nodes.freePort(), Nodes.freePort());
    try (ProcessCluster cluster =
        new ProcessCluster(directory, ProcessCluster.LIGHT, Bug.NONE, ports)) {
      cluster.rebalance("SHARDS 3");
      SqlBank.repeat(
          ports,
          "CREATE TABLE IF NOT EXISTS notes (id int PRIMARY KEY, body text) DISTRIBUTE BY (id)");
      int first = 0;
      for (String step : STEPS.subList(0, 4)) {
        cluster.awaitBalanced();
        Path request = Files.createFile(cluster.crashRequest(step));
        while (Files.exists(request)) {
          first += LOAD_ROWS;
          load(ports, first);
          SqlBank.repeat(ports, "SELECT count(*) FROM notes");
        }
        Nodes.await(() -> "no node has halted", () -> !cluster.exited().isEmpty());
        assertEquals(
            step.equals("sql-intent") || step.equals("sql-prepared") ? "0" : "" + LOAD_ROWS,
            SqlBank.repeat(
                ports,
                "SELECT count(*) FROM notes WHERE body = repeat(md5(id::text), 8) AND id >= "
                    + first),
            step);
        cluster.start(cluster.exited().getFirst());
      }
      for (var shard : cluster.awaitBalanced().shards()) {
        assertEquals(1, Nodes.distinctChecksums(cluster.port(0), shard.shard()));
      }
    }
  }

  private static void load(List<Integer> ports, int first) {
    try (Connection client = SqlBank.connect(ports)) {
      SqlNodes.run(
          client,
          "INSERT INTO notes SELECT g, repeat(md5(g::text), 8) FROM generate_series(%d, %d) g"
              .formatted(first, first + LOAD_ROWS - 1));
    } catch (SQLException e) {
      assertTrue(SqlBank.isTransient(e), e::toString);
    }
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
