package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.storage.Disk;
import dev.varve.kv.ByteSize;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.datatype.Slots;
import dev.varve.server.redis.client.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Shards that lose their majority come back one at a time.
@Tag("slow")
final class LostShardTest {
  @TempDir Path root;

  private TestCluster cluster;

  private void create(int nodes, String shards) {
    create(TestCluster.QUICK, nodes, shards);
  }

  private void create(Tuning tuning, int nodes, String shards) {
    cluster = new TestCluster(root, tuning);
    cluster.memory = "48MiB";
    IntStream.range(0, nodes).forEach(node -> cluster.add(node, false));
    cluster.awaitHealthy(nodes);
    cluster.rebalance(shards);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private List<Integer> nodesOf(int shard, int nodes) {
    return IntStream.range(0, nodes)
        .filter(node ->
            cluster.node(node).replicas().stream()
                .anyMatch(each -> each.self() && each.shard() == shard))
        .boxed()
        .toList();
  }

  /// Returns the `n`th key of a shard.
  private String key(int shard, int n) {
    List<LayoutStatus.Range> slots = cluster.node(0).layout().slots();
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "key" + i)
        .filter(key ->
            slots.stream()
                .anyMatch(range ->
                    range.shard() == shard
                        && range.first() <= slot(key)
                        && slot(key) <= range.last()))
        .skip(n)
        .findFirst()
        .orElseThrow();
  }

  private static int slot(String key) {
    return Slots.of(key.getBytes(UTF_8));
  }

  private void move(String key, int shard) {
    assertEquals(
        "OK", cluster.call(0, "CLUSTER MIGRATE %s %s %s".formatted(slot(key), slot(key), shard)));
    Nodes.await(
        () -> key + " has not moved",
        () ->
            cluster.node(0).layout().slots().stream()
                .anyMatch(range ->
                    range.shard() == shard
                        && range.first() <= slot(key)
                        && slot(key) <= range.last()));
    cluster.awaitBalanced();
  }

  private String recover(int node, String options) {
    return cluster.call(node, "CLUSTER RECOVER " + options);
  }

  @Test
  @Tag("acceptance")
  void a_shard_is_restored_alone_with_the_slots_that_it_has_now() {
    create(3, "SHARDS 3 REPLICAS 1");
    int lost =
        IntStream.rangeClosed(1, 3)
            .filter(shard -> nodesOf(shard, 3).equals(List.of(2)))
            .findFirst()
            .orElseThrow();
    int other = lost % 3 + 1;
    String stays = key(lost, 0);
    String leaves = key(lost, 1);
    String arrives = key(other, 0);
    String elsewhere = key(other, 1);
    cluster.call(0, "MSET %s old %s old %s old".formatted(stays, leaves, elsewhere));
    cluster.call(0, "RPUSH " + arrives + " " + "x".repeat(20_000) + " old");
    ClusterBackupTest.backUp(cluster, 0);
    move(leaves, other);
    move(arrives, lost);
    cluster.call(0, "MSET %s new %s new %s new".formatted(stays, leaves, elsewhere));
    cluster.call(0, "RPUSH " + arrives + " new");

    cluster.stop(2);
    assertEquals("new", cluster.call(0, "GET " + elsewhere));
    String refusal = recover(0, lost + " ACCEPT-DATA-LOSS");
    assertTrue(refusal.contains("no reachable node has a replica"), refusal);
    refusal = recover(0, lost + " ACCEPT-DATA-LOSS nightly");
    assertTrue(refusal.contains("is missing"), refusal);
    Disk.list(cluster.backups(2).resolve("nightly")).stream()
        .forEach(file ->
            Disk.rename(file, cluster.backups(1).resolve("nightly").resolve(file.getFileName())));
    String report = recover(0, lost + " ACCEPT-DATA-LOSS nightly");
    assertTrue(report.startsWith("[restored shard"), report);

    assertEquals(
        "[old, new, new]", cluster.call(0, "MGET %s %s %s".formatted(stays, leaves, elsewhere)));
    assertEquals("[old]", cluster.call(0, "LRANGE " + arrives + " 1 -1"));
    assertEquals("OK", cluster.call(0, "SET " + stays + " newer"));
    cluster.start(2);
    assertEquals("newer", cluster.call(2, "GET " + stays));
    cluster.awaitHealthy(3);
    move(leaves, lost);
    assertEquals("new", cluster.call(0, "GET " + leaves));
  }

