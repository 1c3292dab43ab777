package dev.varve.cluster;

import dev.varve.cluster.storage.Disk;
import dev.varve.server.client.RespClient;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Injects one fault at a time into a healthy cluster, and repairs it.
record Faults(ProcessCluster cluster, Workload workload, Random random) {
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
    POWER_LOSS(1);

    /// How often it occurs in 20 faults of a long run.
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
      case POWER_LOSS -> {
        linger(500);
        cluster.kill(cluster.members);
        cluster.members.forEach(cluster::start);
      }
    }
    cluster.heal();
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
        CompletableFuture.runAsync(
            () ->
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
