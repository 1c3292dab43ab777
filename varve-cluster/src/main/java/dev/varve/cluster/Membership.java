package dev.varve.cluster;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.UsageException;
import dev.varve.server.shard.NotCommittedException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// On the leader, admits new nodes and moves the Raft configuration toward the members' goals. The
/// goals are replicated, so the next leader completes an interrupted change.
///
/// Each step adds or removes one node: during a change, JRaft confirms reads with the new voters
/// alone, which is safe only if every old majority overlaps theirs.
///
/// @threads safe
final class Membership {
  private static final System.Logger LOG = System.getLogger(Membership.class.getName());

  private final Replica replica;
  private final Peers peers;
  private CompletableFuture<?> step = CompletableFuture.completedFuture(true);
  private CompletableFuture<?> update = step;

  Membership(Replica replica, Peers peers) {
    this.replica = replica;
    this.peers = peers;
  }

  synchronized void tick() {
    long term = replica.committer().term();
    if (!replica.leads(term)) {
      return;
    }
    List<Member> members = replica.data().members();
    if (update.isDone()) {
      peers.recent().stream()
          .map(Report::member)
          .filter(peers::isReachable)
          .filter(
              node ->
                  replica.data().members().stream().noneMatch(member -> member.id() == node.id()))
          .findFirst()
          .ifPresent(node -> admit(term, node));
    }
    // Removing a lost voter first keeps its replacement from enlarging the quorum.
    for (Member member :
        members.stream().sorted(Comparator.comparing(each -> !each.isRemoved())).toList()) {
      if (step.isDone()) {
        reconcile(member, replica.configuration());
      }
    }
  }

  /// Adds a node, in place of an earlier member at its address once that has fallen silent.
  private void admit(long term, Member node) {
    List<Member> replaced =
        peers.members().stream()
            .filter(member -> member.peerAddress().equals(node.peerAddress()))
            .toList();
    if (replaced.stream().noneMatch(peers::isReachable)) {
      update =
          replica.propose(
              term,
              Stream.concat(
                      replaced.stream().map(old -> old.with(Member.Goal.REMOVED)), Stream.of(node))
                  .map(ShardStore::save)
                  .toList());
    }
  }

  private void reconcile(Member member, Configuration configuration) {
    Node node = replica.node();
    PeerId id = member.peerId();
    boolean votes = configuration.contains(id);
    boolean promotable = member.goal() == Member.Goal.VOTER && peers.isOnline(member);
    if (configuration.getLearners().contains(id)) {
      if (member.isRemoved()) {
        node.removeLearners(List.of(id), begin("Removed the learner", member));
      } else if (promotable) {
        // JRaft cannot change a learner into a voter in one step.
        node.removeLearners(List.of(id), begin("Promoting", member));
      }
    } else if (member.isRemoved()) {
      if (votes && survivesWithout(member)) {
        node.removePeer(id, begin("Removed the voter", member));
      }
    } else if (!votes && promotable) {
      node.addPeer(id, begin("Added the voter", member));
    } else if (!votes) {
      node.addLearners(List.of(id), begin("Added the learner", member));
    }
  }

  private Closure begin(String event, Member member) {
    CompletableFuture<Status> done = new CompletableFuture<>();
    step = done;
    return status -> {
      done.complete(status);
      if (status.isOk()) {
        LOG.log(
            System.Logger.Level.INFO, event + " " + member.address() + " (" + member.name() + ")");
      }
    };
  }

  /// Returns whether a majority of the other voters is reachable.
  boolean survivesWithout(Member leaving) {
    Configuration rest = replica.configuration();
    rest.removePeer(leaving.peerId());
    return peers.members().stream()
            .filter(member -> rest.contains(member.peerId()) && peers.isReachable(member))
            .count()
        > rest.size() / 2;
  }

  /// Returns whether this node leads and the committed configuration matches the member's goal.
  synchronized boolean hasReached(Member member) {
    Configuration configuration = replica.configuration();
    return replica.leads()
        && step.isDone()
        && replica.node().isLeader()
        && replica.data().members().contains(member)
        && configuration.contains(member.peerId()) == (member.goal() == Member.Goal.VOTER)
        && !configuration.getLearners().contains(member.peerId());
  }

  /// Starts replicating a member's new goal.
  synchronized CompletableFuture<?> setGoal(Member member) {
    long term = replica.committer().term();
    if (!update.isDone() || peers.members().stream().noneMatch(each -> each.id() == member.id())) {
      throw new NotCommittedException("another membership change is in progress");
    }
    if (member.isRemoved() && !survivesWithout(member)) {
      throw new UsageException(
          "without " + member.address() + " no majority of voters would be reachable");
    }
    update = replica.propose(term, List.of(ShardStore.save(member)));
    return update;
  }
}
