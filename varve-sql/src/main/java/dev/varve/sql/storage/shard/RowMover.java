package dev.varve.sql.storage.shard;

import dev.varve.kv.Isolation;
import dev.varve.kv.VarveException;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardLink;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.storage.Feature;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.remote.LeaderBranches;
import dev.varve.sql.storage.remote.RemoteRows;
import dev.varve.sql.storage.remote.RowOperation;
import dev.varve.sql.storage.remote.ShardCoordinator;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.storage.remote.StatementShards;
import dev.varve.sql.storage.schema.ShardSchema;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Moves the rows of distributed tables to the shards that the cluster's layout gives their slots.
///
/// Each step is a transaction that locks a few slots, takes their rows out of one shard, puts them
/// into another, and changes the [SlotMap]. Steps are sized so that writers wait only briefly.
///
/// @threads safe; steps run one at a time
public final class RowMover implements Feature {
  private static final int FIRST_STEP_SLOTS = 16;
  private static final long STEP_ROWS = 2000;
  private static final long STEP_BYTES = 1 << 20;
  private static final int BLOCKERS_MAX = 8;

  /// How long a step waits for open transactions. Each failure doubles it, so that long ones delay
  /// a move but cannot prevent it.
  private static final long FIRST_WAIT_MILLIS = 250;

  private static final long WAIT_MILLIS_MAX = 4000;

  /// A step that cannot complete, and what it waits for.
  public record Obstacle(int first, int last, int from, int to, String cause) {}

  private record Step(BitSet slots, int from, int to, Interrupts session) {
    Obstacle waitsFor(String cause) {
      return new Obstacle(slots.nextSetBit(0), slots.length() - 1, from, to, cause);
    }
  }

  private final ShardCoordinator coordinator;

  private volatile @Nullable Step running;

  /// Stays between the attempts at a step.
  private final AtomicReference<@Nullable Obstacle> obstacle = new AtomicReference<>();

  // Guarded by this.
  private int stepSlots = FIRST_STEP_SLOTS;
  private long waitMillis = FIRST_WAIT_MILLIS;
  private long rows;
  private long bytes;
  private long examined;

  /// Creates the mover of a store.
  public RowMover(ShardCoordinator coordinator) {
    this.coordinator = coordinator;
  }

  /// Returns whether a shard has, or is about to get, a copy of the distributed tables.
  public boolean uses(int shard) {
    Step step = running;
    return (step != null && step.to == shard) || coordinator.slots.shards().contains(shard);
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
      change(new Interrupts(), new BitSet(), SlotMap.decode(map.encoded), _ -> {});
      return 0;
    }
    int first = map.firstMisplaced(link::plannedShard);
    if (first == HashSlots.COUNT) {
      stepSlots = FIRST_STEP_SLOTS;
      obstacle.set(null);
      return dismiss(map);
    }
    int from = map.shardOf(first);
    int to = link.plannedShard(first);
    BitSet slots = new BitSet();
    Step step = new Step(slots, from, to, new Interrupts());
    running = step;
    try {
      int left = Math.max(stepSlots, slotsAtLeast);
      for (int slot = first; slot < HashSlots.COUNT && left > 0; slot++) {
        if (map.shardOf(slot) == from && link.plannedShard(slot) == to) {
          slots.set(slot);
          left--;
        }
      }
      if (slots.isEmpty()) {
        return 0;
      }
      change(step.session, slots, map.moving(slots, to), context -> move(context, slots, from, to));
      resize(slots.cardinality());
      obstacle.set(null);
      return bytes;
    } catch (SqlException | VarveException e) {
      // A smaller step waits for fewer transactions, and may fit a shard that is nearly full.
      stepSlots = Math.max(1, stepSlots / 2);
      if (e instanceof SqlException sql && sql.state() == SqlState.LOCK_NOT_AVAILABLE) {
        obstacle.compareAndSet(null, step.waitsFor("an open transaction"));
      } else {
        obstacle.set(step.waitsFor("another attempt, after: " + e.getMessage()));
      }
      throw e;
    } finally {
      running = null;
    }
  }

  /// A step also grows while it moves little of what it reads, as in a table without a slot index.
  private void resize(int moved) {
    double fill =
        Math.min(
            Math.max((double) rows / STEP_ROWS, (double) bytes / STEP_BYTES),
            16.0 * rows / Math.max(1, examined - rows));
    stepSlots = Math.clamp((long) (moved / Math.max(fill, 0.125)), 1, HashSlots.COUNT);
  }

  /// Forgets a shard without slots that the cluster wants to delete.
  private long dismiss(SlotMap map) {
    for (int shard : map.shards()) {
      if (shard != ShardAccess.LOCAL
          && !map.holdsSlots(shard)
          && coordinator.link.isLeaving(shard)) {
        change(new Interrupts(), anySlot(), map.without(shard), _ -> {});
        return 0;
      }
    }
    return -1;
  }

  private void change(
      Interrupts session, BitSet slots, SlotMap changed, Consumer<StatementContext> work) {

    session.settings().set(SettingTable.LOCK_TIMEOUT, waitMillis, false);
    waitMillis = Math.min(WAIT_MILLIS_MAX, 2 * waitMillis);
    try (SqlTransaction transaction =
        coordinator.store.begin(Isolation.READ_COMMITTED, false, session)) {
      LeaderBranches.of(transaction).lockSlots(slots, true);
      transaction.run(
          0,
          context -> {
            work.accept(context);
            return true;
          });
      LeaderBranches.of(transaction).changedSlots = changed;
      coordinator.link.reached("sql-moved");
      transaction.commit();
    }
    waitMillis = FIRST_WAIT_MILLIS;
  }

  private void move(StatementContext context, BitSet slots, int from, int to) {
    rows = 0;
    bytes = 0;
    examined = 0;
    StatementShards shards = StatementShards.of(context);
    shards.write(slots);
    if (!shards.shards().contains(to)) {
      ShardSchema.install(context, to);
      context.advance();
    }
    CompletableFuture<byte[]> stored = CompletableFuture.completedFuture(ShardMessage.EMPTY);
    for (Table table : tables(context.schema())) {
      for (boolean more = !Distribution.isReference(table); more; ) {
        RowTransfer.Page page = take(context, from, table, slots);
        if (page.count() > 0) {
          var _ = shards.await(stored);
          stored = call(context, to, RowOperation.PUT, table, page.rows());
        }
        rows += page.count();
        bytes += page.rows().length;
        examined += page.examined();
        more = page.more();
      }
    }
  }

  private static RowTransfer.Page take(
      StatementContext context, int shard, Table table, BitSet slots) {
    byte[] reply =
        context.shards().await(call(context, shard, RowOperation.TAKE, table, slots.toByteArray()));
    return RowTransfer.Page.read(new MessageReader(reply));
  }

  private static CompletableFuture<byte[]> call(
      StatementContext context, int shard, RowOperation step, Table table, byte[] operand) {
    MessageWriter request = RemoteRows.request(context, true).number(step.code).number(table.id());
    return context.shards().call(shard, request.bytes(operand).toBytes(), false);
  }
}
