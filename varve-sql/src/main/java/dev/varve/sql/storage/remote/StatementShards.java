package dev.varve.sql.storage.remote;

import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.Sequencer;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.storage.Participant;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// One statement's counterparts on the shards.
///
/// They read the statement's numbered snapshot. Without one, a statement on one data shard takes
/// its snapshot there with its first call. That agrees with the local snapshot unless a later
/// commit has changed both; it then runs again on a cut.
public final class StatementShards implements ShardAccess {
  private static final int MESSAGE_BYTES_MAX = 48 << 20;
  private static final BitSet ALL_SLOTS = new BitSet();

  static {
    ALL_SLOTS.set(0, HashSlots.COUNT);
  }

  /// Whether a counterpart only collects its locks.
  private volatile boolean stale;

  volatile boolean closed;

  private final StatementContext context;
  private final SqlTransaction transaction;
  private final Branches branches;
  private final ShardCoordinator coordinator;
  private final int number;
  private final Sequencer.@Nullable Snapshot snapshot;

  /// The data shards that were declared, have had a counterpart, and still have it.
  private final BitSet declared = new BitSet();

  private final BitSet opened = new BitSet();
  private final BitSet live = new BitSet();

  /// The shards whose first reply may still restart the statement.
  private final BitSet unchecked = new BitSet();

  /// The shards on which checks or referential actions may be due when the statement ends.
  private final Set<Integer> unsettled = ConcurrentHashMap.newKeySet(4);

  /// The last call to each shard. It fails if an earlier one has.
  private final Map<Integer, CompletableFuture<byte[]>> lastCalls = new HashMap<>(4);

  private @Nullable SlotMap slots;
  private @Nullable Handler local;
  private boolean hasRead;
  private boolean writes;

  /// Whether the result is being read, so that the statement cannot run again.
  private boolean streams;

  StatementShards(StatementContext context, ShardCoordinator coordinator) {
    this.context = context;
    this.coordinator = coordinator;
    transaction = context.transaction();
    branches =
        transaction.isEnded() ? new Branches(coordinator, transaction) : Branches.of(transaction);
    number = branches.statementOpened(this);
    snapshot = context.view().numbered();
    branches.racesDecision |= snapshot != null && snapshot.racesDecision();
    context.cleanups().add(this::close);
  }

  public static StatementShards of(StatementContext context) {
    return RemoteWork.of(context).access();
  }

  private SlotMap slots() {
    if (slots == null) {
      if (needsCut()) {
        cutTransaction(new BitSet());
      }
      slots = coordinator.slotsAt(context.view());
    }
    return slots;
  }

  private boolean needsCut() {
    return snapshot == null && branches.fixed && !branches.hasCut;
  }

