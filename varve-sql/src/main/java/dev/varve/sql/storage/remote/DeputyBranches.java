package dev.varve.sql.storage.remote;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.shard.Claim;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.SqlTransaction;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The branches of a [Deputy]'s transaction. At most one of them has changes or locks.
public final class DeputyBranches extends Branches {
  /// How long a statement is repeated while its slot moves or the copy is behind.
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// A statement that was planned in vain this often moves, since it may never catch up.
  private static final int OUTDATED_PLANS_MAX = 3;

  final Deputy deputy;

  /// The claim of the completed statements.
  Claim held = Claim.NONE;

  /// A statement that commits by itself is one request of its client, so one permit covers both.
  private final boolean sharesPermit;

  private int refusals;
  private int outdatedPlans;
  private long firstRefusalAt;

  private DeputyBranches(Deputy deputy, SqlTransaction transaction) {
    super(deputy, transaction, deputy.lastId.incrementAndGet());
    this.deputy = deputy;
    sharesPermit = !transaction.session().activity().inTransaction();
  }

  static DeputyBranches of(Deputy deputy, SqlTransaction transaction) {
    return transaction.participant(Role.SHARDS) instanceof DeputyBranches known
        ? known
        : transaction.join(Role.SHARDS, new DeputyBranches(deputy, transaction));
  }

  /// Returns a transaction's branches if a shard holds a claim for them, and otherwise null.
  public static @Nullable DeputyBranches holding(SqlTransaction transaction) {
    return transaction.participant(Role.SHARDS) instanceof DeputyBranches known
            && !transaction.isEnded()
            && !known.held.isEmpty()
        ? known
        : null;
  }

  void completed(Claim statement) {
    held = held.with(statement);
    refusals = 0;
    outdatedPlans = 0;
  }

  /// Prepares another attempt at a statement that a shard has rejected for now, and returns what to
  /// throw.
  RuntimeException refused(Schema planned) {
    if (refusals++ == 0) {
      firstRefusalAt = System.nanoTime();
    } else if (System.nanoTime() - firstRefusalAt > PATIENCE_NANOS) {
      return ShardRole.needsLeader();
    }
    LockSupport.parkNanos(
        TimeUnit.MILLISECONDS.toNanos(Math.min(5L * (refusals - 1), RemoteBranch.RETRY_MILLIS)));
    deputy.link.catchUp();
    return deputy.store.schema() != planned && ++outdatedPlans >= OUTDATED_PLANS_MAX
        ? ShardRole.needsLeader()
        : transaction.conflict();
  }

  @Override
  CompletableFuture<Void> commitChecked(Supplier<CompletableFuture<Void>> local) {

    onEach(
        having(ShardMessage.CHANGED),
        branch -> branch.step(ShardMessage.COMMIT_PERMITTED).flag(sharesPermit),
        RemoteBranch.Delivery.COMMIT);
    return CompletableFuture.completedFuture(null);
  }

  /// Between statements, writes what [LeaderBranches#adopt] needs.
  public void describe(MessageWriter out) {
    for (RemoteBranch branch : having(ShardMessage.LOCKS)) {
      branch.flush();
      var _ = await(branch.idle(), false);
      // A branch that may have missed a rollback gets an id that no shard knows.
      held.writeTo(out.number(branch.shard).number(branch.isLost() ? -1 : id).number(position));
    }
  }

  /// Leaves that branch to the leader, so that the end of this transaction does not roll it back.
  public void giveUp() {
    having(ShardMessage.LOCKS).forEach(RemoteBranch::abandon);
  }
}
