package dev.varve.sql.storage.remote;

import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.Sequencer;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A statement's counterparts, as the leader of shard 0 opens them.
///
/// They read the statement's numbered snapshot. Without one, a statement on one data shard takes
/// its snapshot there with its first call. That agrees with the local snapshot unless a later
/// commit has changed both; it then runs again on a cut.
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

  private boolean hasRead;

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
      if (needsCut()) {
        cutTransaction(new BitSet());
      }
      slots = coordinator.slotsAt(context.view());
    }
    return slots;
  }

  /// A snapshot in which no data shard exists has all rows, wherever they have moved since.
  private boolean needsCut() {
    return snapshot == null
        && owner.fixed
        && !owner.hasCut
        && coordinator.slotsAt(context.view()).shards().size() > 1;
  }

  /// Takes the one cut of a transaction whose local snapshot is older.
  private void cutTransaction(BitSet wanted) {
    if (transaction.hasImportedSnapshot() && coordinator.slots.shards().size() > 1) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "the imported snapshot does not cover distributed tables");
    }
    ReadView view = owner.cut(wanted, null);
    if (!transaction.hasRead() && !context.isNested() && view.schema == context.view().schema) {
      transaction.replaceView(view.retain());
      replaceView(view);
      return;
    }
    view.release();
    if (coordinator.lastRemote.get() > context.view().commit) {
      ShardSession.of(transaction.session()).cutsEarly = true;
      owner.hasCut = false;
      throw transaction.conflict();
    }
  }

  private void replaceView(ReadView view) {
    context.cleanups().add(context.view()::release);
    context.view(view);
    slots = coordinator.slotsAt(view);
  }

  @Override
  public void read(BitSet wanted) {
    if (needsCut()) {
      cutTransaction(wanted);
    }
    owner.noteRead(slots(), context.view().commit, wanted);
    BitSet shards = slots().shardsOf(wanted);
    boolean first = !hasRead && opened.isEmpty() && local == null;
    // Nothing can repeat a function that is called while a result is being read.
    boolean single =
        shards.cardinality() == 1 && first && !context.borrows() && owner.wantedCut.isEmpty();
    shards.clear(LOCAL);
    shards.andNot(declared);
    shards.stream().forEach(this::requireCovered);
    if (snapshot == null && !owner.fixed && !single && !shards.isEmpty()) {
      cutStatement(wanted, first);
      shards = opened;
    }
    declared.or(shards);
    hasRead = true;
  }

  private void requireCovered(int shard) {
    if (snapshot != null && !coordinator.sequencer.covers(snapshot.number(), shard)) {
      owner.fence(shard);
      throw context.borrows() || owner.fixed || transaction.isEnded()
          ? lostSnapshot()
          : transaction.conflict();
    }
  }

  private void cutStatement(BitSet wanted, boolean first) {
    ReadView view = owner.cut(wanted, this);
    if (first && view.schema == context.view().schema) {
      replaceView(view);
      return;
    }
    view.release();
    if (first
        || hasRead
        || opened.stream().anyMatch(this::hasChangedJointly)
        || !slots().agrees(coordinator.slots, wanted)) {
      throw restartOnCut();
    }
  }

  private boolean hasChangedJointly(int shard) {
    return coordinator.lastMixed.getOrDefault(shard, 0L) > context.view().commit;
  }

  private RuntimeException restartOnCut() {
    owner.wantedCut.or(opened);
    return context.borrows()
        ? new SqlException(
            SqlState.SERIALIZATION_FAILURE,
            "the schema or the place of rows changed during the statement, which can be retried")
        : transaction.conflict();
  }

  @Override
  public void write(BitSet wanted) {
    if (needsCut()) {
      cutTransaction(wanted);
    }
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

  void opened(BitSet shards) {
    opened.or(shards);
  }

  void removeOpened(BitSet shards) {
    shards.andNot(opened);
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
  void compareSnapshot(int shard) {
    // Rows that are only added depend on the schema alone.
    if (snapshot == null
        && hasChangedJointly(shard)
        && (hasRead || context.view().schema != transaction.store().schema())) {
      throw restartOnCut();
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
