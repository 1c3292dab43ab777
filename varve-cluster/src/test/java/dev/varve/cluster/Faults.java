package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.storage.Disk;
import dev.varve.server.redis.client.RespClient;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Injects one fault at a time into a healthy cluster, and repairs it.
record Faults(ProcessCluster cluster, Workload workload, Random random) {
  /// From the end of a fault until all nodes are healthy and every register takes writes.
  private static final Duration RECOVERY_MAX = Duration.ofSeconds(30 * NodeMain.SLOWDOWN);

  /// A kind of fault. Every kill also loses the node's unsynced commits.
  enum Kind {
    KILL(2),
    TERMINATE(1),
    PAUSE(3),
    ISOLATE(3),
    ONE_WAY(3),
    RANDOM_LINKS(2),
    HANDOVER(2),
    MEMBERSHIP(2),
    LOSE_DISK(1),
    POWER_LOSS(1),
    CROSSED_ADDRESS(1),
    SHORT_DISK(2),
    SLOW_LINKS(2);

    /// How often it occurs in 25 faults of a long run.
    final int weight;

    Kind(int weight) {
      this.weight = weight;
    }
  }

  void inject(Kind kind) {
    int leader = cluster.awaitHealthy();
    int victim = random.nextInt(3) == 0 ? pick(others(leader)) : leader;
    switch (kind) {
      case KILL -> restartAfter(victim, () -> cluster.kill(List.of(victim)));
      case TERMINATE -> restartAfter(victim, () -> cluster.terminate(victim));
      case PAUSE -> pause(victim);
      case ISOLATE -> isolate(victim);
      case ONE_WAY -> oneWay(victim);
      case RANDOM_LINKS -> cutRandomLinks();
      case HANDOVER -> handOver(leader, pick(others(leader)));
      case MEMBERSHIP -> changeMembers(leader, victim);
      case LOSE_DISK -> restartAfter(victim, () -> loseDisk(victim));
      case CROSSED_ADDRESS -> restartAfter(victim, () -> crossAddress(victim));
      case SHORT_DISK -> shortenDisk(victim);
      case SLOW_LINKS -> slowLinks();
      case POWER_LOSS -> {
        linger(500);
        cluster.kill(cluster.members);
        cluster.members.forEach(cluster::start);
      }
    }
    cluster.heal();
    long healed = System.nanoTime();
    var _ = cluster.awaitHealthy();
    IntStream.range(0, Workload.KEYS).forEach(key -> workload.writeThrough(cluster.members, key));
    Duration recovery = Duration.ofNanos(System.nanoTime() - healed);
    assertTrue(
        recovery.compareTo(RECOVERY_MAX) <= 0,
        () -> "recovering from " + kind + " took " + recovery);
  }

  private void restartAfter(int victim, Runnable stop) {
    stop.run();
    workload.writeThrough(others(victim), 0);
    cluster.start(victim);
  }

  private void loseDisk(int victim) {
    cluster.kill(List.of(victim));
    NodeDirectory directory = new NodeDirectory(cluster.path(victim));
    Disk.delete(random.nextBoolean() ? directory.state() : directory.raft());
  }

  /// Gives a node's peer address to another cluster with the same key. Both must stay as they are.
  private void crossAddress(int victim) {
    cluster.kill(List.of(victim));
    int foreign = cluster.startForeign(victim);
    assertEquals("OK", Nodes.call(foreign, "SET", "foreign", "1"));
    others(victim).forEach(node -> awaitProblem(node, victim, "another cluster"));
    workload.writeThrough(others(victim), 0);
    assertEquals("1", Nodes.call(foreign, "DBSIZE"));
    assertEquals("nil", Nodes.call(cluster.port(pick(others(victim))), "GET", "foreign"));
    cluster.kill(List.of(victim));
  }

  private void awaitProblem(int observer, int node, String text) {
    Nodes.await(
        () -> "'" + text + "' is not reported: " + cluster.view(observer),
        () ->
            cluster.view(observer).stream()
                .anyMatch(
                    each -> each.port() == cluster.port(node) && each.problem().contains(text)));
  }

  /// Leaves a node little space, so that it stops leading. Half of the disks then fill completely.
  private void shortenDisk(int victim) {
    int observer = pick(others(victim));
    ShortDisk.leave(cluster.path(victim), 200 << 20);
    awaitProblem(observer, victim, "disk space");
    Nodes.await(
        () -> "a node that is low on disk space leads: " + cluster.view(observer),
        () ->
            cluster.view(observer).stream()
                .noneMatch(each -> each.port() == cluster.port(victim) && each.isLeader()));
    workload.writeThrough(others(victim), 0);
    if (random.nextBoolean()) {
      ShortDisk.leave(cluster.path(victim), 0);
      writeLargeValue(observer);
      linger(2000);
      cluster.kill(List.of(victim)); // It may have stopped by itself.
      ShortDisk.free(cluster.path(victim));
      cluster.start(victim);
    } else {
      ShortDisk.free(cluster.path(victim));
    }
  }

