package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.ThreadId;
import com.alipay.sofa.jraft.util.Utils;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.net.Network;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Groups that no client writes to.
@Tag("slow")
final class IdleGroupTest {
  private final AtomicBoolean delayed = new AtomicBoolean();

  @Test
  void a_node_that_catches_up_before_the_leader_waits_for_it_becomes_a_voter(@TempDir Path root)
      throws ReflectiveOperationException {
    try (TestCluster cluster = new TestCluster(root)) {
      cluster.add(0, false);
      cluster.awaitHealthy(1);
      delayWaitForCatchUp(cluster.node(0).replicas.first().node());

      cluster.add(1, false);

      cluster.awaitHealthy(2);
      assertTrue(delayed.get());
    }
  }

  @Test
  void replicas_stay_fresh_without_quorum_checks_until_their_majority_is_gone(@TempDir Path root)
      throws ReflectiveOperationException {
    try (TestCluster cluster = new TestCluster(root)) {
      cluster.add(0, false);
      cluster.add(1, false);
      cluster.awaitHealthy(2);
      AtomicLong lastCheck = new AtomicLong(System.nanoTime());
      for (int node = 0; node < 2; node++) {
        intercept(
            cluster.node(node).replicas.first().node(),
            "sendHeartbeat",
            (_, _) -> lastCheck.set(System.nanoTime()));
      }
      Nodes.await(
          () -> "the checks go on",
          () ->
              System.nanoTime() - lastCheck.get() > TestCluster.QUICK.maxStaleness().toNanos()
                  && cluster.node(0).replicas.first().isFresh()
                  && cluster.node(1).replicas.first().isFresh());
      cluster.stop(1);
      Nodes.await(() -> "still fresh", () -> !cluster.node(0).replicas.first().isFresh());
    }
  }

  @Test
  void heartbeats_stop_until_a_restart_or_a_write_and_a_lost_leader_is_replaced(@TempDir Path root)
      throws ReflectiveOperationException {
    try (TestCluster cluster = new TestCluster(root)) {
      List.of(0, 1, 2).forEach(node -> cluster.add(node, false));
      cluster.awaitHealthy(3);
      // Without the reports, the leader would step down within this time.
      int leader = awaitQuiet(cluster, Duration.ofSeconds(3));
      int follower = (leader + 1) % 3;
      cluster.stop(follower);
      cluster.start(follower);
      cluster.awaitHealthy(3);

      Replica woken = cluster.node(awaitQuiet(cluster, Duration.ofMillis(500))).replicas.first();
      long sent = heartbeats(woken);
      write(cluster, "key", woken, cluster.node(follower).replicas.first());
      Nodes.await(() -> "still quiet", () -> heartbeats(woken) > sent + 4);

      int last = awaitQuiet(cluster, Duration.ofMillis(500));
      ((Network) field(ClusterNode.class, "network").get(cluster.node(last))).mute();
      Nodes.await(
          () -> "no successor",
          () -> !cluster.node(last).replicas.first().leads() && leaderOf(cluster).isPresent());
    }
  }

  private static Optional<Integer> leaderOf(TestCluster cluster) {
    return Stream.of(0, 1, 2).filter(node -> cluster.node(node).replicas.first().leads()).findAny();
  }

  /// Returns a node that has led for some time without a heartbeat.
  private static int awaitQuiet(TestCluster cluster, Duration time) {
    AtomicInteger found = new AtomicInteger();
    Nodes.await(
        () -> "the heartbeats go on",
        () -> {
          found.set(leaderOf(cluster).orElse(0));
          Replica leader = cluster.node(found.get()).replicas.first();
          long term = leader.committer().term();
          long sent = heartbeats(leader);
          return !Waits.until(
              time,
              () -> !leader.leads(term) || leader.quietTerm() == 0 || heartbeats(leader) != sent);
        });
    return found.get();
  }

