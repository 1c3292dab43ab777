package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.command.Args;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Checks clients' histories for linearizability while real processes suffer faults. The seed fixes
/// the faults, but not the timing. A failed run keeps the nodes' files and logs.
final class FaultTest {
  private static final int BALLAST_MIB = Integer.getInteger("varve.ballast", 0);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  /// Takes a directory, the number of faults, a seed and optionally `sharded`, and prints the
  /// progress.
  public static void main(String[] arguments) throws IOException {
    run(
        Path.of(arguments[0]),
        Integer.parseInt(arguments[1]),
        Long.parseLong(arguments[2]),
        arguments.length > 3,
        System.out::println);
  }

  @Test
  @Tag("acceptance")
  void history_is_linearizable_through_each_kind_of_fault() throws IOException {
    run(directory, Faults.Kind.values().length, 1, false, _ -> {});
  }

  @Test
  @Tag("soak")
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void history_is_linearizable_through_200_faults() throws IOException {
    run(directory, 200, Long.getLong("varve.seed", 2), false, _ -> {});
  }

  @Test
  @Tag("soak")
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void history_of_shards_is_linearizable_through_200_faults() throws IOException {
    run(directory, 200, Long.getLong("varve.seed", 2), true, _ -> {});
  }

  private static void run(
      Path directory, int count, long seed, boolean sharded, Consumer<String> progress)
      throws IOException {
    Random random = new Random(seed);
    List<Faults.Kind> kinds = new ArrayList<>();
    for (Faults.Kind kind : Faults.Kind.values()) {
      kinds.addAll(Collections.nCopies(count < 20 ? 1 : kind.weight, kind));
    }
    try (ProcessCluster cluster = new ProcessCluster(directory, ProcessCluster.LIGHT, Bug.NONE)) {
      addBallast(cluster, BALLAST_MIB);
      Workload workload = new Workload(cluster);
      try (workload) {
        workload.start(seed);
        if (sharded) {
          cluster.rebalance("SHARDS 3");
        }
        for (int fault = 0; fault < count; fault++) {
          if (fault % kinds.size() == 0) {
            Collections.shuffle(kinds, random);
          }
          Faults.Kind kind = kinds.get(fault % kinds.size());
          if (sharded) {
            var _ = cluster.awaitBalanced();
            cluster.moveSlotOf("k" + random.nextInt(Workload.KEYS), random);
          }
          new Faults(cluster, workload, random).inject(kind);
          progress.accept(
              Instant.now()
                  + " "
                  + (fault + 1)
                  + " "
                  + kind
                  + " "
                  + cluster.members
                  + " "
                  + workload.outcomes);
        }
        IntStream.range(0, Workload.KEYS)
            .forEach(key -> workload.writeThrough(cluster.members, key));
        for (LayoutStatus.ShardLoad shard : cluster.awaitBalanced().shards()) {
          assertEquals(
              1, Nodes.distinctChecksums(cluster.port(cluster.awaitHealthy()), shard.shard()));
        }
      } finally {
        progress.accept("violations: " + workload.violations() + " " + workload.outcomes);
      }
      assertEquals(List.of(), workload.violations(), "seed " + seed);
      assertNoRebuildAfterCrash(cluster);
    }
  }

  /// Stores this many MiB that do not compress, so that the data exceeds the nodes' heaps.
  private static void addBallast(ProcessCluster cluster, int mebibytes) {
    Random random = new Random(0);
    for (int stored = 0, attempt = 1; stored < mebibytes; attempt++) {
      assertTrue(attempt <= 20, "the cluster keeps rejecting the ballast");
      try (RespClient leader = Nodes.connect(cluster.port(cluster.awaitHealthy()))) {
        for (boolean accepted = true; accepted && stored < mebibytes; stored += accepted ? 1 : 0) {
          for (int i = 0; i < 128; i++) {
            byte[] value = new byte[8192];
            random.nextBytes(value);
            leader.send(
                new Args(
                    new byte[][] {
                      "SET".getBytes(UTF_8), ("ballast:" + stored + ":" + i).getBytes(UTF_8), value
                    }));
          }
          leader.flush();
          for (int i = 0; i < 128; i++) {
            accepted &= leader.read().equals(Reply.OK);
          }
        }
      }
    }
  }

  /// A rebuild would hide files that a crash left unreadable.
  private static void assertNoRebuildAfterCrash(ProcessCluster cluster) throws IOException {
    for (int node = 0; node < ProcessCluster.CAPACITY; node++) {
      if (Files.exists(cluster.log(node))) {
        assertEquals(
            List.of(),
            Files.readAllLines(cluster.log(node)).stream()
                .filter(line -> line.contains("Rebuilding") && !line.contains("log and votes"))
                .toList());
      }
    }
  }

  @ParameterizedTest
  @Tag("acceptance")
  @EnumSource(names = {"STALE_READ", "EARLY_ACK"})
  void finds_an_injected_bug(Bug bug) throws IOException {
    try (ProcessCluster cluster = new ProcessCluster(directory, ProcessCluster.LIGHT, bug);
        Workload workload = new Workload(cluster)) {
      Faults faults = new Faults(cluster, workload, new Random(1));
      IntConsumer fault = bug == Bug.STALE_READ ? faults::pause : faults::isolate;
      for (int attempt = 0; attempt < 50 && workload.violations().isEmpty(); attempt++) {
        fault.accept(cluster.awaitHealthy());
      }
      assertNotEquals(List.of(), workload.violations());
    }
  }
}