  /// Replicates a value that takes several election timeouts to cross any link.
  private void slowLinks() {
    int rate = random.nextInt(200_000, 400_000);
    for (int from : cluster.members) {
      others(from).forEach(to -> cluster.link(from, to).bytesPerSecond = rate);
    }
    writeLargeValue(pick(cluster.members));
  }

  private void writeLargeValue(int node) {
    byte[] noise = new byte[600_000];
    random.nextBytes(noise);
    String value = Base64.getEncoder().encodeToString(noise);
    // A node that is low on space can win an election, and rejects writes until its handover.
    Nodes.await(
        () -> "the leader stays low on space",
        () -> {
          String reply = Nodes.call(cluster.port(node), "SET", "large", value);
          assertTrue(reply.matches("OK|-NOSPACE the leader .*"), reply);
          return reply.equals("OK");
        });
    assertEquals("" + value.length(), Nodes.call(cluster.port(node), "STRLEN", "large"));
    Nodes.call(cluster.port(node), "DEL", "large");
  }

  /// Replaces a paused node as leader, and has a read waiting for it when it wakes up cut off.
  void pause(int victim) {
    try (RespClient client = Nodes.connect(cluster.port(victim))) {
      var _ = workload.send(client, 0, false).get();
      cluster.signal(victim, "STOP");
      cutOff(victim);
      workload.writeThrough(others(victim), 0);
      Supplier<String> read = workload.send(client, 0, false);
      cluster.signal(victim, "CONT");
      linger(300);
      cluster.heal();
      var _ = read.get();
    }
  }

  /// Sends a write to a node that has just been cut off, and another to the majority.
  void isolate(int victim) {
    try (RespClient client = Nodes.connect(cluster.port(victim)).timeout(Duration.ofSeconds(2))) {
      cutOff(victim);
      var _ = workload.send(client, 0, true).get();
      workload.writeThrough(others(victim), 0);
      cluster.heal();
    }
  }

  private void cutOff(int victim) {
    for (int other : others(victim)) {
      block(victim, other);
      block(other, victim);
    }
  }

  private void oneWay(int victim) {
    boolean deaf = random.nextBoolean();
    others(victim).forEach(other -> block(deaf ? other : victim, deaf ? victim : other));
    workload.writeThrough(others(victim), 0);
    linger(500);
  }

  private void block(int from, int to) {
    cluster.link(from, to).blocksRequests = true;
    cluster.link(to, from).blocksResponses = true;
  }

  private void cutRandomLinks() {
    for (int round = 0; round < 2; round++) {
      for (int from : cluster.members) {
        for (int to : others(from)) {
          cluster.link(from, to).blocksRequests = random.nextInt(3) == 0;
          cluster.link(from, to).blocksResponses = random.nextInt(4) == 0;
        }
      }
      linger(2000);
    }
  }

  /// Half of the handovers fail, and the old leader resumes in the same term.
  private void handOver(int leader, int successor) {
    cluster.link(leader, successor).blocksRequests = random.nextBoolean();
    Nodes.call(cluster.port(leader), "CLUSTER", "TRANSFER", cluster.address(successor));
  }

  /// Adds or removes a voter, and cuts the leader off in the middle of the change.
  private void changeMembers(int leader, int victim) {
    List<Integer> spare =
        IntStream.range(0, ProcessCluster.CAPACITY)
            .boxed()
            .filter(node -> !cluster.members.contains(node))
            .toList();
    if (cluster.members.size() == 3 || (!spare.isEmpty() && random.nextInt(3) == 0)) {
      cluster.add(pick(spare));
      Nodes.await(
          () -> "the node does not join",
          () ->
              cluster.view(leader).stream()
                      .filter(each -> each.shard() == 0 && each.isOnline())
                      .count()
                  == cluster.members.size());
      interrupt(leader);
      return;
    }
    int port = cluster.port(pick(others(victim)));
    CompletableFuture<?> removal =
        CompletableFuture.runAsync(() ->
            Nodes.await(
                () -> "the node is not removed",
                () ->
                    Nodes.call(port, "CLUSTER", "FORGET", cluster.address(victim))
                        .matches("OK|-ERR no member.*")));
    interrupt(leader);
    removal.join();
    cluster.awaitExit(victim);
    cluster.members.remove(Integer.valueOf(victim));
  }

  private void interrupt(int leader) {
    linger(400);
    cutOff(leader);
    linger(2000);
    cluster.heal();
  }

  private void linger(int maxMillis) {
    LockSupport.parkNanos(random.nextLong(maxMillis * 1_000_000L));
  }

  private List<Integer> others(int node) {
    return cluster.members.stream().filter(each -> each != node).toList();
  }

  private int pick(List<Integer> nodes) {
    return nodes.get(random.nextInt(nodes.size()));
  }
}
