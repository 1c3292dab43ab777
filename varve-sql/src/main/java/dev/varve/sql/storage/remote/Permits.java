package dev.varve.sql.storage.remote;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.Agenda;
import dev.varve.sql.shard.Barrier;
import dev.varve.sql.shard.Permit;
import dev.varve.sql.shard.ShardOrder;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.txn.LockMode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/// Issues the [permits][Permit] under which deputies work, and keeps the [barriers][Barrier] that
/// they list. The leader of shard 0 knows nothing about the deputies' transactions themselves.
///
/// @threads safe; the sequencer's monitor guards the state, so that it changes between ticks
final class Permits {
  private record Issued(
      ReadView view, boolean racesDecision, Agenda agenda, List<Barrier> barriers) {}

  private final ShardCoordinator coordinator;
  private final List<Barrier> barriers = new ArrayList<>();

  /// The shards that have had a permit in this generation.
  private final BitSet holders = new BitSet();

  Permits(ShardCoordinator coordinator) {
    this.coordinator = coordinator;
  }

  /// Returns an encoded permit. It waits for cuts and validations.
  byte[] issue(int shard) {
    var _ = coordinator.generation();
    BitSet only = new BitSet();
    only.set(shard);
    Issued issued;
    try (ShardOrder.Turn turn = coordinator.order.request(ShardOrder.Kind.ONE_PHASE, only)) {
      turn.granted.join();
      issued =
          coordinator.atNextTick(view -> {
            holders.set(shard);
            return new Issued(
                view,
                coordinator.sequencer.observe(coordinator.decisionsIn(view)),
                coordinator.sequencer.agenda(shard),
                List.copyOf(barriers));
          });
    }
    try {
      if (issued.racesDecision) {
        coordinator.link.confirmReads();
      }
      return new Permit(
              issued.agenda,
              coordinator.catalogAt(issued.view),
              coordinator.slotsAt(issued.view).encoded,
              issued.barriers)
          .encode();
    } finally {
      issued.view.release();
    }
  }

  /// Raises the barrier of a table lock, and returns what lowers it.
  Runnable exclude(SqlTransaction transaction, Space rows, LockMode mode, boolean wait) {
    for (Table table : coordinator.store.schema().catalog().distributed()) {
      if (table.space().equals(rows)) {
        boolean mayBeHeld = !Distribution.isReference(table) && !transaction.inheritsLocks;
        AtomicLong outdated = transaction.state(rows).lastOutdatedSnapshot;
        return raise(
            transaction,
            Barrier.of(table.id(), mode),
            mayBeHeld,
            wait,
            number -> outdated.accumulateAndGet(number, Math::max));
      }
    }
    return () -> {};
  }

  /// Raises the barrier of a move, and returns what lowers it.
  Runnable exclude(SqlTransaction transaction, BitSet slots) {
    return raise(transaction, Barrier.of(slots), true, true, _ -> {});
  }

  /// The caller takes its lock only afterwards, so a conflicting transaction can still move here.
  ///
  /// @param mayBeHeld whether to wait for the conflicting claims on the shards
  /// @param outdated receives the last snapshot that may lack a deputy's commit to the table
  private Runnable raise(
      SqlTransaction transaction,
      Barrier barrier,
      boolean mayBeHeld,
      boolean wait,
      LongConsumer outdated) {
    BitSet shards;
    synchronized (coordinator.sequencer) {
      barriers.add(barrier);
      shards = (BitSet) holders.clone();
    }
    SlotMap map = coordinator.slots;
    shards.and(barrier.table() == 0 ? map.shardsOf(barrier.slots()) : map.dataShards());
    try {
      if (mayBeHeld) {
        shards.stream()
            .mapToLong(shard -> LeaderBranches.of(transaction).awaitClaims(shard, barrier, wait))
            .forEach(outdated);
      }
    } catch (RuntimeException | Error e) {
      lower(barrier);
      throw e;
    }
    return () -> lower(barrier);
  }

  private void lower(Barrier barrier) {
    synchronized (coordinator.sequencer) {
      barriers.remove(barrier);
    }
  }
}
