package dev.varve.cluster.site;

import static java.util.Objects.requireNonNull;

import dev.varve.cluster.task.Tasks;
import dev.varve.server.writepath.NotCommittedException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/// Reads and changes the site's [State].
///
/// @threads safe
final class Ledger {
  private static final System.Logger LOG = System.getLogger(Ledger.class.getName());

  /// The state, and a token that is higher than those issued with any earlier state.
  record Turn(State state, long raftTerm, long token) {}

  private final Host host;
  private final Tasks.Mutex lock;
  private final Stored<State> stored = new Stored<>("state", State.class, State.INITIAL);
  private final AtomicInteger turns = new AtomicInteger();

  /// Creates a ledger that holds `lock`, as the first shard's [Mirror] does, while it proposes.
  Ledger(Host host, Tasks.Mutex lock) {
    this.host = host;
    this.lock = lock;
  }

  Shard replica() {
    return requireNonNull(host.replica(Host.FIRST));
  }

  /// Returns the state as this node's replica has it.
  State local() {
    return stored.read(replica().data());
  }

  /// Confirms that this node leads, and starts a turn.
  Turn turn() {
    return lock.holding(() -> {
      long raftTerm = replica().raftTerm();
      var _ = Calls.await(host.tasks(), replica().propose(replica().term(), List.of()));
      long token = raftTerm << Integer.SIZE | Integer.toUnsignedLong(turns.incrementAndGet());
      return new Turn(local(), raftTerm, token);
    });
  }

  /// Changes the state atomically, and returns the result.
  State update(UnaryOperator<State> change) {
    return lock.holding(() -> {
      long term = replica().term();
      if (!replica().leads(term)) {
        throw new NotCommittedException("the leader changed");
      }
      State old = local();
      State next = change.apply(old);
      if (!next.equals(old)) {
        var _ = Calls.await(host.tasks(), replica().propose(term, List.of(stored.save(next))));
      }
      if (next.role() != old.role()) {
        LOG.log(
            System.Logger.Level.INFO,
            "This site's role is now " + next.role().text + ", in epoch " + next.epoch());
        host.reached("site-" + next.role());
      }
      return next;
    });
  }

  /// Changes the state unless its role, epoch, primary or cut have changed since `basis`.
  State advance(State basis, UnaryOperator<State> change) {
    return update(current -> {
      if (current.peer().id() != basis.peer().id() || !current.with(basis.peer()).equals(basis)) {
        throw new IllegalStateException("the site's role changed");
      }
      return change.apply(current);
    });
  }
}
