package dev.varve.sql.storage.remote;

import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.Sequencer;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A statement's counterparts, as the leader of shard 0 opens them.
///
/// They read the statement's numbered snapshot. A snapshot from before the first data shard has no
/// number, and all its rows are local.
final class LeaderStatement extends StatementShards {
  private static final BitSet ALL_SLOTS = new BitSet();

  static {
    ALL_SLOTS.set(0, HashSlots.COUNT);
  }

  private final LeaderBranches owner;
  private final ShardCoordinator coordinator;
  private final Sequencer.@Nullable Snapshot snapshot;
  private @Nullable SlotMap slots;

  private @Nullable Handler local;

  LeaderStatement(StatementContext context, ShardCoordinator coordinator) {
    this(
        context,
        context.transaction().isEnded()
            ? new LeaderBranches(coordinator, context.transaction())
            : LeaderBranches.of(context.transaction()));
  }

  private LeaderStatement(StatementContext context, LeaderBranches owner) {
    super(context, owner);
    this.owner = owner;
    coordinator = owner.leader;
    snapshot = context.view().numbered();
    owner.racesDecision |= snapshot != null && snapshot.racesDecision();
  }

  @Override
  SlotMap slots() {
    if (slots == null) {
      SlotMap map = coordinator.slotsAt(context.view());
      if (snapshot == null && owner.fixed && map.shards().size() > 1) {
        throw localSnapshot();
      }
      slots = map;
    }
    return slots;
  }

  @Override
  public void read(BitSet wanted) {
    owner.noteRead(slots(), context.view().commit, wanted);
    BitSet shards = slots().shardsOf(wanted);
    shards.clear(LOCAL);
    shards.andNot(declared);
    shards.stream().forEach(this::requireCovered);
    declared.or(shards);
  }

  /// The snapshot of a replication slot has no number either.
  private static SqlException localSnapshot() {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED, "the imported snapshot does not cover distributed tables");
  }

  private void requireCovered(int shard) {
    if (snapshot == null) {
      throw localSnapshot();
    }
    if (!coordinator.sequencer.covers(snapshot.number(), shard)) {
      owner.fence(shard);
      throw context.borrows() || owner.fixed || transaction.isEnded()
          ? lostSnapshot()
          : transaction.conflict();
    }
  }

  @Override
  public void write(BitSet wanted) {
    owner.lockSlots(wanted, false);
    writes = true;
    alone &= wanted.cardinality() == 1;
    if (!slots().agrees(coordinator.slots, wanted)
        || coordinator.moves.anyAfter(context.view().commit, wanted)) {
      throw transaction.conflict();
    }
  }

  @Override
  public void writeAll() {
    write(ALL_SLOTS);
    if (!slots().shards().equals(coordinator.slots.shards())) {
      throw transaction.conflict();
    }
  }

  @Override
  public CompletableFuture<byte[]> call(int shard, byte[] request, boolean last) {
    if (shard != LOCAL) {
      return callRemote(shard, request, last);
    }
    if (local == null) {
      local = transaction.store().newHandler(context);
    }
    return CompletableFuture.completedFuture(local.handle(request));
  }

  @Override
  void addOpen(RemoteBranch branch) {
    MessageWriter out =
        addOpen(branch, snapshot == null ? ShardMessage.OPEN : ShardMessage.OPEN_AT);
    if (snapshot != null) {
      out.number(snapshot.number()).number(context.statement()).flag(context.borrows());
      out.flag(context.isNested() || context.borrows() || transaction.hasReaders());
    }
  }

  @Override
  void settle(boolean staysOpen) {
    if (staysOpen && !declared.isEmpty()) {
      ShardSession.of(transaction.session()).queried = owner.racesDecision ? null : transaction;
    }
    super.settle(staysOpen);
  }

  @Override
  void close() {
    closed = true;
    if (local != null) {
      local.close();
    }
    super.close();
  }
}
