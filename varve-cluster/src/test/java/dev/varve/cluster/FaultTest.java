package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.command.Args;
import dev.varve.server.config.ServerConfig;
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
  private static final int HEAP_MIB_MIN = 128;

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
    if (BALLAST_MIB > 0) {
      addBallast(directory.resolve("node-0"), BALLAST_MIB);
    }
    try (ProcessCluster cluster = new ProcessCluster(directory, jvmFlags(), Bug.NONE)) {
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

  /// With ballast, a node's heap is a tenth of the data. It then needs the optimizing compiler,
  /// since only that uses the processor's AES instructions for a copy of the data.
  private static String jvmFlags() {
    return BALLAST_MIB == 0
        ? ProcessCluster.LIGHT
        : ProcessCluster.TUNED + " -Xmx" + Math.max(HEAP_MIB_MIN, BALLAST_MIB / 10) + "m";
  }

  /// Gives the founding node this many MiB of Redis strings that do not compress.
  private static void addBallast(Path founder, int mebibytes) throws IOException {
    Random random = new Random(0);
    ServerConfig config = ServerConfig.defaults().with("port", "0").with("http-port", "off");
    try (Store store = Varve.open(founder);
        VarveServer server = VarveServer.start(store, config);
        RespClient client = Nodes.connect(server.port())) {
      for (int stored = 0; stored < mebibytes; stored++) {
        byte[][] words = new byte[1 + 2 * 128][8192];
        words[0] = "MSET".getBytes(UTF_8);
        for (int i = 1; i < words.length; i += 2) {
          words[i] = ("ballast:" + stored + ":" + i).getBytes(UTF_8);
          random.nextBytes(words[i + 1]);
        }
        assertEquals(Reply.OK, client.call(new Args(words)));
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
