package dev.varve.engine.btree;

import dev.varve.cache.MemoryBudget;
import dev.varve.engine.WriteThrottle;
import dev.varve.events.StallEvent;
import org.jspecify.annotations.Nullable;

/// Leaves that changed and are not written.
///
/// @threads safe
final class BtreeBacklog implements WriteThrottle.Backlog {
  /** With less than this part of the store's memory left, writers wait for what is dirty. */
  private static final int TIGHT_SHIFT = 5;

  /** But not while so many times as much is left as is dirty: the flush would be of little help. */
  private static final int LEFT_BY_DIRTY = 4;

  /** Nor for less than this part of the memory: each delete from a full store would be flushed. */
  private static final int WORTH_SHIFT = 8;

  private final MemoryBudget budget;
  private final BtreeSettings settings;
  private final LeafCache cache;
  private final BtreeFlush flush;

  BtreeBacklog(MemoryBudget budget, BtreeSettings settings, LeafCache cache, BtreeFlush flush) {
    this.budget = budget;
    this.settings = settings;
    this.cache = cache;
    this.flush = flush;
  }

  @Override
  public double share() {
    if (flush.isClosed()) {
      return Double.POSITIVE_INFINITY;
    }
    if (isTight()) {
      return 0;
    }
    // One half is being written while the other is filled.
    long half = Math.max(1, settings.dirtyBytesMax() / 2);
    return WriteThrottle.share(WriteThrottle.debt(cache.dirtyBytes(), half));
  }

  /** Other keyspaces, or the tree's own nodes, may leave less for dirty leaves than their share. */
  private boolean isTight() {
    long wanted = Math.min(budget.bytesMax() >> TIGHT_SHIFT, LEFT_BY_DIRTY * cache.dirtyBytes());
    return cache.dirtyBytes() > budget.bytesMax() >> WORTH_SHIFT && !budget.fitsSoon(wanted);
  }

  @Override
  public long drainingBytes() {
    // The cache asks for a flush whenever it cannot make room.
    return flush.isClosed() ? 0 : cache.dirtyBytes();
  }

  @Override
  public void request() {
    flush.request();
  }

  @Override
  public @Nullable Exception failure() {
    return flush.failure();
  }

  @Override
  public String text() {
    return "changed leaves of " + cache.dirtyBytes() + " bytes";
  }

  @Override
  public void describe(StallEvent event) {
    event.dirtyBytes = cache.dirtyBytes();
  }
}
