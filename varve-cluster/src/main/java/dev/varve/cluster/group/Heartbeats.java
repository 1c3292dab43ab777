package dev.varve.cluster.group;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.util.ThreadId;
import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicBoolean;

/// Slows a leader's heartbeats while its group has no entries. They also announce commits, so they
/// are otherwise more frequent than elections require.
///
/// @threads safe
final class Heartbeats {
  /// A slow heartbeat may be this late without causing an election.
  private static final int SLACK_MILLIS = 700;

  private final NodeImpl node;
  private final AtomicBoolean slow = new AtomicBoolean();

  Heartbeats(NodeImpl node) {
    this.node = node;
  }

  /// Sets the pace from each peer's next heartbeat on, and returns whether it has changed.
  boolean setSlow(boolean wanted) {
    if (slow.getAndSet(wanted) == wanted) {
      return false;
    }
    apply();
    return true;
  }

  private synchronized void apply() {
    int timeout = node.getOptions().getElectionTimeoutMs();
    int usual = timeout / node.getRaftOptions().getElectionHeartbeatFactor();
    int millis = slow.get() ? Math.clamp(timeout - SLACK_MILLIS, usual, timeout / 3) : usual;
    for (ThreadId peer : ((ReplicatorGroup) field(node, "replicatorGroup")).listReplicators()) {
      ((ReplicatorOptions) field(peer.getData(), "options")).setDynamicHeartBeatTimeoutMs(millis);
    }
  }

  /// JRaft's own setter reaches only the peers that are added later.
  private static Object field(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of JRaft is not supported", e);
    }
  }
}
