package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.redis.client.RemoteCluster;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades the nodes of release 0.3.0 while clients transfer money and rows move. The release is
/// built from the repository's history.
@Tag("soak")
final class ReleasedUpgradeTest {
  private static final String COMMIT = "6ca5deff";
  private static final String NOTES = "SELECT count(*) || ' ' || sum(id) FROM notes";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private String releasedClasses() throws IOException {
    Path release = Path.of("target", "release-0.3.0").toAbsolutePath();
    Path log = directory.resolve("build.log");
    String build =
        """
        mkdir -p "$1" && git -C .. archive "$2" | tar -x -C "$1" && VARVE_AOT=off "$1/varve" version
        """;
    int status =
        ProcessCluster.spawn(List.of("sh", "-c", build, "build", release.toString(), COMMIT), log)
            .onExit()
            .join()
            .exitValue();
    assertEquals(0, status, Files.readString(log));
    return release.resolve("varve-cli/target/lib/*")
        + File.pathSeparator
        + Path.of("target", "test-classes").toAbsolutePath();
  }

  private static String read(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void call(ProcessCluster cluster, String command) {
    assertEquals("OK", Nodes.call(cluster.port(cluster.awaitHealthy()), command.split(" ", -1)));
  }

  private static boolean movesRows(ProcessCluster cluster) {
    try (RemoteCluster leader =
        new RemoteCluster(Nodes.connect(cluster.port(cluster.awaitHealthy())), null, "")) {
      return leader.layout().migrations().stream()
          .anyMatch(move -> move.state().equals("moving rows"));
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void a_move_outlasts_the_upgrade_and_converted_tables_move_again() throws IOException {
    List<Integer> ports = Stream.generate(Nodes::freePort).limit(3).toList();
    try (ProcessCluster cluster =
        new ProcessCluster(directory, ProcessCluster.LIGHT, null, ports, releasedClasses())) {
      cluster.rebalance("SHARDS 3");
      SqlBank.repeat(
          ports,
          """
          DROP TABLE IF EXISTS notes;
          CREATE TABLE notes (id int PRIMARY KEY, body text) DISTRIBUTE BY (id)
          """);
      var _ = cluster.awaitBalanced();
      SqlBank.repeat(
          ports,
          "INSERT INTO notes SELECT g, repeat(md5(g::text), 30) FROM generate_series(1, 30000) g ON"
              + " CONFLICT DO NOTHING");
      String notes = SqlBank.repeat(ports, NOTES);
      SqlBank bank = new SqlBank(ports, 1);
      try (bank) {
        call(cluster, "CLUSTER MIGRATIONRATE 65536");
        call(cluster, "CLUSTER MIGRATE 0 16383 2");
        cluster.classPath = ProcessCluster.OWN_CLASSES;
        Nodes.await(() -> "no rows are moving", () -> movesRows(cluster));
        bank.awaitProgress();
        // A node that starts too early waits for the others, which go on without it.
        int early = cluster.members.getFirst();
        cluster.terminate(early);
        cluster.start(early);
        Nodes.await(
            () -> "the new node does not name the remedy",
            () -> read(cluster.log(early)).contains("runs an older release of Varve"));
        bank.awaitProgress();
        List<Integer> others = cluster.members.subList(1, cluster.members.size());
        cluster.kill(others);
        others.forEach(cluster::start);
        bank.awaitProgress();
        Nodes.await(() -> "the move ended before the upgrade", () -> movesRows(cluster));
        call(cluster, "CLUSTER MIGRATIONRATE 100000000");
        var _ = cluster.awaitBalanced();
        for (String table : List.of("notes", "accounts", "transfers")) {
          SqlBank.repeat(ports, "ALTER TABLE " + table + " SET (contiguous = true)");
          bank.awaitProgress();
        }
        cluster.rebalance("SHARDS 3");
        bank.awaitProgress();
      }
      bank.check();
      assertEquals(notes, SqlBank.repeat(ports, NOTES));
      for (LayoutStatus.ShardLoad shard : cluster.awaitBalanced().shards()) {
        assertEquals(
            1, Nodes.distinctChecksums(cluster.port(cluster.awaitHealthy()), shard.shard()));
      }
    }
  }
}
