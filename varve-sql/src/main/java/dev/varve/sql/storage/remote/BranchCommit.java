package dev.varve.sql.storage.remote;

import dev.varve.kv.Keyspace;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.shard.CommitRound;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.shard.Tick;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.txn.WriteSet;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Carries out the [CommitRound] of a transaction's branches.
///
/// @threads the transaction's
final class BranchCommit implements CommitRound.Effects {
  /// Adds the decision to the batch of shard 0.
  private @Nullable Consumer<WriteBatch> decision;

  private @Nullable SlotMap changedSlots;

  private final LeaderBranches branches;
  private final ShardCoordinator coordinator;
  private final SqlTransaction transaction;
  private final Supplier<CompletableFuture<Void>> local;
  private final List<RemoteBranch> writers;
  private final List<RemoteBranch> involved;
  private final boolean changesHere;
  private final CommitRound round;
  private CompletableFuture<Void> durable = CompletableFuture.completedFuture(null);

  /// @param local commits on shard 0
  BranchCommit(LeaderBranches branches, Supplier<CompletableFuture<Void>> local) {
    this.branches = branches;
    this.local = local;
    coordinator = branches.leader;
    transaction = branches.transaction;
    // Only an intent keeps a new leader from granting the locks again before the commit is visible.
    writers = branches.having(ShardMessage.CHANGED | ShardMessage.ROW_LOCKS);
    involved = branches.having(ShardMessage.CHANGED | ShardMessage.DEPENDS);
    changesHere = transaction.hasLocalChanges() || branches.slotChange != null;
    // A staged commit takes long to apply, which its second phase does in the background.
    boolean needsDecision = changesHere || branches.isLarge();
    round =
        new CommitRound(
            shardsOf(writers),
            needsDecision,
            transaction.validatesReads()
                && (involved.size() > 1 || transaction.hasRead() || needsDecision),
            writers.stream().allMatch(branch -> branch.is(ShardMessage.KEYED)));
  }

  private static BitSet shardsOf(List<RemoteBranch> chosen) {
    BitSet shards = new BitSet();
    chosen.forEach(branch -> shards.set(branch.shard));
    return shards;
  }

  /// Commits, and returns a future that completes when the batch of shard 0 is durable.
  CompletableFuture<Void> run() {
    if (involved.isEmpty()) {
      commitLocally();
      return durable;
    }
    transaction.sealing().seal();
    branches.onEach(
        branches.having(ShardMessage.UNSEALED),
        branch -> branch.step(ShardMessage.SEAL),
        RemoteBranch.Delivery.PATIENT);
    boolean unconfirmed =
        transaction.hasRead() || (transaction.validatesReads() && branches.racesDecision);
    if (unconfirmed && !changesHere && !round.hasTwoPhases()) {
      coordinator.link.confirmReads();
    }
    try (var _ = coordinator.order.take(round.turn(), shardsOf(involved), transaction.session())) {
      round.run(coordinator.sequencer, this);
    } finally {
      // A schema change that waits for these tables must not read them at its older snapshot.
      long now = coordinator.sequencer.now();
      for (WriteSet table : transaction.writeSets()) {
        SpaceState.of(table).lastOutdatedSnapshot.accumulateAndGet(now, Math::max);
      }
    }
    return durable;
  }

  @Override
  public void validate() {
    branches.onEach(
        involved.stream().filter(branch -> !writers.contains(branch)).toList(),
        branch -> branch.step(ShardMessage.VALIDATE),
        RemoteBranch.Delivery.ONCE);
  }

  @Override
  public void commitLocally() {
    if (branches.slotChange != null) {
      synchronized (coordinator.moves) {
        changedSlots = branches.slotChange.apply(coordinator.slots);
        durable = local.get();
        coordinator.moves.note(
            coordinator.slots, changedSlots, transaction.store().committer.visible());
        coordinator.slots = changedSlots;
      }
    } else if (changesHere || decision != null) {
      durable = local.get();
    }
  }

  void addRecords(WriteBatch batch) {
    if (decision != null) {
      decision.accept(batch);
    }
    if (changedSlots != null) {
      batch.put(coordinator.records(), SlotMap.KEY, changedSlots.encoded);
    }
  }

  @Override
  public void commitAlone(Tick id) {
    branches.onEach(
        writers,
        branch -> branch.step(ShardMessage.COMMIT).number(id.number()),
        RemoteBranch.Delivery.COMMIT);
  }

  @Override
  public void prepare(Tick id) {
    branches.onEach(
        writers,
        branch -> branch.step(ShardMessage.PREPARE).number(id.number()).flag(round.keyed()),
        RemoteBranch.Delivery.ONCE);
    coordinator.link.reached("sql-prepared");
  }

  @Override
  public void decide(Tick id, List<Tick> obsolete) {
    Keyspace records = coordinator.records();
    decision =
        batch -> {
          batch.put(records, Decisions.key(id), round.writers().toByteArray());
          obsolete.forEach(old -> batch.delete(records, Decisions.key(old)));
        };
    commitLocally();
    coordinator.link.reached("sql-decided");
  }

  @Override
  public void confirm() {
    try {
      coordinator.link.confirmReads();
    } catch (RuntimeException e) {
      coordinator.link.resign();
      throw e;
    }
  }

  @Override
  public boolean hasDecision(Tick id) {
    return coordinator.records().contains(Decisions.key(id));
  }

  @Override
  public void announce(int shard) {
    var _ = coordinator.announce(shard);
  }
}
