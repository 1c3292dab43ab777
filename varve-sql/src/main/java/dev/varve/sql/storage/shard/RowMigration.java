package dev.varve.sql.storage.shard;

import dev.varve.kv.Isolation;
import dev.varve.kv.VarveException;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.remote.LeaderBranches;
import dev.varve.sql.storage.remote.ShardCoordinator;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.transfer.CatchUp;
import dev.varve.sql.storage.transfer.Departure;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Brings the rows of some slots to one shard, from wherever they are.
///
/// Each step is a transaction that takes the rows of a few slots out of one shard, puts them into
/// the target, and changes the [SlotMap]. It covers whole bands where it can. The writers of tables
/// without bands wait while their rows move, so those keep a step as small as its slots allow.
///
/// @threads one at a time, except for [#waitsFor]
public final class RowMigration {
  private static final int FIRST_STEP_SLOTS = 16;

  /// A step takes as many bands as fit this size and time. Each step makes both shards compact the
  /// files at the edges of its range.
  private static final double COPY_BYTES = 256 << 20;

  private static final double COPY_NANOS = 60e9;

  /// A step gives way to this many statements that need its tables, and then makes them wait.
  private static final int YIELDS_MAX = 3;

  /// A step waits for open transactions this many times as long as its copy has taken.
  private static final int PATIENCE = 10;

  /// Sets the speed of a copy for which no writer waits.
  public interface Pacer {
    /// Rests after some bytes, but only while `mayRest` holds. Returns false to abandon the step.
    boolean copied(long bytes, BooleanSupplier mayRest);
  }

  private final RowMover mover;
  private final ShardCoordinator coordinator;
  private final BitSet wanted;
  private final int to;
  private final MapChanges changes;
  private int stepSlots;
  private int yields;
  private int stepBands = 1;
  private Pacer pacer = (_, _) -> true;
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
    stepSlots = hasBands() ? HashSlots.COUNT : FIRST_STEP_SLOTS;
  }

  private boolean hasBands() {
    return !Departure.tables(coordinator.store.schema()).isEmpty();
  }

  /// Like [#step()]. The result leaves out the bytes that the pacer has got.
  public long step(Pacer with) {
    pacer = with;
    return step();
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
    while (next(all -> move(all, false, _ -> {})) >= 0) {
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
    if (hasBands()) {
      int bands = Math.clamp(stepSlots / Bands.SLOTS, 1, stepBands);
      slots.clear(
          Math.min(HashSlots.COUNT, Bands.end(slots.nextSetBit(0)) + (bands - 1) * Bands.SLOTS),
          HashSlots.COUNT);
    }
    try {
      SlotSizes known = count(waiting);
      slots.and(counted);
      double expected = known.trim(slots);
      long bytes =
          move(
              step,
              true,
              moved ->
                  resize(
                      slots, known.fill(moved.rows(), moved.bytes(), moved.skipped()), expected));
      counted.andNot(slots);
      yields = 0;
      return bytes;
    } catch (SqlException | VarveException e) {
      stepBands = 1;
      // A smaller step waits for fewer transactions, and may fit a shard that is nearly full.
      // A part of a band moves slowly, so other failures are no reason to divide one.
      if (!hasBands()
          || !(e instanceof SqlException sql && sql.state() == SqlState.SERIALIZATION_FAILURE)) {
        stepSlots = Math.max(1, Math.min(stepSlots, slots.cardinality()) / 2);
      }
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

  /// Corrects for counts that are outdated.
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

  /// Returns the bytes that it has moved.
  ///
  /// @param locksLate whether writers continue for as long as possible
  /// @param singly gets the rows that have moved one by one
  private long move(SlotMove move, boolean locksLate, Consumer<SlotMove.Amount> singly) {
    try (SqlTransaction transaction = changes.begin()) {
      long began = System.nanoTime();
      BandCopy copy =
          new BandCopy(
              transaction,
              move,
              coordinator.slots.slotsOf(move.from()),
              bytes -> pause(transaction, bytes));
      SlotMove.Amount moved = SlotMove.Amount.NONE;
      if (locksLate) {
        moved = copyAndLock(transaction, move, copy);
      } else {
        LeaderBranches.of(transaction).lockSlots(move.slots(), true);
      }
      moved = moved.plus(transaction.run(0, move::moveRest));
      long copied = copy.finish();
      assert move.slots().stream().allMatch(slot -> coordinator.slots.shardOf(slot) == move.from())
          : "another step has moved the slots";
      changes.commit(transaction, map -> map.moving(move.slots(), to));
      singly.accept(moved);
      double fill = Math.max(copy.bytes() / COPY_BYTES, (System.nanoTime() - began) / COPY_NANOS);
      stepBands =
          Math.clamp((long) (move.slots().cardinality() / (fill * Bands.SLOTS)), 1, Bands.COUNT);
      return copied + moved.bytes();
    }
  }

  private SlotMove.Amount copyAndLock(SqlTransaction transaction, SlotMove move, BandCopy copy) {
    LeaderBranches branches = LeaderBranches.of(transaction);
    long began = System.nanoTime();
    var _ = copy.approach();
    long patience = hasBands() ? PATIENCE * (System.nanoTime() - began) : 0;
    while (true) {
      SlotMove.Amount moved = SlotMove.Amount.NONE;
      try {
        if (!contended.intersects(move.slots())) {
          long start = System.nanoTime();
          moved = transaction.run(0, move::moveColumnStore);
          // The more work a failure would lose, the longer the step waits.
          MapChanges.waitAtLeast(transaction.session(), (System.nanoTime() - start) / 1_000_000);
          coordinator.link.reached("sql-copied");
        }
        if (hasBands()) {
          CatchUp.outwaitWriters(() -> branches.awaitWriters(move.slots()), copy::approach);
        }
        branches.lockSlots(move.slots(), true);
        return moved;
      } catch (SqlException e) {
        if (e.state() != SqlState.LOCK_NOT_AVAILABLE
            || moved.rows() > 0
            || copy.hasFailed()
            || System.nanoTime() - began > patience) {
          throw e;
        }
        changes.waitLonger(e);
      }
      branches.unlockSlots();
      coordinator.store.lockWaits.released(transaction.session());
      pause(transaction, 0);
      var _ = copy.approach();
    }
  }

  /// A statement that waits for the step's table locks also holds up the table's writers.
  private void pause(SqlTransaction transaction, long bytes) {
    BooleanSupplier isAwaited = () -> coordinator.store.lockWaits.isAwaited(transaction.session());
    if (!pacer.copied(bytes, () -> !isAwaited.getAsBoolean())) {
      throw new SqlException(SqlState.SERIALIZATION_FAILURE, "the migration has changed");
    }
    if (yields < YIELDS_MAX && isAwaited.getAsBoolean()) {
      yields++;
      throw new SqlException(SqlState.SERIALIZATION_FAILURE, "a statement needed the tables");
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
