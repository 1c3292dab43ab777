package dev.varve.engine.lsm;

import dev.varve.engine.EngineContext;
import dev.varve.engine.lsm.compaction.BlobPolicy;
import dev.varve.engine.lsm.memtable.Memtable;
import dev.varve.engine.lsm.memtable.MemtableStats;
import dev.varve.engine.lsm.sstable.RangeTombstone;
import dev.varve.engine.lsm.version.SstableMeta;
import dev.varve.engine.lsm.version.SstableMeta.Counts;
import dev.varve.engine.lsm.version.Version;
import dev.varve.kv.VarveException;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Finds the tombstones that are worth a flush or a compaction for the disk space they free, or
/// because scans keep stepping over them in the memtable.
///
/// Tombstones are small, so sizes alone would never trigger either. The check runs in the
/// background about once a second while deletes arrive or a snapshot holds deleted data back.
///
/// @threads safe
final class SpaceReclaimer {
  private static final Duration DELAY = Duration.ofSeconds(1);

  /** Checks that examine many range tombstones run less often. */
  private static final long DELAY_NANOS_PER_RANGE = 20_000;

  /** A compaction may read this many bytes for each byte that it frees. */
  private static final int COST_FACTOR = 4;

  private static final double GARBAGE_SHARE = 1.0 / 16;
  private static final long FREED_BYTES_MIN = 256 << 10;

  /** A memtable with this many tombstones is flushed once scans have skipped it this often. */
  private static final long SLOW_TOMBSTONES_MIN = 4096;

  private static final int SLOW_PASSES = 8;

  private final EngineContext context;
  private final LsmState state;
  private final long memtableBytes;
  private final long freedBytesMin;
  private final Runnable startWork;
  private final AtomicBoolean requested = new AtomicBoolean();
  private volatile Set<Long> wanted = Set.of();
  private final LongSupplier skipped;

  /** The memtable that the last check saw, and the skipped entries when one first saw it. */
  private volatile WeakReference<@Nullable Memtable> watched = new WeakReference<>(null);

  private volatile long skippedBefore;

  /// @param skipped counts the deleted entries that scans have stepped over
  /// @param startWork flushes sealed memtables and starts due compactions
  SpaceReclaimer(
      EngineContext context,
      LsmSettings settings,
      LsmState state,
      LongSupplier skipped,
      Runnable startWork) {
    this.skipped = skipped;
    this.context = context;
    this.state = state;
    this.memtableBytes = settings.memtableBytes();
    this.freedBytesMin = Math.min(FREED_BYTES_MIN, memtableBytes);
    this.startWork = startWork;
  }

  /// Returns the sstables whose tombstones should be compacted; some may no longer exist.
  Set<Long> wanted() {
    return wanted;
  }

  /// Returns whether compacting all files could free a fair share of them or, if `any`, anything.
  static boolean hasGarbage(ReadState seen, boolean any) {
    Version version = seen.files().version();
    Counts counts = version.counts();
    long ranges = counts.rangeTombstones();
    long tombstones = counts.tombstones();
    for (Memtable memtable : seen.memtables()) {
      ranges += memtable.stats().rangeTombstones();
      tombstones += memtable.stats().tombstones();
    }
    long bytes = version.all().stream().mapToLong(SstableMeta::fileBytes).sum();
    double share =
        (double) tombstones / Math.max(1, counts.entries())
            + (double) (bytes - LsmFigures.liveFileBytes(version)) / Math.max(1, bytes);
    return ranges > 0
        || !BlobPolicy.due(version, BlobPolicy.Space.SHORT).isEmpty()
        || share > (any ? 0 : GARBAGE_SHARE);
  }

  /// Schedules a check, unless one is pending.
  void request() {
    if (!requested.get()
        && context.services().isStarted()
        && requested.compareAndSet(false, true)) {
      ReadState now = state.now();
      long ranges =
          now.active().rangeTombstones().count() + now.files().version().counts().rangeTombstones();
      context.services().submitAfter(DELAY.plusNanos(ranges * DELAY_NANOS_PER_RANGE), this::check);
    }
  }

  /// Called after many reads.
  void readsGrew() {
    if (hasManyTombstones(state.now().active())) {
      request();
    }
  }