  /// Takes the one cut of a transaction whose local snapshot is older.
  private void cutTransaction(BitSet wanted) {
    if (transaction.hasImportedSnapshot() && coordinator.slots.shards().size() > 1) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "the imported snapshot does not cover distributed tables");
    }
    ReadView view = branches.cut(wanted, null);
    if (!transaction.hasRead() && !context.isNested() && view.schema == context.view().schema) {
      transaction.replaceView(view.retain());
      replaceView(view);
      return;
    }
    view.release();
    if (coordinator.lastRemote.get() > context.view().commit) {
      ShardSession.of(transaction.session()).cutsEarly = true;
      branches.hasCut = false;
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
    BitSet shards = slots().shardsOf(wanted);
    boolean first = !hasRead && opened.isEmpty() && local == null;
    // Nothing can repeat a function that is called while a result is being read.
    boolean single =
        shards.cardinality() == 1 && first && !context.borrows() && branches.wantedCut.isEmpty();
    shards.clear(LOCAL);
    shards.andNot(declared);
    shards.stream().forEach(this::requireCovered);
    if (snapshot == null && !branches.fixed && !single && !shards.isEmpty()) {
      cutStatement(wanted, first);
      shards = opened;
    }
    declared.or(shards);
    hasRead = true;
  }

  private void requireCovered(int shard) {
    if (snapshot != null && !coordinator.sequencer.covers(snapshot.number(), shard)) {
      branches.fence(shard);
      throw context.borrows() || branches.fixed || transaction.isEnded()
          ? lostSnapshot()
          : transaction.conflict();
    }
  }

  private void cutStatement(BitSet wanted, boolean first) {
    ReadView view = branches.cut(wanted, this);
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
    branches.wantedCut.or(opened);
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
    branches.lockSlots(wanted, false);
    writes = true;
    if (!slots().agrees(coordinator.slots, wanted)) {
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
  public int shardOf(int slot) {
    return slots().shardOf(slot);
  }

  @Override
  public List<Integer> shards() {
    return slots().shards();
  }

  void removeOpened(BitSet shards) {
    shards.andNot(opened);
  }

  void opened(BitSet shards) {
    opened.or(shards);
  }

  /// Adds the step that creates the counterpart, or replaces one that has not been called.
  void addOpen(RemoteBranch branch) {
    live.set(branch.shard);
    MessageWriter out =
        branch
            .step(snapshot == null ? ShardMessage.OPEN : ShardMessage.OPEN_AT)
            .number(number)
            .number(++branches.position)
            .number(branches.pinned)
            .number(branches.floor)
            .flag(context.isNested())
            .time(context.statementStart());
    if (snapshot != null) {
      out.number(snapshot.number()).number(context.statement()).flag(context.borrows());
      out.flag(context.isNested() || context.borrows() || transaction.hasReaders());
    }
  }

  private RemoteBranch open(int shard) {
    var _ = slots();
    RemoteBranch branch = branches.on(shard);
    if (!opened.get(shard) || !live.get(shard)) {
      // An earlier statement that will read this shard must not see what this one writes there.
      for (StatementShards earlier : branches.openStatements) {
        if (earlier.number < number && earlier.declared.get(shard) && !earlier.opened.get(shard)) {
          var _ = earlier.open(shard);
        }
      }
      opened.set(shard);
      unchecked.set(shard, !branches.fixed);
      addOpen(branch);
    }
    return branch;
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

  /// Returns a request or a reply, or throws if the transport would drop it.
  public static byte[] requireSendable(byte[] message) {
    if (message.length > MESSAGE_BYTES_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a row that is sent to or from a shard may have at most 48 MiB");
    }
    return message;
  }

  private CompletableFuture<byte[]> callRemote(int shard, byte[] request, boolean last) {
    requireSendable(request);
    RemoteBranch branch = open(shard);
    branch
        .step(ShardMessage.CALL)
        .number(number)
        .number(++branches.position)
        .flag(context.hasSeveralChanges())
        .flag(last)
        .bytes(request);
    live.set(shard, !last);
    return send(branch);
  }

  private CompletableFuture<byte[]> send(RemoteBranch branch) {
    CompletableFuture<byte[]> reply = branch.send(RemoteBranch.Delivery.PATIENT, this);
    lastCalls.put(branch.shard, reply);
    return reply;
  }

  @Override
  public byte[] await(CompletableFuture<byte[]> call) {
    try {
      return branches.await(call, true);
    } catch (SqlTransaction.Restart e) {
      throw context.borrows() || streams ? lostSnapshot() : e;
    } finally {
      context.noteStale(stale);
      compareSnapshots();
    }
  }

  /// Returns the error of a statement that cannot run again on a new snapshot.
  public static SqlException lostSnapshot() {
    return new SqlException(
        SqlState.SERIALIZATION_FAILURE,
        "a shard no longer has the snapshot, because its leader has changed or too many are open;"
            + " the transaction can be retried");
  }

  /// Takes note of a reply, on the transport's thread.
  void replied(RemoteBranch branch) {
    if (branch.is(ShardMessage.STALE)) {
      stale = true;
    }
    if (branch.is(ShardMessage.UNSETTLED | ShardMessage.DEFERRED)) {
      unsettled.add(branch.shard);
    }
  }

  /// This also precedes a shard's error, which a newer schema there may have caused.
  private void compareSnapshots() {
    for (int shard = unchecked.nextSetBit(0); shard >= 0; shard = unchecked.nextSetBit(shard + 1)) {
      CompletableFuture<byte[]> call = lastCalls.get(shard);
      unchecked.set(shard, call == null || !call.isDone());
      // Rows that are only added depend on the schema alone.
      if (snapshot == null
          && hasChangedJointly(shard)
          && (hasRead || context.view().schema != transaction.store().schema())) {
        throw restartOnCut();
      }
    }
  }

  /// Makes a branch run the checks that are due when this statement ends.
  void check(RemoteBranch branch) {
    unsettled.add(open(branch.shard).shard);
  }

  /// Completes the changes. A result that stays open gets its remaining snapshots, since it can
  /// neither be restarted later nor be allowed to see later statements.
  void settle(boolean staysOpen) {
    if (staysOpen && !declared.isEmpty()) {
      ShardSession.of(transaction.session()).queried = branches.racesDecision ? null : transaction;
      declared.stream().filter(shard -> !opened.get(shard)).forEach(this::openIdle);
    }
    lastCalls.forEach(
        (shard, call) -> {
          if (writes || unchecked.get(shard)) {
            var _ = await(call);
          }
        });
    if (!unsettled.isEmpty()) {
      unsettled.stream().filter(live::get).map(this::sendSettle).toList().forEach(this::await);
      unsettled.clear();
    }
    streams |= staysOpen;
  }

  private CompletableFuture<byte[]> sendSettle(int shard) {
    RemoteBranch branch = branches.on(shard);
    branch.step(ShardMessage.SETTLE).number(number).number(++branches.position);
    return send(branch);
  }

  private void openIdle(int shard) {
    RemoteBranch branch = open(shard);
    if (!branches.fixed || !branch.is(ShardMessage.LIVE)) {
      var _ = send(branch);
    }
  }

  /// Makes the counterparts' writes so far visible to their reads.
  void advance() {
    for (int shard = live.nextSetBit(0); shard >= 0; shard = live.nextSetBit(shard + 1)) {
      RemoteBranch branch = branches.on(shard);
      if (snapshot == null) {
        branch.step(ShardMessage.ADVANCE).number(number);
      } else {
        branch
            .step(ShardMessage.ADVANCE_TO)
            .number(number)
            .number(transaction.lastStatement() + 1L);
      }
    }
  }

  private void close() {
    closed = true;
    if (local != null) {
      local.close();
    }
    for (int shard = live.nextSetBit(0); shard >= 0; shard = live.nextSetBit(shard + 1)) {
      RemoteBranch branch = branches.on(shard);
      branch.step(ShardMessage.CLOSE).number(number);
      // The last statement of a transaction leaves this to its end.
      if (transaction.isEnded() && branches.hasOtherStatements()) {
        branch.flush();
      }
    }
    if (branches != transaction.participant(Participant.Role.SHARDS)) {
      branches.close();
    }
    branches.statementClosed(this);
  }
}
