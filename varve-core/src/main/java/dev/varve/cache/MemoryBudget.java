package dev.varve.cache;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// How much memory all parts of a store use together, and may use. Parts that can do with less,
/// such as caches, register as [MemoryReclaimer] and are asked to shrink when another part needs
/// room.
///
/// @threads safe
public final class MemoryBudget {
  /** Three eighths: beside the memtables and what is being written there has to be room. */
  private static final int KEPT_SHARE = 3;

  private static final int KEPT_SHIFT = 3;

  private final long bytesMax;

  // Common to all accounts of one budget.
  private final AtomicLong used;
  private final AtomicLong kept;
  private final Reclaimers reclaimers;
  private final Reclaimers keepers;

  /// Set by [#shed], until a quarter of the budget is free or cached again.
  private final AtomicBoolean scarce;

  private final Map<Object, Long> demands;

  // This account's part of them.
  private final AtomicLong ownUsed = new AtomicLong();
  private final AtomicLong ownKept = new AtomicLong();
  private final Set<MemoryReclaimer> ownReclaimers = ConcurrentHashMap.newKeySet();
  private volatile boolean released;

  /// A budget of `bytesMax` bytes.
  public MemoryBudget(long bytesMax) {
    this(
        bytesMax,
        new AtomicLong(),
        new AtomicLong(),
        new Reclaimers(),
        new Reclaimers(),
        new AtomicBoolean(),
        new ConcurrentHashMap<>());
  }

  private MemoryBudget(
      long bytesMax,
      AtomicLong used,
      AtomicLong kept,
      Reclaimers reclaimers,
      Reclaimers keepers,
      AtomicBoolean scarce,
      Map<Object, Long> demands) {
    this.demands = demands;
    this.bytesMax = bytesMax;
    this.used = used;
    this.kept = kept;
    this.reclaimers = reclaimers;
    this.keepers = keepers;
    this.scarce = scarce;
  }

  /// Returns another account on the same budget, for one of the stores that share it.
  public MemoryBudget newAccount() {
    return new MemoryBudget(bytesMax, used, kept, reclaimers, keepers, scarce, demands);
  }

  /// Returns everything that this account holds, now or later. A cursor or transaction that
  /// outlives its store therefore takes nothing from other stores.
  public void release() {
    released = true;
    demands.remove(this);
    ownReclaimers.forEach(this::unregister);
    used.addAndGet(-ownUsed.getAndSet(0));
    kept.addAndGet(-ownKept.getAndSet(0));
  }

  /// Notes that a part uses `bytes` more, or less where negative. What is used above the budget is
  /// reclaimed as far as that can be.
  public void use(long bytes) {
    if (bytes > 0 && used.get() > bytesMax - bytes) {
      // Before it is used: whoever looks in between finds no more in use than there may be.
      reclaim(used.get() - (bytesMax - bytes));
    }
    long now = used.addAndGet(bytes);
    ownUsed.addAndGet(bytes);
    if (released) {
      release();
    } else if (bytes > 0 && now > bytesMax) {
      reclaim(now - bytesMax);
    }
  }

  /// Whether a part may keep `bytes` more for as long as it likes, such as an index that could also
  /// be read from its file each time. All that is kept together, which [#keep] is told of, has
  /// three eighths of the budget.
  public boolean mayKeep(long bytes) {
    return bytes <= (bytesMax >> KEPT_SHIFT) * KEPT_SHARE - kept.get();
  }

  /// Returns whether memory has been short since the last [#shed], so that files should keep none.
  public boolean isScarce() {
    if (scarce.get()) {
      long cached = reclaimers.all().stream().mapToLong(MemoryReclaimer::cachedBytes).sum();
      scarce.set(used.get() - cached > bytesMax / 4 * 3);
    }
    return scarce.get();
  }

  /// As [#use], for memory of which [#mayKeep] was asked.
  public void keep(long bytes) {
    kept.addAndGet(bytes);
    ownKept.addAndGet(bytes);
    use(bytes);
  }

  /// Notes how much this account would like to cache, and returns the sum of all other accounts.
  public long demand(long bytes) {
    demands.put(this, bytes);
    return demands.entrySet().stream()
        .filter(each -> each.getKey() != this)
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /// How many bytes are in use.
  public long used() {
    return used.get();
  }

  /// How many bytes may be in use.
  public long bytesMax() {
    return bytesMax;
  }

  /// Whether `bytes` more would fit, once what can be reclaimed for them has been.
  public boolean fits(long bytes) {
    long missing = used.get() - (bytesMax - bytes);
    if (missing > 0) {
      reclaim(missing);
    }
    return fitsAsIs(bytes);
  }

  /// As [#fits], or they will once other threads are through with what they are reclaiming now.
  public boolean fitsSoon(long bytes) {
    if (fits(bytes)) {
      return true;
    }
    long spare = 0;
    for (MemoryReclaimer reclaimer : reclaimers.all()) {
      spare += reclaimer.spareBytes();
    }
    return used.get() - spare <= bytesMax - bytes;
  }

  /// Whether `bytes` more would fit without anybody giving memory back.
  public boolean fitsAsIs(long bytes) {
    return used.get() <= bytesMax - bytes;
  }

  /// Has `reclaimer` asked for memory from now on.
  public void register(MemoryReclaimer reclaimer) {
    reclaimers.add(reclaimer);
    ownReclaimers.add(reclaimer);
  }

  /// Registers [kept][#keep] memory that only [#shed] reclaims.
  public void registerKept(MemoryReclaimer keeper) {
    keepers.add(keeper);
    ownReclaimers.add(keeper);
  }

  /// Frees up to about `bytes` of kept memory, whose owners then read from their files instead.
  public void shed(long bytes) {
    if (bytes > 0) {
      scarce.set(true);
      keepers.reclaim(bytes);
    }
  }

  /// Has `reclaimer` asked no more.
  public void unregister(MemoryReclaimer reclaimer) {
    reclaimers.remove(reclaimer);
    keepers.remove(reclaimer);
    ownReclaimers.remove(reclaimer);
  }

  /// Returns whether a cache of `held` bytes may grow by `wanted`, at the cost of a larger cache if
  /// the budget is full.
  boolean mayGrow(long held, long wanted) {
    if (!fitsAsIs(wanted)) {
      reclaimers.reclaimFromLarger(held, wanted);
    }
    return fitsAsIs(wanted);
  }

  private void reclaim(long bytes) {
    reclaimers.reclaim(bytes);
  }
}