  private static boolean hasManyTombstones(Memtable memtable) {
    MemtableStats stats = memtable.stats();
    return stats.tombstones() >= Math.max(SLOW_TOMBSTONES_MIN, stats.entries() / COST_FACTOR);
  }

  /** In a file, tombstones are cheaper to skip, and a compaction can drop them. */
  private boolean slowsScans(Memtable memtable) {
    if (!watched.refersTo(memtable)) {
      watched = new WeakReference<>(memtable);
      skippedBefore = skipped.getAsLong();
    }
    return hasManyTombstones(memtable)
        && skipped.getAsLong() - skippedBefore >= SLOW_PASSES * memtable.stats().entries();
  }

  private void check() {
    requested.set(false);
    if (state.isClosed()) {
      return;
    }
    try {
      FileSet files = state.hold();
      try {
        wanted = worthCompacting(files);
        boolean flush =
            (slowsScans(state.now().active()) || isWorthFlushing(state.now().active(), files))
                && context.services().betweenCommits(state::seal);
        if (flush || !wanted.isEmpty()) {
          startWork.run();
          request();
        }
      } finally {
        files.release();
      }
    } catch (IOException | VarveException _) {
      // Readers and verification report the unreadable file. The next delete or flush checks again.
      return;
    }
  }

  private boolean isWorthFlushing(Memtable memtable, FileSet files) throws IOException {
    MemtableStats stats = memtable.stats();
    Counts stored = files.version().counts();
    List<RangeTombstone> ranges = new ArrayList<>();
    memtable
        .rangeTombstones()
        .forEachNeeded(
            new long[] {Long.MAX_VALUE},
            (from, to, sequence) -> ranges.add(new RangeTombstone(from, to, sequence)));
    // Deletes that are matched by puts need no help: the puts fill the memtable.
    long netDeletes = Math.max(0, 2 * stats.tombstones() - stats.entries());
    double share =
        Math.min(1, (netDeletes + covered(ranges, files)) / Math.max(1, stored.entries()));
    double freed = Math.max(share * files.version().bytes(), HiddenBlobs.bytes(ranges, files));
    return freed >= freedBytesMin && (share * COST_FACTOR >= 1 || freed >= memtableBytes);
  }

  private Set<Long> worthCompacting(FileSet files) throws IOException {
    Set<Long> found = new HashSet<>();
    double blobBytes = LsmEstimate.blobBytesPerValue(files.version());
    SstableRun[] runs = files.runs();
    for (int run = 0; run < runs.length; run++) {
      for (int file = 0; file < runs[run].size(); file++) {
        SstableMeta meta = runs[run].meta(file);
        double deleted =
            meta.counts().tombstones() + covered(runs[run].rangeTombstones(file).all(), files);
        double hidden = HiddenBlobs.bytes(runs[run].rangeTombstones(file).all(), files);
        if (deleted + hidden > 0
            && isWorthCompacting(
                meta, deleted, blobBytes, hidden, Arrays.copyOfRange(runs, run, runs.length))) {
          found.add(meta.number());
        }
      }
    }
    return found;
  }

  /** Weighs the space of {@code deleted} entries against rewriting a file and those beneath it. */
  private boolean isWorthCompacting(
      SstableMeta file,
      double deleted,
      double blobBytes,
      double hiddenBlobBytes,
      SstableRun[] runs) {
    double cost = 0;
    double values = 0;
    for (SstableRun run : runs) {
      for (int i = run.firstBehind(file.from());
          i < run.size() && run.meta(i).overlaps(file.from(), file.to());
          i++) {
        cost += run.meta(i).fileBytes();
        values += run.meta(i).counts().entries() - run.meta(i).counts().tombstones();
      }
    }
    double freed =
        Math.max(
            hiddenBlobBytes,
            Math.min(1, deleted / Math.max(1, values)) * (cost + values * blobBytes));
    return freed >= freedBytesMin && freed * COST_FACTOR >= cost;
  }

  /** Estimates how many entries of the files the range tombstones hide. */
  private static double covered(List<RangeTombstone> ranges, FileSet files) throws IOException {
    double entries = 0;
    for (RangeTombstone range : ranges) {
      for (SstableRun run : files.runs()) {
        entries +=
            run.sum(
                range.from(),
                range.to(),
                file -> file.smallestSequence() < range.sequence() ? file.counts().entries() : 0);
      }
    }
    return entries;
  }
}