  private static long heartbeats(Replica leader) {
    try {
      long sum = 0;
      for (ThreadId peer :
          ((ReplicatorGroup) field(NodeImpl.class, "replicatorGroup").get(leader.node()))
              .listReplicators()) {
        sum += field(Replicator.class, "heartbeatCounter").getLong(peer.getData());
      }
      return sum;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Acts as if the leader's thread were descheduled between probing a peer and waiting for it.
  private void delayWaitForCatchUp(Node leader) throws ReflectiveOperationException {
    intercept(
        leader,
        "waitCaughtUp",
        (group, arguments) -> {
          if (!delayed.getAndSet(true)) {
            ThreadId peer = group.getReplicator((PeerId) arguments[1]);
            Waits.until(Duration.ofSeconds(1), () -> Replicator.getNextIndex(peer) > 0);
          }
        });
  }

  private void intercept(Node leader, String name, BiConsumer<ReplicatorGroup, Object[]> before)
      throws ReflectiveOperationException {
    replace(
        leader,
        name,
        (group, arguments) -> {
          before.accept(group, arguments);
          return null;
        });
  }

  /// Replaces the result of a method, unless the function returns null.
  private void replace(
      Node leader, String name, BiFunction<ReplicatorGroup, Object[], Object> result)
      throws ReflectiveOperationException {
    Field field = field(NodeImpl.class, "replicatorGroup");
    ReplicatorGroup group = (ReplicatorGroup) field.get(leader);
    field.set(
        leader,
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ReplicatorGroup.class},
            (_, method, arguments) -> {
              Object replaced =
                  method.getName().equals(name) ? result.apply(group, arguments) : null;
              return replaced != null ? replaced : method.invoke(group, arguments);
            }));
  }

  /// A heartbeat that meets a pause of half the timeout is lost, and the next comes a period later.
  @Test
  void a_leader_outlasts_a_lost_heartbeat_but_not_a_lost_majority(@TempDir Path root)
      throws ReflectiveOperationException {
    Duration timeout = Duration.ofSeconds(3);
    try (TestCluster cluster =
        new TestCluster(root, new Tuning(timeout, timeout, TestCluster.QUICK.snapshotAfter()))) {
      cluster.add(0, false);
      cluster.add(1, false);
      cluster.awaitHealthy(2);
      Replica leader = cluster.node(cluster.self(0).isLeader() ? 0 : 1).replicas.first();
      long term = leader.committer().term();
      AtomicLong silence = new AtomicLong(timeout.toMillis() * 3 / 2);
      AtomicInteger checks = new AtomicInteger();
      replace(
          leader.node(),
          "getLastRpcSendTimestamp",
          (_, _) -> {
            checks.incrementAndGet();
            return Utils.monotonicMs() - silence.get();
          });
      Nodes.await(() -> "no check", () -> checks.get() > 2 || !leader.leads(term));
      assertTrue(leader.leads(term));
      silence.set(timeout.toMillis() * 5 / 2);
      Nodes.await(() -> "still leading", () -> !leader.leads(term));
    }
  }

  /// A new leader can probe a follower just before that installs its predecessor's later snapshot.
  @Test
  void a_follower_accepts_entries_from_before_its_snapshot(@TempDir Path root)
      throws ReflectiveOperationException {
    try (TestCluster cluster = new TestCluster(root, Tuning.DEFAULTS)) {
      cluster.add(0, false);
      cluster.add(1, true);
      cluster.awaitHealthy(1);
      Replica leader = cluster.node(0).replicas.first();
      Replica follower = cluster.node(1).replicas.first();
      long early = leader.data().applied();
      // The log begins after the second latest snapshot.
      for (int round = 0; round < 3; round++) {
        write(cluster, "key" + round, leader, follower);
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        follower.node().snapshot(status -> saved.complete(status.isOk()));
        assertTrue(saved.join());
      }
      ThreadId peer =
          ((ReplicatorGroup) field(NodeImpl.class, "replicatorGroup").get(leader.node()))
              .listReplicators()
              .getFirst();
      Object replicator = peer.lock();
      try {
        field(Replicator.class, "nextIndex").set(replicator, early);
      } finally {
        peer.unlock();
      }
      write(cluster, "last", leader, follower);
      assertEquals(1, Nodes.distinctChecksums(cluster.port(0)));
    }
  }

  private static void write(TestCluster cluster, String key, Replica leader, Replica follower) {
    assertEquals("OK", cluster.call(0, "SET " + key + " value"));
    Nodes.await(
        () -> "the follower lacks " + key,
        () -> follower.data().applied() == leader.data().applied());
  }

  private static Field field(Class<?> owner, String name) throws NoSuchFieldException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
