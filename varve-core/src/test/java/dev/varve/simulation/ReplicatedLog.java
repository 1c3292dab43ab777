package dev.varve.simulation;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Models what a Raft group guarantees, and no more.
///
/// A leader commits its proposals in order while it reaches a majority. An election keeps a random
/// prefix of the uncommitted ones. A deposed leader learns of that late, and followers lag.
///
/// @param <E> an entry, which must be immutable
public final class ReplicatedLog<E> {
  private static final Duration TICK = Duration.ofMillis(250);

  /// A replica's state. Each start of a node creates one, which applies the log from its beginning.
  public interface Machine<E> {
    /// Applies a committed entry. The first has index 1.
    void apply(long index, E entry);

    /// Reports that this replica leads, and has applied the entries of all earlier terms.
    default void lead(long term) {}

    /// Reports that this replica no longer leads.
    default void follow() {}
  }

  /// The request had no effect.
  public static final class NotLeaderException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NotLeaderException() {
      super("this node is not the leader", null, false, false);
    }
  }

  /// The entry may be committed, now or by the next election.
  public static final class UnknownOutcomeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnknownOutcomeException() {
      super("the leader changed during the commit", null, false, false);
    }
  }

  private record Proposal<E>(@Nullable E entry, CompletableFuture<Long> result) {}

  private final Simulation simulation;
  private final List<Replica> replicas = new ArrayList<>();
  private final List<E> committed = new ArrayList<>();
  private final Deque<Proposal<E>> uncommitted = new ArrayDeque<>();
  private @Nullable Replica leader;
  private long term;

  /// Creates a group, which elects its first leader as soon as the simulation runs.
  public ReplicatedLog(
      Simulation simulation, List<Node> nodes, Function<Node, Machine<E>> machines) {
    this.simulation = simulation;
    for (Node node : nodes) {
      Replica replica = new Replica(node);
      replicas.add(replica);
      node.onStart(() -> replica.start(machines.apply(node)));
    }
    simulation.after(Duration.ZERO, this::elect);
    simulation.after(TICK, this::tick);
  }

  /// Returns the committed entries, for checks.
  public List<E> committed() {
    return Collections.unmodifiableList(committed);
  }

  /// Returns the leader of the newest term, for checks.
  public Optional<Node> leader() {
    return Optional.ofNullable(leader).map(replica -> replica.node);
  }

  /// Returns the leader that a member last heard of.
  public Optional<Node> leaderKnownTo(Node member) {
    return Optional.ofNullable(replica(member).knownLeader);
  }

  /// Returns the term in which a member believes that it leads, or 0.
  public long leadingTerm(Node member) {
    return member.isUp() ? replica(member).leadingTerm : 0;
  }

  /// Appends an entry, and completes with its index once the member has applied it. Fails with
  /// [NotLeaderException] or [UnknownOutcomeException].
  public CompletableFuture<Long> propose(Node member, E entry) {
    return submit(replica(member), entry);
  }

  /// Completes with the commit index if the member still led after this call, and once its earlier
  /// proposals are applied. Otherwise fails with [NotLeaderException].
  public CompletableFuture<Long> confirm(Node member) {
    return submit(replica(member), null);
  }

  private CompletableFuture<Long> submit(Replica replica, @Nullable E entry) {
    if (leadingTerm(replica.node) == 0) {
      return CompletableFuture.failedFuture(new NotLeaderException());
    }
    Proposal<E> proposal = new Proposal<>(entry, new CompletableFuture<>());
    replica.waiting.add(proposal);
    if (replica.leadingTerm == term) {
      uncommitted.add(proposal);
      replica.node.after(simulation.millis(0.5, 10), () -> commitNext(replica));
    }
    return proposal.result;
  }

  private void commitNext(Replica replica) {
    if (replica.leadingTerm != term || uncommitted.isEmpty()) {
      return;
    }
    if (!hasMajority(replica)) {
      replica.node.after(TICK, () -> commitNext(replica));
      return;
    }
    Proposal<E> proposal = uncommitted.remove();
    replica.waiting.remove();
    if (proposal.entry != null) {
      committed.add(proposal.entry);
      replica.applyUpTo(committed.size());
      replicate(replica);
    }
    proposal.result.complete((long) committed.size());
  }

  private void replicate(Replica from) {
    int index = committed.size();
    long sentIn = term;
    for (Replica to : replicas) {
      if (to != from && (to.applied < index || to.knownTerm < term)) {
        simulation.network().send(from.node, to.node, () -> to.hear(from.node, sentIn, index));
      }
    }
  }

  private boolean hasMajority(Replica candidate) {
    Network network = simulation.network();
    int votes = 0;
    for (Replica voter : replicas) {
      if (voter.node.isRunning()
          && network.reaches(candidate.node, voter.node)
          && network.reaches(voter.node, candidate.node)) {
        votes++;
      }
    }
    return candidate.node.isRunning() && 2 * votes > replicas.size();
  }

  private void tick() {
    for (Replica replica : replicas) {
      boolean isolated =
          replica.leadingTerm != 0 && replica.node.isRunning() && !hasMajority(replica);
      if (isolated && simulation.chance(0.2)) {
        replica.stepDown();
      }
    }
    if (leader != null && leader.leadingTerm == term && hasMajority(leader)) {
      replicate(leader);
    } else if (simulation.chance(0.5)) {
      elect();
    }
    simulation.after(TICK, this::tick);
  }

  /// Starts a new term, if any member reaches a majority. The same member may win again.
  public void elect() {
    List<Replica> candidates = replicas.stream().filter(this::hasMajority).toList();
    if (candidates.isEmpty()) {
      return;
    }
    for (int kept = simulation.random().nextInt(uncommitted.size() + 1); kept > 0; kept--) {
      Optional.ofNullable(uncommitted.remove().entry).ifPresent(committed::add);
    }
    uncommitted.clear();
    Replica winner = simulation.pick(candidates);
    leader = winner;
    term++;
    simulation.trace(() -> winner.node + " leads in term " + term);
    winner.hear(winner.node, term, committed.size());
    winner.leadingTerm = term;
    winner.machine.lead(term);
    replicate(winner);
  }

  private Replica replica(Node member) {
    for (Replica replica : replicas) {
      if (replica.node == member) {
        return replica;
      }
    }
    throw new AssertionError(member + " is not in the group");
  }

  private final class Replica {
    final Node node;
    final Deque<Proposal<E>> waiting = new ArrayDeque<>();
    Machine<E> machine = (_, _) -> {};
    @Nullable Node knownLeader;
    long knownTerm;
    long leadingTerm;
    int applied;

    Replica(Node node) {
      this.node = node;
    }

    /// A restart loses some applied entries, since a replica does not sync them.
    void start(Machine<E> fresh) {
      int durable = Math.max(0, applied - simulation.random().nextInt(8));
      machine = fresh;
      waiting.clear();
      knownLeader = null;
      knownTerm = 0;
      leadingTerm = 0;
      applied = 0;
      applyUpTo(durable);
    }

    void hear(Node sender, long sentIn, int index) {
      if (sentIn > knownTerm) {
        knownTerm = sentIn;
        knownLeader = sender;
        stepDown();
      }
      applyUpTo(index);
    }

    void applyUpTo(int index) {
      while (applied < index) {
        E entry = committed.get(applied++);
        machine.apply(applied, entry);
      }
    }

    void stepDown() {
      if (leadingTerm != 0) {
        leadingTerm = 0;
        machine.follow();
        while (!waiting.isEmpty()) {
          Proposal<E> lost = waiting.remove();
          lost.result.completeExceptionally(
              lost.entry == null ? new NotLeaderException() : new UnknownOutcomeException());
        }
      }
    }
  }
}
