package dev.varve.engine.lsm;

import dev.varve.base.Background;
import dev.varve.base.Clock;
import dev.varve.engine.EngineContext;
import dev.varve.engine.lsm.blob.BlobReader;
import dev.varve.engine.lsm.blob.BlobReference;
import dev.varve.engine.lsm.blob.BlobWriter;
import dev.varve.engine.lsm.compaction.BlobPolicy;
import dev.varve.engine.lsm.compaction.CompactionEnvironment;
import dev.varve.engine.lsm.compaction.CompactionFailure;
import dev.varve.engine.lsm.compaction.CompactionScheduler;
import dev.varve.engine.lsm.compaction.CompactionStats;
import dev.varve.engine.lsm.compaction.Superseded;
import dev.varve.engine.lsm.sstable.SstableReader;
import dev.varve.engine.lsm.sstable.SstableWriter;
import dev.varve.engine.lsm.version.SstableMeta;
import dev.varve.engine.lsm.version.VersionEdit;
import dev.varve.engine.lsm.version.VersionEdit.BlobChange;
import dev.varve.engine.lsm.version.VersionSet;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.KeyRange;
import dev.varve.kv.LsmStats;
import dev.varve.kv.ProgressListener;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The compaction of one engine, and what it is given of it.
///
/// @threads safe
final class LsmCompaction implements CompactionEnvironment {
  /** So often it is looked whether tombstones have come to their age while they do. */
  private static final int LOOKS_PER_AGE = 4;

  private static final Duration LOOK_AFTER_MAX = Duration.ofHours(1);

  private final EngineContext context;
  private final LsmState state;
  private final LsmFiles files;
  private final CompactionScheduler scheduler;
  private final BlobCollector collector;
  private final SpaceReclaimer reclaimer;
  private volatile boolean squeezing;
  private final long targetFileBytes;
  private final int blobThreshold;
  private final Duration tombstoneAge;
  private final ReadLoad load = new ReadLoad(this::readsGrew);

  /** Whether a look for old tombstones is arranged. */
  private final AtomicBoolean looking = new AtomicBoolean();

  /// Mostly the hashes for filters, which for short keys exceed the file itself.
  private final AtomicLong outputMemoryBytes = new AtomicLong();

  private volatile @Nullable Throwable failure;

  LsmCompaction(
      EngineContext context,
      LsmSettings settings,
      LsmState state,
      LsmFiles files,
      SpaceReclaimer reclaimer) {
    this.reclaimer = reclaimer;
    this.context = context;
    this.state = state;
    this.files = files;
    this.blobThreshold = settings.blobThreshold();
    this.targetFileBytes = settings.compaction().targetFileBytes();
    this.tombstoneAge = settings.compaction().tombstoneAge();
    this.scheduler = new CompactionScheduler(this, settings.compaction(), settings.limits());
    this.collector = new BlobCollector(context, state, this::wake);
  }

  /// Begins what is due.
  void wake() {
    if (context.services().isStarted() && !state.isClosed()) {
      scheduler.wake();
      watchTombstones();
    }
  }

  /// To be told of what is read: reads make merges due.
  ReadLoad load() {
    return load;
  }

  /// Has old tombstones looked for from now on: they come to their age whether or not anybody
  /// writes.
  void watchTombstones() {
    if (!tombstoneAge.isZero() && looking.compareAndSet(false, true)) {
      Duration share = tombstoneAge.dividedBy(LOOKS_PER_AGE);
      context
          .services()
          .submitAfter(share.compareTo(LOOK_AFTER_MAX) > 0 ? LOOK_AFTER_MAX : share, this::look);
    }
  }

  private void look() {
    looking.set(false);
    wake();
  }

  /// As [dev.varve.engine.Engine#compact].
  void compact(KeyRange range, ProgressListener listener) throws IOException {
    scheduler.compact(range.from(), range.to(), listener);
    // What it dropped was perhaps the greater part of blob files whose values it had passed by
    // then.
    scheduler.rewrite(collector.search(true, space()), listener);
  }

  /// As [dev.varve.engine.Engine#squeeze]. A round moves only the values that the free space takes.
  void squeeze(ProgressListener listener) throws IOException {
    squeezing = true;
    try {
      for (long before = Long.MAX_VALUE, dead; (dead = deadBlobBytes()) < before; before = dead) {
        scheduler.rewrite(collector.search(true, space()), listener);
      }
    } finally {
      squeezing = false;
    }
  }

