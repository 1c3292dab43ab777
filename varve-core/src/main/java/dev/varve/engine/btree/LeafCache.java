package dev.varve.engine.btree;

import dev.varve.cache.MemoryBudget;
import dev.varve.cache.MemoryReclaimer;
import dev.varve.kv.BtreeStats;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Which leaves have their entries in memory, within the memory budget.
///
/// @threads safe
/// @source Yang et al., FIFO queues are all you need for cache eviction, SOSP 2023; here a ghost is
///   a number in the leaf, which is in memory anyhow
final class LeafCache implements MemoryReclaimer {
  /* A leaf whose entries come to memory enters the small queue; one that was evicted not long ago enters
   * the main queue. Room is made at the end of the small queue while that has a tenth of the leaves or
   * more: a leaf that was asked for more than once meanwhile moves to the main queue, any other is
   * evicted. Else at the end of the main queue: a leaf that was asked for goes round again, with one use
   * less, any other is evicted. So a scan passes through the small queue alone.
   * A pinned leaf whose turn it is leaves the queues, so that nobody looks at it again and again, and enters
   * anew when it is flushed.
   *
   * A hit writes nothing but a count of uses in the leaf, and takes no lock. */

  static final int USES_MAX = 3;

  private static final byte NO_QUEUE = 0;
  private static final byte SMALL = 1;
  private static final byte MAIN = 2;
  private static final int SMALL_SHARE = 10;

  /// Is told which entries of a leaf went from memory.
  interface Evicted {
    void accept(Leaf leaf, LeafEntries entries);
  }

  private final MemoryBudget budget;
  private final Runnable wantsFlush;
  private final Evicted evicted;

  /** Guards the queues. Comes before a leaf's monitor. */
  private final ReentrantLock lock = new ReentrantLock();

  private final LeafQueue small = new LeafQueue();
  private final LeafQueue main = new LeafQueue();
  private final AtomicLong bytes = new AtomicLong();

  /** What those leaves take that are pinned, and what is to be written apart. */
  private final AtomicLong dirtyBytes = new AtomicLong();

  private final AtomicLong absent = new AtomicLong();
  private final AtomicLong resident = new AtomicLong();
  private final LongAdder hits = new LongAdder();
  private final LongAdder loads = new LongAdder();

  /** Written under the lock. */
  private final AtomicLong evictions = new AtomicLong();

  private volatile boolean closed;

  /// A cache without leaves, which has `wantsFlush` run when dirty leaves are in the way.
  LeafCache(MemoryBudget budget, Runnable wantsFlush, Evicted evicted) {
    this.budget = budget;
    this.wantsFlush = wantsFlush;
    this.evicted = evicted;
    budget.register(this);
  }

  /// Takes note of a leaf that is on the device alone.
  void found(Leaf leaf) {
    absent.incrementAndGet();
  }

  /// Takes note of entries that came to memory. Not under the leaf's monitor.
  void loaded(Leaf leaf, LeafEntries entries) {
    loads.increment();
    absent.decrementAndGet();
    enter(leaf, entries);
  }

  /// Takes note of a new leaf, which has entries. Not under the leaf's monitor.
  void made(Leaf leaf, LeafEntries entries) {
    enter(leaf, entries);
  }

  private void enter(Leaf leaf, LeafEntries entries) {
    resident.incrementAndGet();
    charge(leaf, entries);
    admit(leaf);
  }

