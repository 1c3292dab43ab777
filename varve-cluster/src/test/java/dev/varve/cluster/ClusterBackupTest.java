package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.backup.Series;
import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.cluster.storage.Disk;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupReport;
import dev.varve.kv.ByteSize;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EncryptionKeyException;
import dev.varve.kv.UsageException;
import dev.varve.server.command.Args;
import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/// Backups of the shards, and restores of whole clusters. Every node has its own `backup-dir`.
@Tag("slow")
final class ClusterBackupTest {
  @TempDir Path root;

  static BackupInfo backUp(TestCluster cluster, int node) {
    AtomicReference<String> report = new AtomicReference<>("");
    // An election fails a backup, which then uses no number.
    Nodes.await(
        report::get,
        () ->
            !report
                .updateAndGet(_ -> cluster.call(node, "CLUSTER BACKUP nightly"))
                .matches("-.*(try again|has no leader|does not respond).*"));
    assertTrue(report.get().startsWith("{"), report::get);
    return JsonMapper.shared().readValue(report.get(), BackupReport.class).backup();
  }

  /// Copies one node's backups into another's directory.
  static void copy(Path from, Path to) throws IOException {
    copy(from, to, _ -> true);
  }

  private static void copy(Path from, Path to, Predicate<String> names) throws IOException {
    Files.createDirectories(to.resolve("nightly"));
    for (Path file : Disk.list(from.resolve("nightly"))) {
      if (!names.test(file.getFileName().toString())) {
        continue;
      }
      Files.copy(
          file,
          to.resolve("nightly").resolve(file.getFileName()),
          StandardCopyOption.REPLACE_EXISTING);
    }
  }

