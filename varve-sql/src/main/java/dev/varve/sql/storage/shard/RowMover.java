package dev.varve.sql.storage.shard;

import dev.varve.kv.VarveException;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.Feature;
import dev.varve.sql.storage.remote.ShardCoordinator;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Starts the [migrations][RowMigration] of rows that the cluster asks for, and keeps the steps
/// that share a shard apart.
///
/// @threads safe
public final class RowMover implements Feature {
  private final ShardCoordinator coordinator;
  private final Map<Integer, ReentrantLock> shards = new ConcurrentHashMap<>();

  /// Creates the mover of a store.
  public RowMover(ShardCoordinator coordinator) {
    this.coordinator = coordinator;
  }

  /// Returns the steps that bring the rows of some slots to a shard. Without slots, they make the
  /// map forget that shard, if it has no rows.
  public RowMigration migrate(BitSet slots, int to) {
    return new RowMigration(this, coordinator, slots, to);
  }

  /// Returns whether a shard has, or is about to get, a copy of the distributed tables.
  public boolean uses(int shard) {
    return lockOf(shard).isLocked() || coordinator.slots.shards().contains(shard);
  }

  private ReentrantLock lockOf(int shard) {
    return shards.computeIfAbsent(shard, _ -> new ReentrantLock(true));
  }

  /// Runs a step while no other one changes the slots of these shards.
  long holding(int one, int other, LongSupplier step) {
    List<ReentrantLock> locks = Stream.of(one, other).sorted().map(this::lockOf).toList();
    locks.forEach(ReentrantLock::lock);
    try {
      return step.getAsLong();
    } finally {
      locks.forEach(ReentrantLock::unlock);
    }
  }

  /// Returns where the rows are, or null if the cluster has never had distributed tables.
  public @Nullable SlotMap places() {
    SlotMap map = coordinator.slots;
    return map == SlotMap.INITIAL && tables().isEmpty() ? null : map;
  }

  /// Returns whether a SQL session has worked within the last second.
  public boolean hasClients() {
    return !coordinator.store.activities().isIdleSince(Instant.now().minusSeconds(1));
  }

  private List<Table> tables() {
    return coordinator.store.schema().catalog().distributed();
  }

  /// Stores the map when the first distributed tables have been created, and spreads the slots if
  /// that moves no rows.
  @Override
  public void schemaChanged() {
    if (places() != SlotMap.INITIAL) {
      return;
    }
    try {
      new MapChanges(coordinator).change(new BitSet(), map -> SlotMap.decode(map.encoded));
      if (tables().stream().allMatch(each -> coordinator.store.open(each.space()).rows == 0)) {
        Map<Integer, BitSet> planned = new TreeMap<>();
        for (int slot = 0; slot < HashSlots.COUNT; slot++) {
          planned.computeIfAbsent(coordinator.link.plannedShard(slot), _ -> new BitSet()).set(slot);
        }
        planned.forEach((shard, slots) -> migrate(slots, shard).moveAtOnce());
      }
    } catch (SqlException | VarveException _) {
      // The tables exist, and the cluster spreads them later.
    }
  }
}
