package dev.varve.engine.btree;

import dev.varve.cache.MemoryBudget;
import dev.varve.cache.MemoryReclaimer;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The decoded leaves of a sorted run, for its owner's lookups, within the memory budget.
///
/// @threads safe
final class RunCache implements MemoryReclaimer {
  private final MemoryBudget budget;
  private final Map<Integer, LeafEntries> leaves = new ConcurrentHashMap<>();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicBoolean registered = new AtomicBoolean();

  RunCache(MemoryBudget budget) {
    this.budget = budget;
  }

  @Nullable LeafEntries find(int index) {
    return leaves.get(index);
  }

  void add(int index, LeafEntries entries) {
    if (registered.compareAndSet(false, true)) {
      budget.register(this);
    }
    if (leaves.putIfAbsent(index, entries) == null) {
      use(entries.memoryBytes());
    }
  }

  private void use(long change) {
    bytes.addAndGet(change);
    budget.use(change);
  }

  @Override
  public long spareBytes() {
    return Math.max(0, bytes.get());
  }

  @Override
  public long reclaim(long wanted) {
    long freed = 0;
    for (Iterator<Integer> cached = leaves.keySet().iterator();
        freed < wanted && cached.hasNext(); ) {
      LeafEntries evicted = leaves.remove(cached.next());
      freed += evicted == null ? 0 : evicted.memoryBytes();
    }
    use(-freed);
    return freed;
  }

  void close() {
    if (registered.get()) {
      budget.unregister(this);
      long _ = reclaim(Long.MAX_VALUE);
    }
  }
}
