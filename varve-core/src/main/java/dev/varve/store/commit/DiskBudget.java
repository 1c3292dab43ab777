package dev.varve.store.commit;

import dev.varve.engine.EngineStats;
import dev.varve.kv.BtreeStats;
import dev.varve.kv.ByteSize;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.DiskSpace;
import dev.varve.kv.HistoryOptions;
import dev.varve.kv.LsmStats;
import dev.varve.kv.StoreOptions;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.MeteredFiles;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/// Sizes the log to the store's capacity, and admits a commit only if the disk can also take its
/// flush and still hold the reserve. Commits that free space may use the reserve.
///
/// A measurement grants commits a credit, so most of them only compare two numbers.
///
/// @threads safe
public final class DiskBudget {
  private static final int RESERVE_SHARE = 8;
  private static final long RESERVE_BYTES_MAX = 1 << 30;
  private static final int LOG_SHARE = 16;
  private static final long LOG_BYTES_MIN = 256 << 10;
  private static final int SEGMENT_SHARE = 64;

  /// Default segments stay this small until the log grows between flushes.
  private static final long SHORT_LOG_SEGMENT_BYTES = 2 << 20;

  private static final long CREDIT_BYTES_MAX = 4 << 20;

  /// The header and padding of a log record.
  private static final int RECORD_BYTES = 40;

  /// The bytes of an entry in the file of an in-memory engine, besides key and value.
  private static final int ENTRY_BYTES = 12;

  /// How often a commit that still does not fit waits for space again.
  private static final int FURTHER_WAITS = 2;

  private final StoreCore store;
  private final MeteredFiles files;
  private final DiskReclaimer reclaimer;
  private final long checkpointAfter;

  /// The bytes logged since the store opened.
  private final AtomicLong logged = new AtomicLong();

  /// The log position up to which commits were admitted. A later measurement does not lower it.
  private final AtomicLong admittedEnd = new AtomicLong();

  private volatile long creditEnd;
  private volatile long loggedAtFlush;
  private volatile long lastFlushInterval;
  private volatile boolean low;

  DiskBudget(StoreCore store, MeteredFiles files) {
    this.store = store;
    this.files = files;
    this.reclaimer = new DiskReclaimer(store, this, files);
    this.checkpointAfter = store.options().checkpointAfter().bytes();
  }

  /// Returns the log size that triggers a flush of the store.
  long logBytesMax() {
    return Math.min(checkpointAfter, Math.max(LOG_BYTES_MIN, files.capacity() / LOG_SHARE));
  }

  long reserve() {
    return Math.min(RESERVE_BYTES_MAX, files.capacity() / RESERVE_SHARE);
  }

  long logged() {
    return logged.get();
  }

  /// Measures the volume and returns the current figures.
  public DiskSpace space() {
    files.measure();
    return new DiskSpace(
        files.capacity(), files.used(), reserve(), Math.max(0, unreserved() - flushBytes()));
  }

  private long unreserved() {
    long free =
        Math.min(
            files.capacity() - files.used(),
            files.volumeFree() - store.log().space().marginBytes());
    return free - reserve();
  }

  /// Returns the space left for new data at the last measurement; negative within the reserve.
  long available() {
    long unreserved = unreserved();
    // Unflushed data is in memory. Visiting every keyspace is needless while that amount fits.
    long inMemory = store.budget().used();
    return unreserved - (unreserved / 4 > inMemory + reserve() ? inMemory : flushBytes());
  }

  /// Estimates what a flush of the store would write.
  private long flushBytes() {
    long bytes = 0;
    for (KeyspaceState keyspace : store.keyspaceTable().all()) {
      EngineStats stats = keyspace.engine().stats();
      LsmStats lsm = stats.lsm();
      BtreeStats btree = stats.btree();
      if (lsm != null) {
        bytes += lsm.memtables().activeBytes() + lsm.memtables().sealedBytes();
      } else if (btree != null) {
        bytes += btree.cache().dirtyBytes();
      } else {
        // Any change, even a delete, rewrites the whole file before the old one goes.
        bytes += stats.keyBytes() + stats.valueBytes() + ENTRY_BYTES * stats.entries();
      }
    }
    return bytes;
  }

  /// Measures, adapts the log, grants new credit, and returns [#available].
  long measure() {
    files.measure();
    store.writes().saveIfDue(store.background());
    return grant();
  }

  /// As [#measure], from the last measurement of the volume.
  long grant() {
    long position = logged.get();
    long available = available();
    long spare = available - reserve() / 4;
    low = spare < 0;
    creditEnd = position + Math.clamp(spare / 4, 0, CREDIT_BYTES_MAX);
    admittedEnd.accumulateAndGet(creditEnd, Math::max);
    limitLog(position);
    return available;
  }