  private boolean hasLeader(int shard) {
    return cluster.node(0).replicas().stream()
        .anyMatch(each -> each.shard() == shard && each.isLeader() && each.isReachable());
  }

  @Test
  @Tag("soak")
  void a_built_shard_outlasts_a_brief_return_of_the_lost_node() throws IOException {
    create(3, "SHARDS 3 REPLICAS 1");
    int lost =
        IntStream.rangeClosed(1, 3)
            .filter(shard -> nodesOf(shard, 3).equals(List.of(2)))
            .findFirst()
            .orElseThrow();
    cluster.call(0, "SET " + key(lost, 0) + " old");
    ClusterBackupTest.backUp(cluster, 0);
    cluster.stop(2);
    ClusterBackupTest.copy(cluster.backups(2), cluster.backups(0));
    BooleanSupplier deleted =
        () ->
            IntStream.range(0, 2)
                .noneMatch(node -> Files.exists(ShardBuilder.ready(cluster.directory(node), lost)));
    cluster.onStep =
        step -> {
          if (step.equals("shard-built")) {
            cluster.start(2);
            Nodes.await(() -> "no leader", () -> hasLeader(lost));
            assertFalse(Waits.until(Duration.ofSeconds(2), deleted));
            cluster.stop(2);
            Nodes.await(() -> "a leader", () -> !hasLeader(lost));
          }
        };
    String report = recover(0, lost + " ACCEPT-DATA-LOSS nightly");
    assertTrue(report.startsWith("[restored shard"), report);
    assertEquals("old", cluster.call(0, "GET " + key(lost, 0)));
  }

  @Test
  @Tag("soak")
  void a_shard_whose_majority_is_about_to_elect_a_leader_is_not_recovered() {
    Duration slow = Duration.ofSeconds(4);
    create(new Tuning(slow, slow.multipliedBy(2), ByteSize.ofBytes(64 << 10)), 5, "SHARDS 5");
    int shard =
        IntStream.rangeClosed(1, 5)
            .filter(each -> !nodesOf(each, 5).contains(0))
            .findFirst()
            .orElseThrow();
    List<Integer> nodes = nodesOf(shard, 5);
    nodes.stream().limit(2).forEach(cluster::stop);
    Nodes.await(() -> "a leader", () -> !hasLeader(shard));
    cluster.start(nodes.getFirst());
    Nodes.await(
        () -> "the node is not back",
        () ->
            cluster.node(0).replicas().stream()
                    .filter(each -> each.shard() == 0 && each.isReachable())
                    .count()
                == 4);
    Set<String> steps = ConcurrentHashMap.newKeySet();
    cluster.onStep = steps::add;
    String refusal = recover(0, shard + " ACCEPT-DATA-LOSS");
    assertTrue(refusal.contains("needs no recovery"), refusal);
    assertFalse(steps.contains("shard-built"));
  }

  @Test
  void a_node_does_not_start_until_an_interrupted_recovery_is_repeated() {
    cluster = new TestCluster(root);
    cluster.add(0, false);
    cluster.call(0, "SET kept 1");
    cluster.stop(0);
    NodeDirectory directory = cluster.directory(0);
    assertThrows(UsageException.class, () -> new Refounding(directory).recover(0));
    assertFalse(Files.exists(ShardBuilder.ready(directory, 0)));
    new Refounding(directory).recover(1);
    // Undoes the last step.
    Disk.rename(directory.shard(0), ShardBuilder.ready(directory, 0));
    assertThrows(UsageException.class, () -> cluster.start(0));
    new Refounding(directory).recover(1);
    cluster.start(0);
    assertEquals("1", cluster.call(0, "GET kept"));
  }

