package dev.varve.cluster.group;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.util.ThreadId;
import com.alipay.sofa.jraft.util.Utils;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/// Reaches the heartbeats of a JRaft node, which has no interface for them.
///
/// @threads one calls [#pauseOnly]; the others are safe and never block
final class Heartbeats {
  private static final int PAUSE_MILLIS = 600_000;

  private static final VarHandle GROUP = field(NodeImpl.class, "replicatorGroup");
  private static final VarHandle LEADER_HEARD = field(NodeImpl.class, "lastLeaderTimestamp");
  private static final VarHandle FOLLOWER_HEARD = field(Replicator.class, "lastRpcSendTimestamp");
  private static final VarHandle OPTIONS = field(Replicator.class, "options");
  private static final VarHandle TIMER = field(Replicator.class, "heartbeatTimer");

  private final NodeImpl node;

  Heartbeats(NodeImpl node) {
    this.node = node;
  }

  /// Pauses the heartbeats to some members, and resumes the others.
  void pauseOnly(IntPredicate members) {
    int usual =
        node.getOptions().getElectionTimeoutMs()
            / node.getRaftOptions().getElectionHeartbeatFactor();
    for (ThreadId peer : peers()) {
      ReplicatorOptions options = optionsOf(peer);
      int millis = members.test(options.getPeerId().getIdx()) ? PAUSE_MILLIS : usual;
      if (millis != options.getDynamicHeartBeatTimeoutMs()
          && peer.lock() instanceof Replicator locked) {
        try {
          options.setDynamicHeartBeatTimeoutMs(millis);
          // Each heartbeat schedules the next, so one that is due or under way must not be
          // repeated.
          if (TIMER.get(locked) instanceof ScheduledFuture<?> timer
              && timer.getDelay(TimeUnit.MILLISECONDS) > millis
              && timer.cancel(false)) {
            peer.setError(RaftError.ETIMEDOUT.getNumber());
          }
        } finally {
          peer.unlock();
        }
      }
    }
  }

  /// Acts as if the leader's heartbeat arrived this far in the future.
  void heardLeader(int aheadMillis) {
    LEADER_HEARD.setVolatile(node, Utils.monotonicMs() + aheadMillis);
  }

  /// Likewise for a follower's response.
  void heardFollower(int member, int aheadMillis) {
    for (ThreadId peer : peers()) {
      if (optionsOf(peer).getPeerId().getIdx() == member) {
        FOLLOWER_HEARD.setVolatile((Replicator) peer.getData(), Utils.monotonicMs() + aheadMillis);
      }
    }
  }

  private List<ThreadId> peers() {
    return ((ReplicatorGroup) GROUP.get(node)).listReplicators();
  }

  private static ReplicatorOptions optionsOf(ThreadId peer) {
    return (ReplicatorOptions) OPTIONS.get((Replicator) peer.getData());
  }

  private static VarHandle field(Class<?> owner, String name) {
    try {
      return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
          .unreflectVarHandle(owner.getDeclaredField(name));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of JRaft is not supported", e);
    }
  }
}
