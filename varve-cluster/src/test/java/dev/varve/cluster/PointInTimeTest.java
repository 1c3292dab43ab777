package dev.varve.cluster;

import static dev.varve.cluster.TableBackupTest.sql;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.backup.Directory;
import dev.varve.cluster.backup.Series;
import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.ByteSize;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.FormatException;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/// Encrypted clusters that archive their logs to one shared directory.
@Tag("slow")
final class PointInTimeTest {

  @TempDir Path root;
  private final EncryptionKey key = EncryptionKey.generate();
  private String series;

  private TestCluster create(String name) {
    return create(name, 8 << 20, "200ms");
  }

  private TestCluster create(String name, int snapshotAfter, String interval) {
    TestCluster cluster =
        new TestCluster(
            root.resolve(name),
            new Tuning(
                Duration.ofSeconds(2), Duration.ofSeconds(4), ByteSize.ofBytes(snapshotAfter)));
    cluster.memory = "96MiB";
    cluster.sql = true;
    cluster.keys = key;
    cluster.settings =
        config ->
            config
                .with("backup-dir", root.resolve("shared").toString())
                .with("backup-interval", "1d")
                .with("archive-interval", interval);
    return cluster;
  }

  private void form(TestCluster cluster, int nodes) {
    IntStream.range(0, nodes).forEach(node -> cluster.add(node, false));
    cluster.awaitHealthy(nodes);
    cluster.rebalance("SHARDS 2 REPLICAS 1");
    series = "scheduled-" + cluster.directory(0).clusterId();
    awaitArchive(cluster);
  }

  /// Returns the time of a point whose cut began after this call, which is the second one.
  private Instant awaitArchive(TestCluster cluster) {
    return awaitPoint(cluster, awaitPoint(cluster, Instant.now()));
  }

  private Instant awaitPoint(TestCluster cluster, Instant after) {
    AtomicReference<Instant> reached = new AtomicReference<>(after);
    Nodes.await(
        () -> "no point after " + after,
        () -> {
          cluster.call(0, "INCR ticks");
          String logs = cluster.call(0, "CLUSTER BACKUPS " + series + " LOG");
          if (logs.startsWith("[")) {
            Stream.of(JsonMapper.shared().readValue(logs, BackupInfo[].class))
                .forEach(log -> reached.set(log.made()));
          }
          return reached.get().isAfter(after);
        });
    Nodes.await(() -> "the clock is behind", () -> Instant.now().isAfter(reached.get()));
    return reached.get();
  }

  /// Also uses the types and kinds of table that no other test of a cluster has.
  private static void fill(TestCluster cluster) {
    sql(cluster, "CREATE TABLE accounts (id int PRIMARY KEY, mac macaddr8) DISTRIBUTE BY (id)");
    sql(cluster, "INSERT INTO accounts SELECT generate_series(1, 200), '08:00:2b:01:02:03'");
    sql(cluster, "CREATE TABLE shapes (b box); CREATE TABLE notes (x xml) INHERITS (shapes)");
    sql(cluster, "INSERT INTO notes VALUES ('(0,0),(1,2)', '<a/>')");
    sql(
        cluster,
        "CREATE TABLE loaded AS SELECT g, repeat('x', 1000) FROM generate_series(1, 3000) g");
    assertEquals("OK", cluster.call(0, "MSET a 1 b 2 c 3 d 4"));
  }

  private static void assertFilled(TestCluster cluster) {
    assertEquals("[1, 2, 3, 4]", cluster.call(0, "MGET a b c d"));
    assertEquals(
        "20100",
        sql(cluster, "SELECT sum(id) FROM accounts WHERE mac = '08:00:2b:ff:fe:01:02:03'"));
    assertEquals("4501500", sql(cluster, "SELECT sum(g) FROM loaded"));
    assertEquals("(1,2),(0,0)", sql(cluster, "SELECT b FROM shapes"));
  }

  /// Makes the points unwritable while the logs take further entries. Neither that nor a rejected
  /// recovery may begin a new log or backup.
  private void disturb(TestCluster cluster) throws IOException {
    cluster.call(0, "MSET a 1 b 2 c 3 d 4");
    awaitArchive(cluster);
    Path directory = root.resolve("shared").resolve(series);
    List<String> files = new Directory(directory).list().stream().sorted().toList();
    Path points =
        directory.resolve(
            files.stream().filter(file -> file.endsWith(".points")).toList().getLast());
    Path aside = Files.createLink(root.resolve("aside"), points);
    Files.move(
        Files.createSymbolicLink(root.resolve("link"), root),
        points,
        StandardCopyOption.ATOMIC_MOVE);
    LongSupplier bytes =
        () -> Stream.of(directory.toFile().listFiles()).mapToLong(File::length).sum();
    for (int round = 0; round < 3; round++) {
      long before = bytes.getAsLong();
      cluster.call(0, "INCR disturbed");
      Nodes.await(() -> "no log grows", () -> bytes.getAsLong() > before);
    }
    Files.move(aside, points, StandardCopyOption.ATOMIC_MOVE);
    String reply = cluster.call(0, "CLUSTER RECOVER 99 ACCEPT-DATA-LOSS");
    assertTrue(reply.contains("no data shard 99"), reply);
    awaitArchive(cluster);
    assertEquals(files, new Directory(directory).list().stream().sorted().toList());
  }

