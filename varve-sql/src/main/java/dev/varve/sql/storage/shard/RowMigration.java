package dev.varve.sql.storage.shard;

import dev.varve.kv.Isolation;
import dev.varve.kv.VarveException;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.remote.LeaderBranches;
import dev.varve.sql.storage.remote.ShardCoordinator;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.BitSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Brings the rows of some slots to one shard, from wherever they are.
///
/// Each step is a transaction that takes the rows of a few slots out of one shard, puts them into
/// the target, and changes the [SlotMap]. Steps are as small as their slots allow, since writers
/// wait for them.
///
/// @threads one at a time, except for [#waitsFor]
public final class RowMigration {
  private static final int FIRST_STEP_SLOTS = 16;

  private final RowMover mover;
  private final ShardCoordinator coordinator;
  private final BitSet wanted;
  private final int to;
  private final MapChanges changes;
  private int stepSlots = FIRST_STEP_SLOTS;
  private @Nullable SlotSizes sizes;

  /// The slots that [#sizes] covers, and that have not moved since.
  private BitSet counted = new BitSet();

  /// The slots of steps that have failed for a lock. They are locked before any of their rows.
  private final BitSet contended = new BitSet();

  RowMigration(RowMover mover, ShardCoordinator coordinator, BitSet wanted, int to) {
    this.mover = mover;
    this.coordinator = coordinator;
    this.wanted = wanted;
    this.to = to;
    changes = new MapChanges(coordinator);
  }

  /// Returns what has kept the last step from completing, or null.
  public @Nullable String waitsFor() {
    return changes.waitsFor();
  }

  /// Moves the first slots that have not arrived.
  ///
  /// @return the bytes that it moved, or -1 if nothing was left to do
  /// @throws SqlException if the step failed and can be repeated
  public long step() {
    try {
      return wanted.isEmpty() ? mover.holding(to, to, this::dismiss) : next(this::moveSome);
    } catch (RuntimeException e) {
      changes.failed(e);
      throw e;
    }
  }

  /// Moves the slots of empty tables, in one step for each source.
  void moveAtOnce() {
    while (next(all -> move(all, false).bytes()) >= 0) {
      // The next source follows.
    }
  }

  /// Passes on the waiting slots of one source, while no other step uses it or the target.
  private long next(ToLongFunction<SlotMove> step) {
    SlotMap map = coordinator.slots;
    BitSet waiting = (BitSet) wanted.clone();
    waiting.andNot(map.slotsOf(to));
    if (waiting.isEmpty()) {
      return -1;
    }
    int from = map.shardOf(waiting.nextSetBit(0));
    return mover.holding(
        from,
        to,
        () -> {
          // The cluster may have deleted the target before it counted as used.
          if (coordinator.link.isLeaving(to)) {
            throw new SqlException(
                SqlState.SERIALIZATION_FAILURE, "shard " + to + " is being deleted");
          }
          waiting.and(coordinator.slots.slotsOf(from));
          return waiting.isEmpty() ? 0 : step.applyAsLong(new SlotMove(waiting, from, to));
        });
  }

  private long moveSome(SlotMove waiting) {
    if (!coordinator.slots.shards().contains(to)) {
      install(waiting.first(1));
      return 0;
    }
    SlotMove step = waiting.first(stepSlots);
    BitSet slots = step.slots();
    boolean counts = coordinator.link.numbersCommits();
    try {
      SlotSizes known = counts ? count(waiting) : new SlotSizes();
      if (counts) {
        slots.and(counted);
      }
      double expected = known.trim(slots);
      SlotMove.Amount moved = move(step, counts && !contended.intersects(slots));
      counted.andNot(slots);
      resize(slots, known.fill(moved.rows(), moved.bytes(), moved.skipped()), expected);
      return moved.bytes();
    } catch (SqlException | VarveException e) {
      // A smaller step waits for fewer transactions, and may fit a shard that is nearly full.
      stepSlots = Math.max(1, Math.min(stepSlots, slots.cardinality()) / 2);
      if (MapChanges.isForLock(e)) {
        contended.or(slots);
      }
      throw e;
    }
  }

  /// Counts the rows of all waiting slots at once, unless those of the first are known.
  private SlotSizes count(SlotMove waiting) {
    if (sizes == null || !counted.get(waiting.slots().nextSetBit(0))) {
      try (SqlTransaction transaction =
          coordinator.store.begin(Isolation.READ_COMMITTED, false, new Interrupts())) {
        sizes = transaction.run(0, waiting::count);
      }
      counted = waiting.slots();
    }
    return sizes;
  }

  /// Corrects for counts that are outdated, or unknown before cluster version 3.
  private void resize(BitSet moved, double fill, double expected) {
    double excess = fill <= 1.5 * expected ? 0 : fill / Math.max(1, expected);
    int base = excess > 2 ? moved.cardinality() : stepSlots;
    stepSlots = Math.clamp((long) (base / Math.max(excess, 0.125)), 1, HashSlots.COUNT);
  }

  /// Gives a new shard the schema but no slot, so that its first rows move like any others.
  private void install(SlotMove any) {
    try (SqlTransaction transaction = changes.begin()) {
      LeaderBranches.of(transaction).lockSlots(any.slots(), true);
      transaction.run(0, any::install);
      changes.commit(transaction, map -> map.moving(new BitSet(), to));
    }
  }

  private SlotMove.Amount move(SlotMove move, boolean locksLate) {
    try (SqlTransaction transaction = changes.begin()) {
      SlotMove.Amount moved = SlotMove.Amount.NONE;
      if (locksLate) {
        long began = System.nanoTime();
        moved = transaction.run(0, move::moveColumnStore);
        // The more work a failure would lose, the longer the step waits.
        MapChanges.waitAtLeast(transaction.session(), (System.nanoTime() - began) / 1_000_000);
        coordinator.link.reached("sql-copied");
      }
      LeaderBranches.of(transaction).lockSlots(move.slots(), true);
      moved = moved.plus(transaction.run(0, move::moveRest));
      changes.commit(transaction, map -> map.moving(move.slots(), to));
      return moved;
    }
  }

  private long dismiss() {
    if (!coordinator.slots.isVacant(to)) {
      return -1;
    }
    // Any one slot excludes the transactions that write to all shards.
    changes.change(BitSet.valueOf(new long[] {1}), map -> map.without(to));
    return 0;
  }
}
