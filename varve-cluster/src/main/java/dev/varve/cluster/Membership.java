package dev.varve.cluster;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.UsageException;
import dev.varve.server.writepath.NotCommittedException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// On a shard's leader, admits new members and moves the Raft configuration toward the members'
/// goals. The goals are replicated, so the next leader completes an interrupted change.
///
/// Each step adds or removes one node: during a change, JRaft confirms reads with the new voters
/// alone, which is safe only if every old majority overlaps theirs.
///
/// @threads safe
final class Membership {
  private static final System.Logger LOG = System.getLogger(Membership.class.getName());

  private static final Duration HANDOVER_INTERVAL = Duration.ofSeconds(5);

  private final Replica replica;
  private final Peers peers;
  private CompletableFuture<?> step = CompletableFuture.completedFuture(true);
  private CompletableFuture<?> update = step;
  private CompletableFuture<?> promotion = step;
  private long nextHandOver = System.nanoTime();
  private int lastSuccessor;

  Membership(Replica replica, Peers peers) {
    this.replica = replica;
    this.peers = peers;
  }

  /// Does the periodic work.
  synchronized void tick(Layout layout, List<Member> nodes) {
    long term = replica.committer().term();
    if (!replica.leads(term)) {
      return;
    }
    if (!promotion.isDone()) {
      // JRaft checks whether a new voter has caught up only on its response to an append, and can
      // miss the first response. An idle group would wait forever.
      replica.appendEntry();
    }
    if (peers.isDiskLow(replica.self())) {
      successors().stream()
          .filter(member -> peers.isOnline(replica.shard(), member) && !peers.isDiskLow(member))
          .findFirst()
          .ifPresent(this::handOver);
    }
    List<Member> members = replica.data().members();
    if (update.isDone() && replica.shard() == 0) {
      register(term);
    } else if (update.isDone()) {
      layout
          .shard(replica.shard())
          .filter(shard -> shard.founder() == 0)
          .ifPresent(shard -> follow(term, shard, nodes));
    }
    // Removing a lost voter first keeps its replacement from enlarging the quorum.
    for (Member member :
        members.stream().sorted(Comparator.comparing(each -> !each.isRemoved())).toList()) {
      if (step.isDone()) {
        reconcile(member, replica.configuration());
      }
    }
  }

  /// Records the nodes that have moved, or else admits a new one.
  private void register(long term) {
    List<Member> reporting =
        Stream.concat(Stream.of(replica.self()), peers.recent().stream().map(Report::member))
            .filter(peers::isReachable)
            .toList();
    List<Member> moved =
        reporting.stream()
            .flatMap(node ->
                find(node.id())
                    .filter(known -> !known.isRemoved() && !known.equals(node.with(known.goal())))
                    .map(known -> node.with(known.goal()))
                    .stream())
            .toList();
    if (moved.isEmpty()) {
      reporting.stream()
          .filter(node -> find(node.id()).isEmpty())
          .findFirst()
          .ifPresent(node -> admit(term, node));
    } else {
      moved.forEach(node ->
          LOG.log(
              System.Logger.Level.INFO, "Node " + node.name() + " is now at " + node.address()));
      update = replica.propose(term, moved.stream().map(node -> ShardStore.save(node)).toList());
    }
  }

  private Optional<Member> find(int id) {
    return replica.data().members().stream().filter(member -> member.id() == id).findFirst();
  }

  /// Takes one step toward a data shard's seats and leader. A seat only ever goes from absent to
  /// voter to removed, so an outdated layout undoes nothing.
  private void follow(long term, Layout.Shard shard, List<Member> nodes) {
    for (Layout.Seat seat : shard.seats()) {
      Optional<Member> node = nodes.stream().filter(each -> each.id() == seat.node()).findFirst();
      if (find(seat.id()).isEmpty() && node.isPresent()) {
        Member member = node.get().seated(seat.id());
        save(term, seat.leaving() ? member.with(Member.Goal.REMOVED) : member);
        return;
      }
    }
    List<Layout.Seat> staying = shard.seats().stream().filter(seat -> !seat.leaving()).toList();
    List<Integer> voters = Replicas.ids(replica.configuration());
    boolean complete = staying.stream().allMatch(seat -> voters.contains(seat.id()));
    boolean leaves = false;
    for (Layout.Seat seat : shard.seats()) {
      Member member = find(seat.id()).orElse(null);
      if (member == null || member.isRemoved() || !seat.leaving()) {
        continue;
      }
      if (member.id() == replica.self().id()) {
        leaves = complete;
      } else if ((complete || peers.replica(shard.id(), member).isEmpty())
          && survivesWithout(member)) {
        save(term, member.with(Member.Goal.REMOVED));
        return;
      }
    }
    boolean anyone = leaves;
    staying.stream()
        .filter(seat ->
            seat.id() != replica.self().id()
                && voters.contains(seat.id())
                && (anyone || seat.node() == shard.leader()))
        .sorted(Comparator.comparing(seat -> seat.node() != shard.leader()))
        .flatMap(seat -> find(seat.id()).stream())
        .filter(member -> !member.isRemoved() && peers.isOnline(shard.id(), member))
        .filter(member -> anyone || !peers.isDiskLow(member))
        .findFirst()
        .ifPresent(this::handOver);
  }

  private void save(long term, Member member) {
    update = replica.propose(term, List.of(ShardStore.save(member)));
  }

  /// A handover pauses the shard, so one to the same successor is not repeated soon.
  private void handOver(Member successor) {
    if (step.isDone()
        && (successor.id() != lastSuccessor || System.nanoTime() - nextHandOver > 0)) {
      lastSuccessor = successor.id();
      nextHandOver = System.nanoTime() + HANDOVER_INTERVAL.toNanos();
      step =
          CompletableFuture.supplyAsync(
              () -> replica.handOver(successor.peerId()), Thread.ofVirtual()::start);
    }
  }

  /// Returns the other voters that are reachable and not stopping. Those that are current and have
  /// enough disk space come first.
  List<Member> successors() {
    Configuration configuration = replica.configuration();
    return replica.data().members().stream()
        .filter(member ->
            member.id() != replica.self().id()
                && !member.isRemoved()
                && configuration.contains(member.peerId())
                && peers.isStaying(member))
        .sorted(
            Comparator.comparing((Member member) -> !peers.isOnline(replica.shard(), member))
                .thenComparing(peers::isDiskLow))
        .toList();
  }

  /// Returns the removed members that have left the committed configuration.
  List<Integer> gone() {
    return replica.data().members().stream()
        .filter(member -> member.isRemoved() && hasReached(member))
        .map(Member::id)
        .toList();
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
                  .map(member -> ShardStore.save(member))
                  .toList());
    }
  }

  private void reconcile(Member member, Configuration configuration) {
    Node node = replica.node();
    PeerId id = member.peerId();
    boolean votes = configuration.contains(id);
    boolean promotable =
        member.goal() == Member.Goal.VOTER && peers.isOnline(replica.shard(), member);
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
      promotion = step;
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
            System.Logger.Level.INFO,
            event
                + " "
                + member.address()
                + (replica.shard() == 0
                    ? " (" + member.name() + ")"
                    : " in shard " + replica.shard()));
      }
    };
  }

  /// Returns whether a majority of the other voters is reachable.
  boolean survivesWithout(Member leaving) {
    Configuration rest = replica.configuration();
    rest.removePeer(leaving.peerId());
    return replica.data().members().stream()
            .filter(member ->
                !member.isRemoved()
                    && rest.contains(member.peerId())
                    && peers.replica(replica.shard(), member).isPresent())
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
    save(term, member);
    return update;
  }
}
