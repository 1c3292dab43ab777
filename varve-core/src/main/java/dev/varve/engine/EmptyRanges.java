package dev.varve.engine;

import dev.varve.base.Bytes;
import dev.varve.cache.MemoryBudget;
import dev.varve.kv.MutationReader;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Remembers key ranges that hold only deleted entries, so that scans jump over them.
///
/// Deleted entries stay in an engine until compaction runs and snapshots close. Without this cache
/// every read at the head of a queue would visit all of them again. It is never stored, and
/// forgetting any part of it is safe.
///
/// @threads safe; [#put] and [#ingest]: the thread that applies commits. Readers never wait
public final class EmptyRanges {
  /* A put cuts its key out of the range that contains it, so a range that was empty once stays
   * empty. A scan's finding may already be outdated by puts between its snapshot and its report. It
   * is then only watched, and a later scan confirms what the puts have left of it.
   *
   * The writer sets `lastPut` and then reads `active`; a scan sets `active` and then reads `lastPut`.
   * So either the writer cuts the new range, or the range is watched from after that put. */

  /** A scan looks for a range to jump over after this many deleted entries; a power of two. */
  private static final int LOOKUP_INTERVAL = 8;

  private static final int RECORD_THRESHOLD = 32;

  /** Keeping one more fragment costs about as much as stepping over this many entries. */
  private static final int CUT_COST = 16;

  private static final int IDLE_PUTS_MIN = 4096;
  private static final int BUDGET_SHARE = 32;
  private static final int RANGE_OVERHEAD_BYTES = 128;
  private static final long UNCONFIRMED = -1;

  /**
   * The keys in [from, to). No commit after {@code watchedSince} has put one, and readers at {@code
   * emptySince} or later see none.
   */
  private record Range(byte[] from, byte[] to, long watchedSince, long emptySince) {
    boolean isEmptyAt(long sequence) {
      return emptySince != UNCONFIRMED && emptySince <= sequence;
    }

    Range part(byte[] begin, byte[] end) {
      return new Range(begin, end, watchedSince, emptySince);
    }

    long memoryBytes() {
      return (long) RANGE_OVERHEAD_BYTES + from.length + to.length;
    }
  }

  private final Visibility visibility;
  private final MemoryBudget budget;
  private final NavigableMap<byte[], Range> ranges = new ConcurrentSkipListMap<>(Bytes::compare);
  private final LongAdder skipped = new LongAdder();
  private volatile long lastPut;
  private volatile boolean active;

  /** Puts since the last jump. Readers reset it without the lock; a lost update is harmless. */
  private long idlePuts;

  /** Guards changes to the ranges, and the fields below. */
  private final ReentrantLock lock = new ReentrantLock();

  /** The entries that scans visited to find the ranges, less the cost of the cuts since. */
  private long worth;

  private long bytes;
  private long accountedBytes;
  private boolean closed;

  /// Creates an empty cache whose memory counts against `budget`.
  public EmptyRanges(Visibility visibility, MemoryBudget budget) {
    this.visibility = visibility;
    this.budget = budget;
  }

  /// Returns a tracker for one cursor that reads at `sequence`.
  public Scan scan(long sequence) {
    return new Scan(sequence);
  }

  /// Returns how many deleted entries scans have stepped over, in runs of at least eight.
  public long skippedEntries() {
    return skipped.sum();
  }

  /// Must be called for every put, before its commit becomes visible.
  public void put(long sequence, MutationReader mutation) {
    if (lastPut != sequence) {
      lastPut = sequence;
    }
    if (active) {
      cutOut(mutation.key());
    }
  }

  /// Forgets everything, because a commit has added keys in bulk.
  public void ingest(long sequence) {
    lock.lock();
    try {
      lastPut = sequence;
      clear();
    } finally {
      unlock();
    }
  }

  /// Releases the memory and ignores later reports.
  public void close() {
    lock.lock();
    try {
      closed = true;
      clear();
    } finally {
      unlock();
    }
  }

  private void cutOut(byte[] key) {
    lock.lock();
    try {
      Range range = containing(key);
      if (range != null) {
        split(range, key, Arrays.copyOf(key, key.length + 1));
        worth -= CUT_COST;
      }
      // Fragmented or unused ranges are dropped once they have cost as much as finding them again.
      if (worth < 0 || ++idlePuts > IDLE_PUTS_MIN + worth) {
        clear();
      }
    } finally {
      unlock();
    }
  }

  private void clear() {
    ranges.clear();
    bytes = 0;
    idlePuts = 0;
    worth = 0;
    active = false;
  }

  private void unlock() {
    try {
      if (bytes > budget.bytesMax() / BUDGET_SHARE) {
        clear();
      }
      if (bytes != accountedBytes) {
        budget.use(bytes - accountedBytes);
        accountedBytes = bytes;
      }
    } finally {
      lock.unlock();
    }
  }