  /// Has a leaf be in a queue, from where it can be evicted. Not under the leaf's monitor.
  void admit(Leaf leaf) {
    lock.lock();
    try {
      // Queued without entries, a leaf would be evicted by its own load whenever memory is short.
      if (leaf.queue() == NO_QUEUE && !leaf.isGone() && leaf.entries() != null) {
        long since = Integer.toUnsignedLong((int) evictions.get() - leaf.evictedAt());
        move(leaf, leaf.evictedAt() != 0 && since < main.size() ? MAIN : SMALL);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Puts a leaf at the end of a queue, or into none. Under the lock. */
  private void move(Leaf leaf, byte queue) {
    if (leaf.queue() != NO_QUEUE) {
      (leaf.queue() == SMALL ? small : main).remove(leaf);
    }
    if (queue != NO_QUEUE) {
      (queue == SMALL ? small : main).add(leaf);
    }
    leaf.setQueue(queue);
  }

  /// Takes note of what a leaf's entries take now. Not under the leaf's monitor.
  void charge(Leaf leaf, LeafEntries entries) {
    long change;
    synchronized (leaf) {
      if (leaf.isGone() || leaf.entries() != entries) {
        return;
      }
      change = entries.memoryBytes() - leaf.chargedBytes();
      leaf.setChargedBytes((int) (leaf.chargedBytes() + change));
      useDirty(leaf, change);
    }
    use(change);
  }

  private void useDirty(Leaf leaf, long change) {
    if (leaf.isPinned()) {
      long _ = dirtyBytes.addAndGet(change);
    }
  }

  /// Says what is to be done with a leaf, or that it is clean. Under its monitor.
  void setDirty(Leaf leaf, @Nullable DirtyLeaf value) {
    useDirty(leaf, -leaf.chargedBytes());
    leaf.setDirty(value);
    useDirty(leaf, leaf.chargedBytes());
  }

  /// Pins a leaf that was only covered so far. Under its monitor.
  void pin(DirtyLeaf covered) {
    covered.become(DirtyLeaf.State.CHANGED);
    useDirty(covered.leaf(), covered.leaf().chargedBytes());
  }

  /// Takes note of a leaf with entries that left the tree. Not under the leaf's monitor.
  void left(Leaf leaf) {
    long charged;
    synchronized (leaf) {
      charged = leaf.chargedBytes();
      leaf.setChargedBytes(0);
      useDirty(leaf, -charged);
    }
    lock.lock();
    try {
      move(leaf, NO_QUEUE);
    } finally {
      lock.unlock();
    }
    resident.decrementAndGet();
    use(-charged);
  }

  /// Takes note of memory beside the entries of leaves: values that are kept apart, and what waits
  /// for a flush that its leaf has no more. Less where negative.
  void useApart(long change) {
    long _ = dirtyBytes.addAndGet(change);
    use(change);
  }

  private void use(long change) {
    if (change != 0) {
      bytes.addAndGet(change);
      budget.use(change);
    }
    if (closed) {
      // Also what those bring who were reading or evicting a leaf when it was closed.
      budget.use(-bytes.getAndSet(0));
    }
  }

  /// Whether every leaf's entries are in memory.
  boolean isComplete() {
    return absent.get() == 0;
  }

  /// What entries in memory take.
  long bytes() {
    return bytes.get();
  }

  /// What cannot go from memory before it is written.
  long dirtyBytes() {
    return dirtyBytes.get();
  }

  @Override
  public long spareBytes() {
    return Math.max(0, bytes.get() - dirtyBytes.get());
  }

  @Override
  public long reclaim(long wanted) {
    // Whoever comes while another makes room goes on: the other makes some for both.
    if (bytes.get() == 0 || !lock.tryLock()) {
      return 0;
    }
    long freed = 0;
    try {
      for (long steps = (USES_MAX + 1L) * (small.size() + main.size()) + 1;
          freed < wanted && steps > 0;
          steps--) {
        boolean fromSmall =
            main.size() == 0 || small.size() * SMALL_SHARE > small.size() + main.size();
        Leaf leaf = (fromSmall ? small : main).first();
        if (leaf == null) {
          break;
        }
        freed += look(leaf, fromSmall);
      }
    } finally {
      lock.unlock();
    }
    use(-freed);
    if (freed < wanted) {
      wantsFlush.run();
    }
    return freed;
  }

  /** Evicts the first leaf of a queue, or moves it on; answers what was freed. */
  private long look(Leaf leaf, boolean fromSmall) {
    LeafEntries entries = leaf.entries();
    if (entries != null && entries.uses() > (fromSmall ? 1 : 0)) {
      entries.setUses(fromSmall ? 0 : entries.uses() - 1);
      move(leaf, MAIN);
      return 0;
    }
    move(leaf, NO_QUEUE);
    long freed;
    synchronized (leaf) {
      entries = leaf.entries();
      if (leaf.isGone() || entries == null || leaf.isPinned() || leaf.stored() == null) {
        return 0;
      }
      if (!leaf.isCovered()) {
        leaf.keepTotals(entries.live(), entries.liveKeyBytes(), entries.liveValueBytes());
      }
      freed = leaf.chargedBytes();
      entries.expire();
      leaf.setEntries(null);
      leaf.setChargedBytes(0);
    }
    evicted.accept(leaf, entries);
    long eviction = evictions.incrementAndGet();
    leaf.setEvictedAt(fromSmall ? (int) eviction : 0);
    resident.decrementAndGet();
    absent.incrementAndGet();
    return freed;
  }

  /// Counts a look-up that found entries in memory.
  void hit(LeafEntries entries) {
    entries.used();
    hits.increment();
  }

  /// Counts a leaf that was read without being cached.
  void missed() {
    loads.increment();
  }

  /// How many leaves have their entries in memory.
  long resident() {
    return resident.get();
  }

  /// Figures of the cache.
  BtreeStats.Cache stats() {
    return new BtreeStats.Cache(
        hits.sum(), loads.sum(), evictions.get(), resident(), bytes.get(), dirtyBytes.get());
  }

  /// Lets go of all memory.
  void close() {
    budget.unregister(this);
    closed = true;
    use(0);
  }
}
