package dev.varve.sql.storage.remote;

import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.storage.Participant;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// One statement's counterparts on the shards.
public abstract sealed class StatementShards implements ShardAccess
    permits LeaderStatement, DeputyStatement {
  private static final int MESSAGE_BYTES_MAX = 48 << 20;

  /// A larger request is part of a load, whose sender prepares the next meanwhile.
  private static final int HELPED_BYTES_MAX = 16 << 10;

  /// Whether a counterpart only collects its locks.
  private volatile boolean stale;

  volatile boolean closed;

  final StatementContext context;
  final SqlTransaction transaction;
  private final Branches branches;
  private final int number;

  /// The data shards that were declared, have had a counterpart, and still have it.
  final BitSet declared = new BitSet();

  final BitSet opened = new BitSet();
  private final BitSet live = new BitSet();

  /// The shards whose first reply may still restart the statement.
  private final BitSet unchecked = new BitSet();

  /// The shards on which checks or referential actions may be due when the statement ends.
  private final Set<Integer> unsettled = ConcurrentHashMap.newKeySet(4);

  /// The last call to each shard. It fails if an earlier one has.
  private final Map<Integer, CompletableFuture<byte[]>> lastCalls = new HashMap<>(4);

  boolean writes;

  /// False if the statement may write on several shards, which should then work at the same time.
  boolean alone = true;

  /// Whether the result is being read, so that the statement cannot run again.
  private boolean streams;

  StatementShards(StatementContext context, Branches branches) {
    this.context = context;
    this.branches = branches;
    transaction = context.transaction();
    number = branches.statementOpened(this);
    context.cleanups().add(this::close);
  }

  /// Returns the slot map of the statement's snapshot.
  abstract SlotMap slots();

  @Override
  public int shardOf(int slot) {
    return slots().shardOf(slot);
  }

  @Override
  public List<Integer> shards() {
    return slots().shards();
  }

  /// Adds the step that creates the counterpart, or replaces one that has not been called.
  abstract void addOpen(RemoteBranch branch);

  /// Adds the fields that all such steps have.
  final MessageWriter addOpen(RemoteBranch branch, int step) {
    live.set(branch.shard);
    return branches
        .writeSettledRange(branch.step(step).number(number).number(++branches.position))
        .flag(context.isNested())
        .time(context.statementStart());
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

  /// Returns a request or a reply, or throws if the transport would drop it.
  public static byte[] requireSendable(byte[] message) {
    if (message.length > MESSAGE_BYTES_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a row that is sent to or from a shard may have at most 48 MiB");
    }
    return message;
  }

  final CompletableFuture<byte[]> callRemote(int shard, byte[] request, boolean last) {
    requireSendable(request);
    RemoteBranch branch = open(shard);
    branch
        .step(ShardMessage.CALL)
        .number(number)
        .number(++branches.position)
        .flag(context.writes().hasSeveralChanges())
        .flag(last)
        .bytes(request);
    live.set(shard, !last);
    if (request.length > HELPED_BYTES_MAX
        || !alone
        || opened.cardinality() > 1
        || declared.cardinality() > 1) {
      return send(branch);
    }
    CompletableFuture<byte[]> reply = branch.sendAndHelp(RemoteBranch.Delivery.PATIENT, this);
    lastCalls.put(shard, reply);
    return reply;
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
      noteReplies();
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

  private void noteReplies() {
    for (int shard = unchecked.nextSetBit(0); shard >= 0; shard = unchecked.nextSetBit(shard + 1)) {
      CompletableFuture<byte[]> call = lastCalls.get(shard);
      unchecked.set(shard, call == null || !call.isDone());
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

      declared.stream().filter(shard -> !opened.get(shard)).forEach(this::openIdle);
    }
    lastCalls.forEach((shard, call) -> {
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
      if (context.view().numbered() == null) {
        branch.step(ShardMessage.ADVANCE).number(number);
      } else {
        branch
            .step(ShardMessage.ADVANCE_TO)
            .number(number)
            .number(transaction.lastStatement() + 1L);
      }
    }
  }

  void close() {
    closed = true;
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