  private @Nullable Range containing(byte[] key) {
    Map.Entry<byte[], Range> entry = ranges.floorEntry(key);
    return entry != null && Bytes.compare(key, entry.getValue().to) < 0 ? entry.getValue() : null;
  }

  /** Returns the range that contains the keys just before {@code key}. */
  private @Nullable Range reaching(byte[] key) {
    Map.Entry<byte[], Range> entry = ranges.lowerEntry(key);
    return entry != null && Bytes.compare(key, entry.getValue().to) <= 0 ? entry.getValue() : null;
  }

  private void store(Range range) {
    Range replaced = ranges.put(range.from, range);
    bytes += range.memoryBytes() - (replaced == null ? 0 : replaced.memoryBytes());
  }

  private void remove(Range range) {
    ranges.remove(range.from);
    bytes -= range.memoryBytes();
  }

  /** Replaces a range by its parts before {@code leftEnd} and from {@code rightBegin} on. */
  private void split(Range range, byte[] leftEnd, byte[] rightBegin) {
    if (Bytes.compare(rightBegin, range.to) < 0) {
      store(range.part(rightBegin, range.to));
    }
    if (Bytes.compare(range.from, leftEnd) < 0) {
      store(range.part(range.from, leftEnd));
    } else {
      remove(range);
    }
  }

  private void splitUnconfirmedAt(byte[] key) {
    Range range = reaching(key);
    if (range != null && range.emptySince == UNCONFIRMED) {
      split(range, key, key);
    }
  }

  /** Notes that a reader at {@code sequence} saw no entry in [from, to). */
  private void record(byte[] from, byte[] to, long sequence, long cost) {
    if (!lock.tryLock()) {
      return;
    }
    try {
      if (closed) {
        return;
      }
      active = true;
      idlePuts = 0;
      boolean learned = false;
      splitUnconfirmedAt(from);
      splitUnconfirmedAt(to);
      long[] snapshots = visibility.readable();
      for (byte[] at = from; Bytes.compare(at, to) < 0; ) {
        Range known = containing(at);
        Range range = known == null ? watch(at, to) : known;
        if (range.emptySince == UNCONFIRMED && range.watchedSince <= sequence) {
          range = new Range(range.from, range.to, range.watchedSince, sequence);
        }
        if (range != known) {
          store(range);
          learned = true;
        }
        joinPrevious(range, snapshots);
        at = range.to;
      }
      worth += learned ? cost : 0;
    } finally {
      unlock();
    }
  }

  private Range watch(byte[] from, byte[] limit) {
    byte[] next = ranges.higherKey(from);
    return new Range(
        from, next == null || Bytes.compare(limit, next) < 0 ? limit : next, lastPut, UNCONFIRMED);
  }

  /** Joins confirmed neighbours, unless an open snapshot can use only one of them. */
  private void joinPrevious(Range range, long[] snapshots) {
    Range previous = reaching(range.from);
    if (previous == null || previous.emptySince == UNCONFIRMED || range.emptySince == UNCONFIRMED) {
      return;
    }
    for (long snapshot : snapshots) {
      if (previous.isEmptyAt(snapshot) != range.isEmptyAt(snapshot)) {
        return;
      }
    }
    long since = Math.max(previous.emptySince, range.emptySince);
    store(new Range(previous.from, range.to, since, since));
    remove(range);
  }

  /// Follows one cursor through runs of deleted entries.
  ///
  /// @threads one at a time
  public final class Scan {
    private final long sequence;
    private long count;
    private byte @Nullable [] low;
    private byte @Nullable [] high;

    private Scan(long sequence) {
      this.sequence = sequence;
    }

    /// Counts a deleted entry. Returns true if the caller should now call [#jump].
    public boolean skip() {
      return (++count & (LOOKUP_INTERVAL - 1)) == 0;
    }

    /// Returns where to continue, or null to keep stepping. A forward scan continues at the
    /// returned key and a backward scan before it.
    ///
    /// @param key the run's current end; neither it nor the result may be modified
    public byte @Nullable [] jump(byte[] key, boolean forward) {
      byte[] end = key;
      while (true) {
        Range range = forward ? containing(end) : reaching(end);
        if (range == null || !range.isEmptyAt(sequence)) {
          break;
        }
        end = forward ? range.to : range.from;
        idlePuts = 0;
      }
      if (low == null) {
        low = key;
        high = key;
      }
      if (forward) {
        high = end;
      } else {
        low = end;
      }
      return end == key ? null : end;
    }

    /// Ends the run. Must be called at every live entry and before every seek or turn.
    public void end() {
      if (count != 0) {
        report();
      }
    }

    private void report() {
      long length = count;
      byte[] from = low;
      byte[] to = high;
      count = 0;
      low = null;
      if (from != null && to != null) {
        skipped.add(length);
        if (length >= RECORD_THRESHOLD && sequence != Engine.LATEST) {
          record(from, to, sequence, length);
        }
      }
    }
  }
}