  private void limitLog(long position) {
    StoreOptions options = store.options();
    long capacity = files.capacity();
    long free = files.room();
    long segment = Math.min(capacity / SEGMENT_SHARE, free / 8) / options.lanes();
    if (options.segment().equals(StoreOptions.defaults().segment())) {
      long interval = Math.max(lastFlushInterval, position - loggedAtFlush);
      segment = Math.min(segment, Math.max(SHORT_LOG_SEGMENT_BYTES, interval / 4));
    }
    boolean heldByDefault = options.history().heldMax().equals(HistoryOptions.defaults().heldMax());
    store
        .log()
        .space()
        .limit(
            Long.highestOneBit(segment),
            heldByDefault ? capacity / 2 : Long.MAX_VALUE,
            free < reserve() / 2);
  }

  private boolean hasCredit(long bytes) {
    return logged.get() + bytes < creditEnd;
  }

  /// Reclaims space and waits for that, if a commit of `bytes` would leave little. The caller holds
  /// no lane.
  ///
  /// @throws DiskFullException if the commit adds data and still does not fit
  public void await(long bytes, boolean freesSpace) {
    if (hasCredit(bytes)) {
      return;
    }
    long available = measure();
    // Starting early keeps concurrent writers from taking each other's space.
    long wanted = 2 * bytes + reserve() / 4;
    if (available < wanted) {
      reclaim(bytes, freesSpace, available, wanted);
    }
    if (!freesSpace) {
      admittedEnd.accumulateAndGet(logged.get() + 2 * (bytes + RECORD_BYTES), Math::max);
    }
  }

  private void reclaim(long bytes, boolean freesSpace, long available, long wanted) {
    boolean urgent = freesSpace ? files.room() < 4 * bytes : available < 2 * bytes;
    reclaimer.await(urgent, wanted);
    // A compaction may have borrowed the space meanwhile, and returns it when it ends.
    for (int waits = 0; !freesSpace && measure() < 2 * bytes; waits++) {
      if (waits == FURTHER_WAITS) {
        throw reserveReached();
      }
      reclaimer.await(true, wanted);
    }
  }

  /// Checks a commit that adds data once its size is certain. One that [#await] admitted passes,
  /// even if a flush has borrowed the space since. Others may use half of the reserve.
  ///
  /// @throws DiskFullException if it does not fit
  void require(long bytes) {
    if (logged.get() + bytes >= admittedEnd.get() && measure() + reserve() / 2 < 2 * bytes) {
      reclaimer.runLater();
      throw reserveReached();
    }
  }

  /// Admits data that is written outside the log. The caller holds no lane.
  ///
  /// @throws DiskFullException if it would take from the reserve
  public void admitUnlogged(long bytes) {
    long available = measure();
    if (available < 2 * bytes) {
      reclaim(bytes, false, available, 2 * bytes + reserve() / 4);
    }
  }

  private DiskFullException reserveReached() {
    return full(
        new IOException(
            "only the reserve of " + ByteSize.ofBytes(reserve()).rounded() + " is left"));
  }

  /// Returns the exception for a rejected write.
  public DiskFullException full(IOException cause) {
    admittedEnd.set(0);
    creditEnd = 0;
    boolean bounded = files.capacity() == store.options().disk().bytes();
    return new DiskFullException(
        "the disk of "
            + store.directory()
            + " is full"
            + (bounded ? " (disk=" + store.options().disk() + ")" : "")
            + ": the write was rejected, reads and deletes still work. Delete data or "
            + (bounded ? "raise the option 'disk'" : "free disk space")
            + "; writes resume automatically",
        cause);
  }

  /// Counts a commit, during its apply phase.
  void wrote(long bytes) {
    logged.setRelease(logged.getPlain() + bytes + RECORD_BYTES);
  }

  /// Notes that a commit has freed data.
  void freed() {
    if (low) {
      reclaimer.runLater();
    }
  }

  /// Notes that a flush of the store begins.
  void flushing() {
    long position = logged.get();
    lastFlushInterval = position - loggedAtFlush;
    loggedAtFlush = position;
    creditEnd = 0;
  }

  /// Frees what it can if the disk is nearly full, before a flush or compaction that a user asked
  /// for. Such a flush may fit only in steps.
  public void relieve() {
    if (low && !store.isReadOnly() && measure() < 0) {
      reclaimer.await(true, reserve());
    }
  }

  /// Stops reclaiming, and waits until it has stopped.
  void close() {
    reclaimer.close();
  }
}
