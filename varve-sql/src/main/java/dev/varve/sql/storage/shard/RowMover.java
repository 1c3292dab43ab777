package dev.varve.sql.storage.shard;

import dev.varve.kv.Isolation;
import dev.varve.kv.VarveException;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardLink;
import dev.varve.sql.storage.Feature;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.remote.LeaderBranches;
import dev.varve.sql.storage.remote.ShardCoordinator;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.storage.shard.SlotMove.Amount;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Moves the rows of distributed tables to the shards that the cluster's layout gives their slots.
///
/// Each step is a transaction that takes the rows of a few slots out of one shard, puts them into
/// another, and changes the [SlotMap]. Steps are as small as their slots allow, since writers wait
/// for them.
///
/// @threads safe; steps run one at a time
public final class RowMover implements Feature {
  private static final int FIRST_STEP_SLOTS = 16;
  private static final int BLOCKERS_MAX = 8;

  /// How long a step waits for open transactions. Each failure doubles it, so that long ones delay
  /// a move but cannot prevent it.
  private static final long FIRST_WAIT_MILLIS = 250;

  private static final long WAIT_MILLIS_MAX = 4000;

  /// A step that cannot complete, and what it waits for.
  public record Obstacle(int first, int last, int from, int to, String cause) {}

  private record Step(SlotMove move, Interrupts session) {
    Obstacle waitsFor(String cause) {
      return new Obstacle(
          move.slots().nextSetBit(0), move.slots().length() - 1, move.from(), move.to(), cause);
    }
  }

  private final ShardCoordinator coordinator;

  private volatile @Nullable Step running;

  /// Stays between the attempts at a step.
  private final AtomicReference<@Nullable Obstacle> obstacle = new AtomicReference<>();

  // Guarded by this.
  private int stepSlots = FIRST_STEP_SLOTS;
  private long waitMillis = FIRST_WAIT_MILLIS;
  private @Nullable SlotSizes sizes;

  /// The slots that [#sizes] covers, and that have not moved since.
  private BitSet counted = new BitSet();

  /// The slots of steps that have failed for a lock. They are locked before any of their rows.
  private final BitSet contended = new BitSet();

  /// Creates the mover of a store.
  public RowMover(ShardCoordinator coordinator) {
    this.coordinator = coordinator;
  }

  /// Returns whether a shard has, or is about to get, a copy of the distributed tables.
  public boolean uses(int shard) {
    Step step = running;
    return (step != null && step.move.to() == shard) || coordinator.slots.shards().contains(shard);
  }

  /// Returns what keeps rows from moving, or null. It names sessions that a call has seen in the
  /// way.
  public @Nullable Obstacle obstacle() {
    return obstacle.updateAndGet(
        last -> {
          Step step = running;
          String sessions =
              step == null || last == null
                  ? ""
                  : coordinator.store.lockWaits.allBlockers(step.session).stream()
                      .map(
                          other ->
                              "pid "
                                  + other.activity().pid()
                                  + " ("
                                  + other.activity().state()
                                  + ")")
                      .sorted()
                      .limit(BLOCKERS_MAX)
                      .collect(Collectors.joining(", "));
          return step == null || sessions.isEmpty()
              ? last
              : step.waitsFor("the transaction of " + sessions);
        });
  }

  /// Returns whether the cluster has, or has had, distributed tables.
  public boolean isNeeded() {
    return coordinator.slots != SlotMap.INITIAL || !tables(coordinator.store.schema()).isEmpty();
  }

  /// Returns whether a SQL session has worked within the last second.
  public boolean hasClients() {
    return !coordinator.store.activities().isIdleSince(Instant.now().minusSeconds(1));
  }

  private static List<Table> tables(Schema schema) {
    return schema.catalog().distributed();
  }

  /// Spreads the slots when the first distributed tables have been created, if that moves no rows.
  @Override
  public void schemaChanged() {
    if (coordinator.slots != SlotMap.INITIAL) {
      return;
    }
    List<Table> tables = tables(coordinator.store.schema());
    boolean empty =
        tables.stream().allMatch(each -> coordinator.store.open(each.space()).rows == 0);
    try {
      for (boolean more = !tables.isEmpty(); more; ) {
        more = step(HashSlots.COUNT) >= 0 && empty;
      }
    } catch (SqlException | VarveException _) {
      // The tables exist. Later steps spread them.
    }
  }

  /// Any one slot excludes the transactions that write to all shards.
  private static BitSet anySlot() {
    return BitSet.valueOf(new long[] {1});
  }

  /// Makes one step towards the layout.
  ///
  /// @return the bytes that it moved, or -1 if the slot map already agrees with the layout
  /// @throws SqlException if the step failed and can be repeated
  public long step() {
    return step(0);
  }

