package dev.varve.sql.storage.shard;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.shard.Barrier;
import dev.varve.sql.shard.Claim;
import dev.varve.sql.shard.Permit;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.shard.Tick;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.Participant;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.commit.CommitGate;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Runs the statements and the commit of a deputy's [Branch] under permits.
///
/// @threads the branch's
final class PermittedWork implements Participant {
  /// A statement that took longer gets a new permit for its commit. Either would be serializable,
  /// but a snapshot that was taken while the statement waited should not include it.
  private static final long SHARED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

  private static final int COMMIT_ATTEMPTS = 40;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final ShardHost host;
  private final Interrupts session;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private Tick last = Tick.ZERO;
  private long receivedAt;
  private boolean commits;

  private PermittedWork(ShardHost host, Interrupts session) {
    this.host = host;
    this.session = session;
  }

  static PermittedWork of(ShardHost host, SqlTransaction transaction) {
    return transaction.participant(Role.SHARDS) instanceof PermittedWork known
        ? known
        : transaction.join(Role.SHARDS, new PermittedWork(host, transaction.session()));
  }

  /// Gets a permit and follows its agenda. Returns null if the leader of shard 0 gives none.
  private @Nullable Permit ask() {
    byte[] reply = new Outcomes(host.link).await(host.permits.next(), session::check);
    Permit permit = reply.length == 0 ? null : Permit.decode(reply);
    if (permit == null || !host.admits(permit.agenda().at().generation())) {
      return null;
    }
    requireGeneration(permit.agenda().at().generation());
    host.commits.order.follow(permit.agenda());
    last = permit.agenda().at();
    receivedAt = System.nanoTime();
    return permit;
  }

  /// A new leader of shard 0 does not wait for the claims that its predecessor has permitted.
  private void requireGeneration(long generation) {
    if (generation != last.generation() && !host.claims.of(session).isEmpty()) {
      throw leaderLost();
    }
  }

  private static SqlException leaderLost() {
    return new SqlException(
        SqlState.SERIALIZATION_FAILURE,
        "shard 0 has no leader or has changed it; roll back and retry the transaction");
  }

  private static SqlException notNow() {
    return new SqlException(SqlState.CANNOT_CONNECT_NOW, "the statement has no permit; try again");
  }

  /// Returns the snapshot of a statement that was planned on a catalog, or throws why it cannot
  /// run.
  ReadView open(byte[] catalog, Claim claim) {
    while (true) {
      session.check();
      Schema schema = host.store.schema();
      check(ask(), catalog, claim);
      // The view can be later than the permit, and so include a schema change or a move.
      ReadView view = host.commits.capture();
      if (view.schema == schema && host.claims.add(session, claim, last)) {
        return view;
      }
      view.release();
    }
  }

  private void check(@Nullable Permit permit, byte[] catalog, Claim claim) {
    if (permit == null
        || !Arrays.equals(permit.catalog(), catalog)
        || SlotMap.decode(permit.slots()).shardOf(claim.slot()) != host.link.shard()) {
      throw notNow();
    }
    for (Barrier barrier : permit.barriers()) {
      // A barrier that conflicts with what the transaction holds is still waiting for it.
      if (barrier.excludes(claim) && !barrier.excludes(host.claims.of(session))) {
        throw barrier.table() == 0 ? notNow() : ShardRole.needsLeader();
      }
    }
  }

  /// Returns the gate of the commit, which must follow at once.
  ///
  /// @param sharesPermit whether the client has had no reply since the last permit
  CommitGate commit(boolean sharesPermit) {
    boolean permitted =
        sharesPermit
            && System.nanoTime() - receivedAt < SHARED_NANOS_MAX
            && host.store.tuning.allows(Shortcut.SHARED_PERMITS);
    for (int attempt = 0; attempt < COMMIT_ATTEMPTS; attempt++, permitted = false) {
      if (!permitted && ask() == null) {
        LockSupport.parkNanos(RETRY_NANOS);
        continue;
      }
      host.commits.reach(last);
      if (host.commits.order.enter(last, ended)) {
        commits = true;
        host.link.reached("sql-permitted");
        return host.commits.new Alone(last, host.commits.order::admitEntered);
      }
    }
    throw leaderLost();
  }

  /// Gives up the claim, for which the leader of shard 0 has taken locks.
  void adopted(long generation) {
    requireGeneration(generation);
    host.claims.release(session, false);
  }

  @Override
  public void rollBack(long[] mark, int statement, boolean releasesLocks) {}

  @Override
  public void close() {
    ended.complete(true);
    host.claims.release(session, commits);
  }
}