  private long deadBlobBytes() {
    return state.now().files().version().blobs().stream().mapToLong(BlobPolicy::deadBytes).sum();
  }

  /// Has what runs end soon and begins nothing any more. It does not wait.
  void cancel() {
    scheduler.cancel();
  }

  /// As [CompactionScheduler#place].
  void place(List<SstableMeta> ingested, CompactionScheduler.Placing placing) throws IOException {
    scheduler.place(ingested, placing);
  }

  /// The length at which files are cut.
  long targetFileBytes() {
    return targetFileBytes;
  }

  /// Ends it, once what runs has ended.
  void close() {
    collector.close();
    scheduler.close();
  }

  /// What was done so far, level by level.
  CompactionStats byLevel() {
    return scheduler.stats();
  }

  /// Why the last job that failed did, or null.
  @Nullable Throwable failure() {
    return failure;
  }

  /// Returns about the memory of the running compactions. Each input has a read buffer, and takes
  /// as much again for its index and a decompressed block.
  long memoryBytes() {
    return outputMemoryBytes.get()
        + 2L * scheduler.openInputs() * files.environment().bufferBytes();
  }

  /// Whether one is under way.
  boolean isRunning() {
    return scheduler.isRunning();
  }

  /// What was done so far.
  LsmStats.Compactions stats() {
    return LsmFigures.compactions(scheduler.stats(), failure);
  }

  @Override
  public String keyspace() {
    return context.name();
  }

  @Override
  public VersionSet versions() {
    return files.versions();
  }

  @Override
  public void install(VersionEdit edit) throws IOException {
    files.install(edit, List.of(), List.of());
    // What died in blob files did so in this edit.
    filesChanged();
  }

  private void readsGrew() {
    wake();
    reclaimer.readsGrew();
  }

  /// Looks for space to free after a flush or a compaction.
  void filesChanged() {
    collector.request();
    reclaimer.request();
  }

  @Override
  public Set<Long> deletions() {
    return reclaimer.wanted();
  }

  @Override
  public SstableReader open(SstableMeta sstable) throws IOException {
    return files.open(sstable);
  }

  @Override
  public SstableWriter create(long number) throws IOException {
    SstableWriter writer = files.newSstable(number);
    writer.reportMemoryTo(outputMemoryBytes::addAndGet);
    return writer;
  }

  @Override
  public BlobReader openBlob(long number) throws IOException {
    return files.openBlob(number);
  }

  @Override
  public BlobWriter createBlob(long number) throws IOException {
    return files.newBlob(number);
  }

  @Override
  public Set<Long> rewrites() {
    return collector.wanted();
  }

  @Override
  public Superseded superseded(long inputBytes) {
    return NewerWrites.forJob(context, state, inputBytes);
  }

  @Override
  public int blobThreshold() {
    return blobThreshold;
  }

  @Override
  public boolean isDiskShort() {
    return context.services().isDiskShort();
  }

  @Override
  public BlobPolicy.Space space() {
    return squeezing ? BlobPolicy.Space.NONE : CompactionEnvironment.super.space();
  }

  @Override
  public long freeDiskBytes() {
    return context.services().freeDiskBytes();
  }

  @Override
  public long looks() {
    List<SstableMeta> newestFirst = versions().current().level(0);
    return load.since(newestFirst.isEmpty() ? 0 : newestFirst.getFirst().number());
  }

  @Override
  public void remove(long number) {
    files.discard(number);
  }

  @Override
  public long[] visible() {
    return context.visibility().readable();
  }

  @Override
  public BlobChange.Dies dies(byte[] value, int offset, int length) {
    BlobReference reference = BlobReference.decode(value, offset, length);
    if (reference == null) {
      throw new CorruptionException(
          context.directory(), 0, "a reference into a blob file", length + " invalid bytes");
    }
    return new BlobChange.Dies(reference.file(), reference.recordBytes());
  }

  @Override
  public Clock clock() {
    return context.clock();
  }

  @Override
  public Background background() {
    return context.services().longWork();
  }

  @Override
  public void failed(CompactionFailure failed) {
    // The inputs stay, and so does what can be read. The next check of the store names the file.
    failure = failed.cause();
    if (failed.isFinal()) {
      context.services().fail(failed.cause());
    }
  }
}