  private synchronized long step(int slotsAtLeast) {
    SlotMap map = coordinator.slots;
    ShardLink link = coordinator.link;
    if (map == SlotMap.INITIAL) {
      change(new BitSet(), SlotMap.decode(map.encoded));
      return 0;
    }
    int first = map.firstMisplaced(link::plannedShard);
    if (first == HashSlots.COUNT) {
      stepSlots = FIRST_STEP_SLOTS;
      sizes = null;
      contended.clear();
      obstacle.set(null);
      return dismiss(map);
    }
    int from = map.shardOf(first);
    int to = link.plannedShard(first);
    BitSet waiting = new BitSet();
    IntStream.range(first, HashSlots.COUNT)
        .filter(slot -> map.shardOf(slot) == from && link.plannedShard(slot) == to)
        .forEach(waiting::set);
    return waiting.isEmpty() || from == to
        ? 0
        : step(map, new SlotMove(waiting, from, to), slotsAtLeast);
  }

  /// Moves the first of the waiting slots.
  private long step(SlotMap map, SlotMove waiting, int slotsAtLeast) {
    boolean installed = map.shards().contains(waiting.to());
    BitSet slots = new BitSet();
    waiting.slots().stream()
        .limit(Math.max(installed ? stepSlots : 1, slotsAtLeast))
        .forEach(slots::set);
    Step step = new Step(new SlotMove(slots, waiting.from(), waiting.to()), new Interrupts());
    boolean counts = installed && slotsAtLeast == 0 && coordinator.link.numbersCommits();
    try {
      SlotSizes known = counts ? count(waiting) : new SlotSizes();
      if (counts) {
        slots.and(counted);
      }
      double expected = known.trim(slots);
      running = step;
      if (coordinator.link.plannedShard(slots.nextSetBit(0)) != waiting.to()) {
        // The cluster may have deleted the target before it counted as used.
        return 0;
      }
      Amount moved =
          !installed && slotsAtLeast == 0
              ? install(step, map)
              : move(step, map, counts && !contended.intersects(slots));
      counted.andNot(slots);
      if (installed) {
        resize(slots, known.fill(moved.rows(), moved.bytes(), moved.skipped()), expected);
      }
      obstacle.set(null);
      return moved.bytes();
    } catch (SqlException | VarveException e) {
      // A smaller step waits for fewer transactions, and may fit a shard that is nearly full.
      stepSlots = Math.max(1, Math.min(stepSlots, slots.cardinality()) / 2);
      if (e instanceof SqlException sql
          && (sql.state() == SqlState.LOCK_NOT_AVAILABLE
              || sql.state() == SqlState.DEADLOCK_DETECTED)) {
        contended.or(slots);
        obstacle.compareAndSet(null, step.waitsFor("an open transaction"));
      } else {
        obstacle.set(step.waitsFor("another attempt, after: " + e.getMessage()));
      }
      throw e;
    } finally {
      running = null;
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
  private Amount install(Step step, SlotMap map) {
    try (SqlTransaction transaction = begin(step.session)) {
      LeaderBranches.of(transaction).lockSlots(step.move.slots(), true);
      Amount none = transaction.run(0, step.move::install);
      commit(transaction, map.moving(new BitSet(), step.move.to()));
      return none;
    }
  }

  private Amount move(Step step, SlotMap map, boolean locksLate) {
    SlotMove move = step.move;
    try (SqlTransaction transaction = begin(step.session)) {
      Amount moved = Amount.NONE;
      if (locksLate) {
        long began = System.nanoTime();
        moved = transaction.run(0, move::moveColumnStore);
        // The more work a failure would lose, the longer the step waits.
        limitWaits(
            step.session,
            Math.max(step.session.lockTimeoutMillis(), (System.nanoTime() - began) / 1_000_000));
        coordinator.link.reached("sql-copied");
      }
      LeaderBranches.of(transaction).lockSlots(move.slots(), true);

      moved = moved.plus(transaction.run(0, move::moveRest));
      commit(transaction, map.moving(move.slots(), move.to()));
      return moved;
    }
  }

  /// Forgets a shard without slots that the cluster wants to delete.
  private long dismiss(SlotMap map) {
    for (int shard : map.shards()) {
      if (shard != ShardAccess.LOCAL
          && !map.holdsSlots(shard)
          && coordinator.link.isLeaving(shard)) {
        change(anySlot(), map.without(shard));
        return 0;
      }
    }
    return -1;
  }

  private void change(BitSet slots, SlotMap changed) {
    try (SqlTransaction transaction = begin(new Interrupts())) {
      LeaderBranches.of(transaction).lockSlots(slots, true);
      // The first snapshot after an upgrade starts the numbering of commits.
      transaction.run(0, _ -> true);
      commit(transaction, changed);
    }
  }

  private SqlTransaction begin(Interrupts session) {
    limitWaits(session, waitMillis);
    waitMillis = Math.min(WAIT_MILLIS_MAX, 2 * waitMillis);
    session.yieldInDeadlocks();
    return coordinator.store.begin(Isolation.READ_COMMITTED, false, session);
  }

  private static void limitWaits(Interrupts session, long millis) {
    session.settings().set(SettingTable.LOCK_TIMEOUT, Math.min(WAIT_MILLIS_MAX, millis), false);
  }

  private void commit(SqlTransaction transaction, SlotMap changed) {
    LeaderBranches.of(transaction).changedSlots = changed;
    coordinator.link.reached("sql-moved");
    transaction.commit();
    waitMillis = FIRST_WAIT_MILLIS;
  }
}