  @Test
  @Tag("soak")
  void a_survivor_is_forced_back_and_finishes_a_transaction_in_doubt() {
    create(5, "SHARDS 5");
    int lost =
        IntStream.rangeClosed(1, 5)
            .filter(shard -> !nodesOf(shard, 5).contains(0))
            .findFirst()
            .orElseThrow();
    List<Integer> gone = nodesOf(lost, 5).subList(0, 2);
    int other =
        IntStream.rangeClosed(1, 5)
            .filter(shard -> !nodesOf(shard, 5).containsAll(gone))
            .filter(shard ->
                cluster.node(0).replicas().stream()
                    .anyMatch(each -> each.self() && each.isLeader() && each.shard() == shard))
            .findFirst()
            .orElseThrow();
    String here = key(lost, 0);
    String there = key(other, 0);
    cluster.call(0, "MSET %s old %s old".formatted(here, there));
    Nodes.await(() -> "unfinished", () -> cluster.call(0, "CLUSTER INDOUBT").equals("[]"));

    AtomicBoolean armed = new AtomicBoolean(true);
    cluster.onStep =
        step -> {
          if (step.equals("all-prepared") && armed.getAndSet(false)) {
            assertEquals(1, Nodes.distinctChecksums(cluster.port(0), lost));
            gone.forEach(cluster::stop);
          }
        };
    try (RespClient client = Nodes.connect(cluster.port(0))) {
      assertEquals("OK", Nodes.text(client.call("MSET", there, "new", here, "new")));
    }
    assertEquals("new", cluster.call(0, "GET " + there));
    String report = recover(0, lost + " ACCEPT-DATA-LOSS");
    assertTrue(report.startsWith("[recovered shard"), report);
    assertEquals("new", cluster.call(0, "GET " + here));

    assertEquals("OK", cluster.call(0, "SET " + here + " newer"));
    gone.forEach(cluster::start);
    gone.forEach(node -> assertEquals("newer", cluster.call(node, "GET " + here)));
    cluster.awaitHealthy(5);
    cluster.awaitBalanced();
    assertEquals(3, nodesOf(lost, 5).size());
    assertEquals(1, Nodes.distinctChecksums(cluster.port(0), lost));
  }

  @Test
  @Tag("soak")
  void two_survivors_of_five_recover_shard_0_and_keep_their_data_shards() {
    create(5, "SHARDS 2");
    int first = nodesOf(1, 5).stream().filter(nodesOf(2, 5)::contains).findFirst().orElseThrow();
    List<Integer> survivors =
        List.of(
            first,
            nodesOf(2, 5).stream()
                .filter(node -> !nodesOf(1, 5).contains(node))
                .findFirst()
                .orElseThrow());
    cluster.call(0, "MSET a 1 b 2 c 3 d 4 e 5 f 6");
    cluster.call(0, "ACL SETUSER ada on nopass");
    IntStream.range(0, 3).forEach(shard -> Nodes.distinctChecksums(cluster.port(0), shard));
    IntStream.range(0, 5).forEach(cluster::stop);

    NodeDirectory founder = cluster.directory(first);
    new Refounding(founder).recover(2);
    new Refounding(cluster.directory(survivors.getLast()))
        .rejoin(founder.settings().peerAddress(), founder.keyFile());
    survivors.forEach(cluster::start);
    // Shard 2 still has a majority.
    String report = recover(first, "1 ACCEPT-DATA-LOSS");
    assertTrue(report.startsWith("[recovered shard"), report);
    assertEquals("[1, 2, 3, 4, 5, 6]", cluster.call(first, "MGET a b c d e f"));
    assertEquals("[ada, default]", cluster.call(first, "ACL USERS"));
    cluster.awaitHealthy(2);
    cluster.awaitBalanced();
  }
}