  @Test
  void a_restore_stops_before_a_mistake_with_the_slots_of_that_time() throws IOException {
    Instant before;
    List<LayoutStatus.Range> slots;
    try (TestCluster old = create("old")) {
      form(old, 1);
      fill(old);
      disturb(old);
      old.call(0, "CLUSTER MIGRATE 3000 3999 " + old.node(0).layout().slots().getLast().shard());
      Nodes.await(() -> "no migration", () -> old.node(0).layout().slots().size() > 2);
      old.awaitBalanced();
      slots = old.node(0).layout().slots();
      before = awaitArchive(old);
      sql(old, "TRUNCATE accounts, shapes");
      old.call(0, "FLUSHALL");
      old.call(0, "CLUSTER BACKUP " + series);
      awaitArchive(old);
      String report = old.call(0, "CLUSTER BACKUPS " + series + " CHECK");
      assertTrue(report.contains("\"problems\":[]"), report);
    }
    try (TestCluster next = create("new")) {
      BackupInfo restored =
          new Refounding(next.directory(0))
              .restore(
                  new NodeFile(
                      new Address(Nodes.HOST, Nodes.freePort()),
                      Nodes.freePort(),
                      false,
                      List.of()),
                  ClusterKey.generate(),
                  1,
                  next.settings.apply(next.config(0)),
                  new Refounding.Source(series, 0, 0, before));
      assertEquals(before, restored.made());
      next.start(0);
      assertFilled(next);
      assertEquals("3", next.call(0, "GET disturbed"));
      assertEquals(slots, next.node(0).layout().slots());
    }
  }

  @Test
  void a_time_between_two_points_is_exact_until_the_first_write() {
    try (TestCluster cluster = create("quiet")) {
      form(cluster, 1);
      fill(cluster);
      Path directory = root.resolve("shared").resolve(series);
      Supplier<Instant> end = () -> Series.at(directory).findWithLog(0).info().made();
      Supplier<Instant> next =
          () -> {
            Instant last = end.get();
            Nodes.await(() -> "an idle cluster adds no point", () -> end.get().isAfter(last));
            return end.get();
          };
      var _ = next.get();
      Instant before = next.get();
      Nodes.await(() -> "the clock is behind", () -> Instant.now().isAfter(before.plusMillis(30)));
      cluster.call(0, "SET a 2");
      Instant written = Instant.now();
      var _ = next.get();
      var _ = next.get();
      Series backups = Series.at(directory);
      assertEquals(before, backups.findAt(before.plusMillis(15)).info().made());
      assertTrue(
          !isExact(backups, written) || backups.findAt(written).info().made().isAfter(before));

      assertFalse(isExact(backups, Instant.MAX));
    }
  }

  private static boolean isExact(Series backups, Instant time) {
    try {
      var _ = backups.findAt(time);
      return true;
    } catch (FormatException _) {
      return false;
    }
  }

  @Test
  void writes_that_outpace_the_archive_leave_no_gap() throws InterruptedException {
    try (TestCluster cluster = create("busy", 128 << 10, "3s")) {
      form(cluster, 1);
      Path directory = root.resolve("shared").resolve(series);
      long backups = Series.at(directory).newest();
      for (int i = 0; i < 8; i++) {
        assertEquals(
            "OK", cluster.call(0, "SET {ticks}large " + String.valueOf(i).repeat(150_000)));
        Thread.sleep(250); // A node looks for due snapshots five times a second.
      }
      awaitArchive(cluster);
      assertEquals(backups, Series.at(directory).newest());
    }
  }

  @Test
  @Tag("acceptance")
  void a_lost_shard_returns_with_its_archived_writes_and_the_archive_begins_again() {
    try (TestCluster cluster = create("only")) {
      form(cluster, 3);
      fill(cluster);
      awaitArchive(cluster);
      ReplicaStatus lost =
          cluster.node(0).replicas().stream()
              .filter(each -> each.shard() != 0 && !each.self())
              .findFirst()
              .orElseThrow();
      Path directory = root.resolve("shared").resolve(series);
      long backups = Series.at(directory).newest();
      cluster.stop(lost.port() == cluster.port(1) ? 1 : 2);
      String report =
          cluster.call(0, "CLUSTER RECOVER " + lost.shard() + " ACCEPT-DATA-LOSS " + series);
      assertTrue(report.startsWith("[restored shard"), report);
      assertFilled(cluster);
      awaitArchive(cluster);
      assertTrue(Series.at(directory).newest() > backups);
    }
  }
}
