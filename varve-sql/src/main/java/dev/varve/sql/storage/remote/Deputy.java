package dev.varve.sql.storage.remote;

import dev.varve.sql.shard.DeputyLink;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.ShardWork;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.txn.LockMode;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Lets a follower coordinate the transactions that stay on one distribution value. It plans them
/// on its copy of the catalog, and calls their shard, whose leader checks each statement against a
/// permit. Anything else fails with [ShardRole#needsLeader], and the transaction can then move to
/// the leader.
///
/// @threads safe
public final class Deputy extends Coordinator {
  final DeputyLink link;

  /// The ids of branches are negative, so that they differ from the leader's.
  final AtomicLong lastId = new AtomicLong(Long.MIN_VALUE + (new SecureRandom().nextLong() >>> 2));

  /// Creates the deputy of a follower's copy.
  public Deputy(SqlStore store, DeputyLink link) {
    super(store, link);
    this.link = link;
  }

  /// Returns whether the copy knows of a distributed table.
  public boolean hasWork() {
    return !store.schema().catalog().distributed().isEmpty();
  }

  /// Tells the shards that the open branches are still in use. Call it every second.
  public void keepAlive() {
    for (Branches each : active.values()) {
      // No message has this number, so the poll has no other effect.
      byte[] poll = each.request(ShardMessage.POLL).number(-1).flag(false).toBytes();
      for (RemoteBranch branch : each.having(ShardMessage.LIVE)) {
        var _ = transmit(branch.shard, poll);
      }
    }
  }

  @Override
  long generation() {
    return ShardMessage.DEPUTY;
  }

  @Override
  byte @Nullable [] agenda(int shard) {
    return null;
  }

  @Override
  public ShardWork open(StatementContext context) {
    if (!context.transaction().isOnDeputy() || context.transaction().hasFixedSnapshot()) {
      throw ShardRole.needsLeader();
    }
    return new RemoteWork(
        context,
        () -> new DeputyStatement(context, DeputyBranches.of(this, context.transaction())));
  }

  @Override
  public ReadView view(SqlTransaction transaction) {
    return store.view();
  }

  @Override
  public boolean isSharded() {
    return false;
  }

  /// Starts a statement that uses these tables, by id.
  public static void admit(StatementContext context, Map<Integer, LockMode> tables) {
    if (tables.isEmpty()) {
      throw ShardRole.needsLeader();
    }
    ((DeputyStatement) context.shards()).tables = tables;
  }
}