  static void restore(TestCluster cluster, int nodes, long number) {
    new Refounding(cluster.directory(0))
        .restore(
            new NodeFile(
                new Address(Nodes.HOST, Nodes.freePort()), Nodes.freePort(), false, List.of()),
            ClusterKey.generate(),
            nodes,
            cluster.config(0),
            new Refounding.Source("nightly", number, 0));
    cluster.start(0);
    IntStream.range(1, nodes).forEach(node -> cluster.add(node, false));
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void an_encrypted_cluster_is_backed_up_pruned_and_restored() throws IOException {
    try (TestCluster old = new TestCluster(root.resolve("old"));
        TestCluster next = new TestCluster(root.resolve("new"))) {
      old.memory = next.memory = "48MiB";
      old.keys = EncryptionKey.generate();
      old.add(0, false);
      old.awaitHealthy(1);
      old.rebalance("SHARDS 2");
      old.call(0, "MSET a 1 b 2 c 3");
      old.call(0, "KV.CREATE plain");
      old.call(0, "KV.PUT plain key value");
      old.call(0, "ACL SETUSER reader on nopass ~* +@all -@admin");
      backUp(old, 0);
      old.call(0, "RENAME b d");
      backUp(old, 0);
      old.call(0, "SET a later");
      assertEquals(3, backUp(old, 0).number());

      try (RoutingClient reader = new RoutingClient(old.port(0))) {
        for (String command :
            List.of("BACKUP x", "BACKUPS x", "PRUNE x 1", "RECOVER 1 ACCEPT-DATA-LOSS")) {
          assertContains("-NOPERM", reader.call("AUTH reader x", "CLUSTER " + command));
        }
      }
      for (String path : List.of("../x", root.resolve("x").toString(), "a/b", "..")) {
        assertContains("not a path", old.call(0, "CLUSTER BACKUP " + path));
        assertContains("not a path", old.call(0, "CLUSTER PRUNE " + path + " 1"));
      }
      assertContains("needs no recovery", old.call(0, "CLUSTER RECOVER 1 ACCEPT-DATA-LOSS"));
      assertContains("\"kept\":2", old.call(0, "CLUSTER PRUNE nightly 2"));
      assertContains("\"problems\":[]", old.call(0, "CLUSTER BACKUPS nightly CHECK"));
      assertContains("\"number\":3", old.call(0, "VARVE BACKUPS"));
      old.stop(0);

      copy(old.backups(0), next.backups(0));
      assertThrows(EncryptionKeyException.class, () -> restore(next, 1, 2));
      next.keys = old.keys;
      assertThrows(UsageException.class, () -> restore(next, 1, 1));
      restore(next, 1, 2);
      assertEquals("[1, nil, 3, 2]", next.call(0, "MGET a b c d"));
      assertEquals("value", next.call(0, "KV.GET plain key"));
      assertContains("reader", next.call(0, "ACL USERS"));
      assertContains("another cluster", next.call(0, "CLUSTER BACKUP nightly"));
      assertContains("--backup 2", next.call(0, "CLUSTER RECOVER 1 ACCEPT-DATA-LOSS nightly"));
    }
  }

  @Test
  @Tag("soak")
  void backups_stay_incremental_after_elections_and_survive_a_lost_coordinator() throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      cluster.memory = "48MiB";
      IntStream.range(0, 3).forEach(node -> cluster.add(node, false));
      cluster.awaitHealthy(3);
      cluster.rebalance("SHARDS 3");
      fill(cluster, 600, 1000);
      BackupInfo full = backUp(cluster, 0);

      for (int node = 0; node < 3; node++) {
        cluster.call(0, "CLUSTER TRANSFER " + cluster.address(node) + " " + (1 + (node + 1) % 3));
        cluster.call(0, "SET key" + node + " changed");
        BackupInfo next = backUp(cluster, 0);
        assertTrue(next.addedBytes() < full.bytes() / 50, next::toString);
      }

      CompletableFuture<Void> handedOver = new CompletableFuture<>();
      cluster.onStep =
          step -> {
            if (step.equals("backup-written") && handedOver.complete(null)) {
              cluster.call(0, "CLUSTER TRANSFER " + cluster.address(1));
            }
          };
      cluster.call(0, "SET key9 changed");
      assertContains("no longer leads", cluster.call(0, "CLUSTER BACKUP nightly"));
      assertContains("belongs to no backup", cluster.call(0, "CLUSTER BACKUPS nightly CHECK"));
      assertEquals(5, backUp(cluster, 0).number());
      assertContains(
          "\"problems\":[],\"notices\":[]", cluster.call(0, "CLUSTER BACKUPS nightly CHECK"));
    }
  }

  private static List<Long> scheduled(TestCluster cluster, int node) {
    String list =
        cluster.call(node, "CLUSTER BACKUPS scheduled-" + cluster.directory(0).clusterId());
    // The list fails before the first backup, and if a manifest is pruned while it is read.
    return list.startsWith("[")
        ? Stream.of(JsonMapper.shared().readValue(list, BackupInfo[].class))
            .map(BackupInfo::number)
            .toList()
        : List.of();
  }

  private static boolean reportsBackups(TestCluster cluster, int node) {
    return !cluster.call(node, "INFO persistence").contains("last_backup_time:0");
  }

  @Test
  @Tag("acceptance")
  void the_schedule_follows_the_leader_and_prunes() {
    try (TestCluster cluster = new TestCluster(root)) {
      cluster.memory = "48MiB";
      cluster.settings =
          config ->
              config
                  .with("backup-shards", "true")
                  .with("backup-interval", "1s")
                  .with("backup-keep", "2");
      cluster.add(0, false);
      cluster.add(1, false);
      cluster.awaitHealthy(2);
      cluster.rebalance("SHARDS 2");
      for (int leader = 0; leader < 2; leader++) {
        int node = leader;
        Nodes.await(
            () -> cluster.call(0, "INFO persistence") + cluster.call(1, "INFO persistence"),
            () -> {
              if (!cluster.self(node).isLeader()) {
                cluster.call(0, "CLUSTER TRANSFER " + cluster.address(node));
              }
              return reportsBackups(cluster, node) && !reportsBackups(cluster, 1 - node);
            });
      }
      Nodes.await(
          () -> scheduled(cluster, 0).toString(),
          () -> {
            List<Long> kept = scheduled(cluster, 0);
            return kept.size() == 2 && kept.getFirst() > 1;
          });
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void the_first_scheduled_backup_starts_at_once_and_a_restart_adds_none(boolean ofShards) {
    Path shared = root.resolve("shared");
    try (TestCluster cluster = new TestCluster(root)) {
      cluster.memory = "48MiB";
      cluster.settings =
          config ->
              config
                  .with("backup-dir", shared.toString())
                  .with("backup-shards", "" + ofShards)
                  .with("backup-interval", "1d");
      cluster.add(0, false);
      for (int life = 0; life < 2; life++) {
        Nodes.await(() -> cluster.call(0, "INFO persistence"), () -> reportsBackups(cluster, 0));
        String name = "scheduled" + (ofShards ? "-" + cluster.directory(0).clusterId() : "");
        assertEquals(
            List.of(1L),
            Series.orStoreBackups(shared.resolve(name)).list().stream()
                .map(BackupInfo::number)
                .toList());
        if (life == 0) {
          cluster.stop(0);
          cluster.start(0);
        }
      }
    }
  }

  private static byte[] value(int key, int bytes) {
    byte[] value = new byte[bytes];
    new Random(key).nextBytes(value);
    return value;
  }

  /// Sends a command for each key to its shard's leader, several at a time.
  private static void forKeys(
      TestCluster cluster, int keys, IntFunction<Args> command, ObjIntConsumer<Reply> check) {
    try (RoutingClient client = new RoutingClient(cluster.port(0))) {
      Map<Integer, List<Integer>> open =
          new HashMap<>(Map.of(cluster.port(0), IntStream.range(0, keys).boxed().toList()));
      Nodes.await(
          open::toString,
          () -> {
            Map<Integer, List<Integer>> sent = Map.copyOf(open);
            open.clear();
            sent.forEach((port, all) -> {
              for (List<Integer> some : all.stream().gather(Gatherers.windowFixed(64)).toList()) {
                some.forEach(key -> client.at(port).send(command.apply(key)));
                client.at(port).flush();
                for (int key : some) {
                  Reply reply = client.at(port).read();
                  if (reply instanceof Reply.Failure
                      && Nodes.text(reply)
                          .matches("-(MOVED|TRYAGAIN|CLUSTERDOWN|UNCERTAIN|NOSPACE) .*")) {
                    open.computeIfAbsent(
                            Nodes.movedTo(Nodes.text(reply), port), _ -> new ArrayList<>())
                        .add(key);
                  } else {
                    check.accept(reply, key);
                  }
                }
              }
            });
            return open.isEmpty();
          });
    }
  }

  private static Args args(String command, int key, byte[]... rest) {
    return new Args(
        Stream.concat(
                Stream.of(command.getBytes(UTF_8), ("key" + key).getBytes(UTF_8)), Stream.of(rest))
            .toArray(byte[][]::new));
  }

  private static void fill(TestCluster cluster, int keys, int bytes) {
    forKeys(
        cluster,
        keys,
        key -> args("SET", key, value(key, bytes)),
        (reply, _) -> assertEquals("OK", Nodes.text(reply)));
  }

  @Test
  @Tag("acceptance")
  void five_nodes_with_three_times_their_disk_are_backed_up_under_load_and_restored_onto_four()
      throws IOException {
    int disk = 24 << 20;
    int valueBytes = 8 << 10;
    int keys = 3 * disk / valueBytes;
    Tuning tuning =
        new Tuning(Duration.ofSeconds(3), Duration.ofSeconds(6), ByteSize.ofBytes(4 << 20));
    try (TestCluster old = new TestCluster(root.resolve("old"), tuning);
        TestCluster next = new TestCluster(root.resolve("new"), tuning)) {
      old.memory = next.memory = "48MiB";
      old.disk = next.disk = Integer.toString(disk);
      IntStream.range(0, 5).forEach(node -> old.add(node, false));
      old.awaitHealthy(5);
      old.rebalance("SHARDS 20 REPLICAS 1");
      fill(old, keys, valueBytes);

      AtomicLong transfers = new AtomicLong();
      AtomicBoolean stop = new AtomicBoolean();
      CompletableFuture<?> load =
          CompletableFuture.runAsync(
              () -> transfer(old, transfers, stop), Thread.ofPlatform()::start);
      old.onStep =
          step -> {
            if (step.equals("backup-cut")) {
              long goal = transfers.get() + 5;
              Nodes.await(() -> "no transfer after the cut", () -> transfers.get() >= goal);
            }
          };
      Nodes.await(() -> "no transfer", () -> transfers.get() > 5);
      BackupInfo full = backUp(old, 0);
      long before = transfers.get();
      BackupInfo second = backUp(old, 0);
      stop.set(true);
      load.join();
      assertTrue(full.bytes() >= 3L * disk, full::toString);
      assertTrue(second.addedBytes() < full.bytes() / 100, second::toString);

      for (int node = 0; node < 5; node++) {
        awaitWithin(disk, old, node);
        old.stop(node);
        assertTrue(
            Disk.list(old.backups(node).resolve("nightly")).stream()
                    .mapToLong(file -> file.toFile().length())
                    .sum()
                <= disk);
        Disk.delete(old.path(node));
        copy(old.backups(node), next.backups(node % 4));
        // The first node restores shard 0, whichever node has led it.
        copy(old.backups(node), next.backups(0), name -> !name.matches("shard-[1-9].*"));
      }
      restore(next, 4, 0);
      next.awaitHealthy(4);
      forKeys(
          next,
          keys,
          key -> args("GET", key),
          (reply, key) -> assertArrayEquals(value(key, valueBytes), ((Reply.Bulk) reply).bytes()));
      assertEquals(0, Bank.total(next.call(0, Bank.readAll())));
      long restored = Long.parseLong(next.call(0, "GET transfers"));
      assertTrue(before <= restored && restored < transfers.get(), before + " " + restored);
      assertEquals(21, next.node(0).layout().shards().size());
      for (int node = 0; node < 4; node++) {
        awaitWithin(disk, next, node);
      }
    }
  }

  /// A compaction may still be running after a restore.
  private static void awaitWithin(long bytes, TestCluster cluster, int node) {
    Nodes.await(
        () -> node + " stores " + cluster.usedBytes(node), () -> cluster.usedBytes(node) <= bytes);
  }

  private static void transfer(TestCluster cluster, AtomicLong transfers, AtomicBoolean stop) {
    Random random = new Random(1);
    try (RoutingClient client = new RoutingClient(cluster.port(0))) {
      while (!stop.get()) {
        String reply =
            client.call(
                "MULTI",
                "DECRBY account" + random.nextInt(Bank.ACCOUNTS) + " 7",
                "INCRBY account" + random.nextInt(Bank.ACCOUNTS) + " 7",
                "INCR transfers",
                "EXEC");
        transfers.addAndGet(reply.startsWith("[") ? 1 : 0);
      }
    }
  }
}
