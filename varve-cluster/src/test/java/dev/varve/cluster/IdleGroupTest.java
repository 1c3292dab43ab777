package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.ThreadId;
import dev.varve.cluster.group.Waits;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Changes the membership of a group that no client writes to.
final class IdleGroupTest {
  private final AtomicBoolean delayed = new AtomicBoolean();

  @Test
  void a_node_that_catches_up_before_the_leader_waits_for_it_becomes_a_voter(@TempDir Path root)
      throws ReflectiveOperationException {
    try (TestCluster cluster = new TestCluster(root)) {
      cluster.add(0, false);
      cluster.awaitHealthy(1);
      int port = cluster.self(0).peerPort();
      delayWaitForCatchUp(
          NodeManager.getInstance().getNodesByGroupId("shard-0").stream()
              .filter(node -> node.getNodeId().getPeerId().getPort() == port)
              .findFirst()
              .orElseThrow());

      cluster.add(1, false);

      cluster.awaitHealthy(2);
      assertTrue(delayed.get());
    }
  }

  /// Acts as if the leader's thread were descheduled between probing a peer and waiting for it.
  private void delayWaitForCatchUp(Node leader) throws ReflectiveOperationException {
    Field field = NodeImpl.class.getDeclaredField("replicatorGroup");
    field.setAccessible(true);
    ReplicatorGroup group = (ReplicatorGroup) field.get(leader);
    field.set(
        leader,
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ReplicatorGroup.class},
            (_, method, arguments) -> {
              if (method.getName().equals("waitCaughtUp") && !delayed.getAndSet(true)) {
                ThreadId peer = group.getReplicator((PeerId) arguments[1]);
                Waits.until(Duration.ofSeconds(1), () -> Replicator.getNextIndex(peer) > 0);
              }
              return method.invoke(group, arguments);
            }));
  }
}
