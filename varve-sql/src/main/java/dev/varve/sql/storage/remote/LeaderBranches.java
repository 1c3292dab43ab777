package dev.varve.sql.storage.remote;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.Barrier;
import dev.varve.sql.shard.Claim;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.storage.PreparedTransactions;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The branches of a transaction on the leader of shard 0, with its locks on slots and its commit.
public final class LeaderBranches extends Branches {
  final ShardCoordinator leader;

  /// What the commit does to the slot map.
  @Nullable UnaryOperator<SlotMap> slotChange;

  /// Whether a snapshot of the transaction lacks a decision that was being stored.
  boolean racesDecision;

  /// The slots that a serializable transaction has read, and its snapshot's map and commit.
  private final BitSet readSlots = new BitSet(0);

  private SlotMap readMap = SlotMap.INITIAL;
  private long readCommit;

  private boolean locksSlots;

  private @Nullable BranchCommit commit;

  private final List<Runnable> barriers = new ArrayList<>(0);

  /// Creates the branches of a transaction, or of one statement that runs after its end.
  LeaderBranches(ShardCoordinator leader, SqlTransaction transaction) {
    super(leader, transaction, leader.lastId.incrementAndGet());
    this.leader = leader;
  }

  /// Returns the branches of a transaction that has not ended.
  public static LeaderBranches of(SqlTransaction transaction) {
    return transaction.participant(Role.SHARDS) instanceof LeaderBranches known
        ? known
        : transaction.join(
            Role.SHARDS,
            new LeaderBranches(transaction.store().feature(ShardCoordinator.class), transaction));
  }

  @Override
  public boolean hasChanges() {
    return slotChange != null || super.hasChanges();
  }

  /// Makes the commit change the slot map, as other moves will have left it by then.
  public void changeSlots(UnaryOperator<SlotMap> change) {
    slotChange = change;
  }

  /// Locks slots for changing their rows, or exclusively for moving them.
  public void lockSlots(BitSet slots, boolean exclusive) {
    transaction.requireOpen();
    locksSlots = true;
    if (exclusive) {
      barriers.add(leader.permits.exclude(transaction, slots));
      leader.slotLocks.exclude(transaction.session(), slots);
    } else {
      leader.slotLocks.share(transaction.session(), slots);
    }
  }

  /// See `SlotLocks.awaitWriters`.
  public void awaitWriters(BitSet slots) {
    locksSlots = true;
    leader.slotLocks.awaitWriters(transaction.session(), slots);
  }

  void noteRead(SlotMap map, long commit, BitSet slots) {
    if (transaction.validatesReads()) {
      readMap = map;
      readCommit = commit;
      readSlots.or(slots);
    }
  }

  /// Waits until no deputy's transaction on a shard conflicts with a barrier. Returns the last
  /// snapshot that may lack a deputy's commit to its table.
  long awaitClaims(int shard, Barrier barrier, boolean wait) {
    RemoteBranch branch = on(shard);
    barrier.writeTo(branch.step(ShardMessage.AWAIT_CLAIMS)).flag(wait);
    try {
      return new MessageReader(await(branch.send(RemoteBranch.Delivery.PATIENT, null), true))
          .number();
    } catch (RuntimeException e) {
      var _ = branch.cancel();
      throw e;
    }
  }

  /// Takes over the branch that [DeputyBranches#describe] has written. If it is lost, so is the
  /// transaction.
  public void adopt(MessageReader in) {
    RemoteBranch branch = on(in.integer());
    branch.adopt(in.number());
    position = in.number();
    Claim held = Claim.read(in);
    BitSet slot = new BitSet();
    slot.set(held.slot());
    try {
      // No conflicting lock is requested here while the shard has the claim.
      lockSlots(slot, false);
      held.tables()
          .forEach((id, mode) -> {
            Table table = transaction.schema().findTable(id);
            if (table == null || !transaction.locks().lock(table, mode, true)) {
              throw branch.unavailable();
            }
          });
      var _ = await(branch.send(RemoteBranch.Delivery.PATIENT, null), true);
    } catch (SqlException _) {
      branch.abandon();
    }
  }

  @Override
  CompletableFuture<Void> commitChecked(Supplier<CompletableFuture<Void>> local) {
    if (!readSlots.isEmpty()) {
      // A shard cannot validate the reads of a slot that has left it.
      lockSlots(readSlots, false);
      if (!readMap.agrees(leader.slots, readSlots)
          || leader.moves.anyAfter(readCommit, readSlots)) {
        throw transaction.conflict();
      }
    }
    commit = new BranchCommit(this, local);
    return commit.run();
  }

  @Override
  public void save(Consumer<byte[]> pieces) {
    if (hasChanges()
        || locksSlots
        || !readSlots.isEmpty()
        || any(ShardMessage.DEPENDS | ShardMessage.LOCKS)) {
      throw PreparedTransactions.unsupported(
          "changed, locked or serializably read a distributed table");
    }
  }

  /// Waits until a shard rejects former coordinators.
  void fence(int shard) {
    RemoteBranch branch = on(shard);
    for (long start = System.nanoTime(); ; pause()) {
      var _ = await(leader.announce(shard), true);
      if (leader.sequencer.isFenced(shard)) {
        return;
      }
      if (System.nanoTime() - start > RemoteBranch.PATIENCE_NANOS) {
        throw branch.unavailable();
      }
    }
  }

  private void pause() {
    transaction.session().check();
    if (!leader.link.isCurrent()) {
      leader.link.confirmReads();
    }
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RemoteBranch.RETRY_MILLIS));
  }

  /// Adds the decision and the slot map to the batch of shard 0.
  @Override
  public void addRecords(WriteBatch batch) {
    if (commit != null) {
      commit.addRecords(batch);
    }
  }

  @Override
  public void close() {
    unlockSlots();
    super.close();
  }

  /// Releases all locks on slots.
  public void unlockSlots() {
    if (locksSlots) {
      locksSlots = false;
      leader.slotLocks.release(transaction.session());
    }
    barriers.forEach(Runnable::run);
    barriers.clear();
  }
}
