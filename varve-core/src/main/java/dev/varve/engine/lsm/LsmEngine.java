package dev.varve.engine.lsm;

import dev.varve.base.Bytes;
import dev.varve.base.ReaderEpochs;
import dev.varve.codec.BlockCodecs;
import dev.varve.engine.EmptyRanges;
import dev.varve.engine.Engine;
import dev.varve.engine.EngineContext;
import dev.varve.engine.EngineCursor;
import dev.varve.engine.EngineImage;
import dev.varve.engine.EngineRun;
import dev.varve.engine.EngineStats;
import dev.varve.engine.KeyBatch;
import dev.varve.engine.lsm.compaction.CompactionStats;
import dev.varve.engine.lsm.memtable.Memtable;
import dev.varve.engine.lsm.memtable.MemtableStats;
import dev.varve.engine.lsm.sstable.ReadCounts;
import dev.varve.engine.lsm.sstable.SstableLookup;
import dev.varve.engine.lsm.sstable.Stamp;
import dev.varve.engine.lsm.version.SstableMeta;
import dev.varve.engine.lsm.version.SstableMeta.Counts;
import dev.varve.engine.lsm.version.Version;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FormatException;
import dev.varve.kv.IngestedFile;
import dev.varve.kv.KeyRange;
import dev.varve.kv.LsmStats;
import dev.varve.kv.MutationReader;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RangeEstimate;
import dev.varve.kv.StoreIoException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An engine that gathers what is written in memtables and keeps the rest in sorted files.
///
/// @threads as [Engine]
/// @source O'Neil, Cheng, Gawlick, O'Neil, The log-structured merge-tree, Acta Informatica 33
///   (1996)
public final class LsmEngine implements Engine {
  /* A commit goes to the active memtable. Once that is full it is sealed, between two commits, and
   * another takes its place; the background writes sealed ones to sstables, oldest first (LsmFlush),
   * and the manifest then names these (LsmFiles).
   *
   * A reader looks at one ReadState, which it takes within a look (ReaderEpochs), so that its files
   * stay open meanwhile; a cursor holds the files of its state until it is closed.
   *
   * I1: each commit of the keyspace that is visible is wholly in the newest state: a memtable comes to
   *     be active before the first commit in it is visible, and leaves the state together with the
   *     coming of its sstable.
   * I2: a read of the newest takes the state first, and then what is visible. What the state lacks
   *     was applied after it was taken, so what the read finds was the newest at some time during
   *     the read. What the files of the state lack of older revisions lay behind what was visible
   *     when they were written, which was before. */

  /// With a limit on the write buffer, a memtable is full after this many writes. Recovery must
  /// replay each one, however little space they take.
  private static final long LIMITED_WRITES_MAX = 600_000;

  private static final int LOOKUPS = 16;

  private final EngineContext context;
  private final EmptyRanges emptyRanges;
  private final ReaderEpochs epochs;
  private final LsmState state;
  private final LsmFiles files;
  private final LsmCompaction compaction;
  private final LsmFlush flush;
  private final LsmIngest ingest;
  private final SpaceReclaimer reclaimer;
  private final LsmSettings settings;
  private final LookupPool lookups = new LookupPool(LOOKUPS);
  private final LongAdder memtableGets = new LongAdder();
  private volatile long bufferLimit = Long.MAX_VALUE;
  private final AtomicLong writtenBytes = new AtomicLong();

  /** How many memtables were sealed since they were full. */
  private final AtomicLong filled = new AtomicLong();

  private final LongAdder ingests = new LongAdder();

  private LsmEngine(EngineContext context, LsmSettings settings) {
    this.context = context;
    this.epochs = ReaderEpochs.forBudget(context.budget().bytesMax());
    this.emptyRanges = new EmptyRanges(context.visibility(), context.budget());
    this.settings = settings;
    this.state = new LsmState(context.budget(), epochs, context.services());
    this.files = new LsmFiles(context, settings, state);
    this.reclaimer =
        new SpaceReclaimer(
            context, settings, state, emptyRanges::skippedEntries, this::startBackgroundWork);
    this.compaction = new LsmCompaction(context, settings, state, files, reclaimer);
    this.flush = new LsmFlush(context, settings, state, files, compaction);
    this.ingest = new LsmIngest(context, state, files, compaction);
  }

  /// Makes the engine.
  ///
  /// @throws FormatException when the codec of its blocks is not here: nothing could be read, and
  ///   what is in memory could not be written
  public static Engine of(EngineContext context) {
    return of(context, settings -> settings);
  }

  /// Makes the engine with other settings than its options lead to: so small that a few entries
  /// fill memtables, levels and manifests.
  ///
  /// @throws FormatException as [#of(EngineContext)]
  public static LsmEngine of(EngineContext context, UnaryOperator<LsmSettings> tuning) {
    int codec = BlockCodecs.idOf(context.options().compression());
    if (BlockCodecs.forReading(codec) == null) {
      throw new FormatException(
          context.directory(),
          "the keyspace '"
              + context.name()
              + "' in "
              + context.directory()
              + " is compressed with the codec "
              + BlockCodecs.nameOf(codec)
              + ", which is not installed. Nothing was changed; "
              + BlockCodecs.remedy(codec));
    }
    LsmSettings settings =
        LsmSettings.of(
            context.options(), context.budget().bytesMax(), context.services().diskBytes());
    return new LsmEngine(context, tuning.apply(settings));
  }

  @Override
  public EngineKind kind() {
    return EngineKind.LSM;
  }

  @Override
  public void apply(long sequence, MutationReader mutation) {
    if (mutation.kind() == MutationReader.Kind.INGEST) {
      emptyRanges.ingest(sequence);
      ingest.apply(sequence, mutation.ingestedFiles());
      ingests.increment();
      return;
    }
    Memtable active = state.now().active();
    if (sequence != active.largestSequence()) {
      active.dropReplaced(context.visibility(), epochs);
    }
    active.apply(sequence, mutation);
    if (mutation.kind() == MutationReader.Kind.PUT) {
      emptyRanges.put(sequence, mutation);
    } else {
      reclaimer.request();
    }
    int bytes =
        switch (mutation.kind()) {
          case PUT, DELETE_RANGE -> mutation.keyLength() + mutation.valueLength();
          case DELETE -> mutation.keyLength();
          case CREATE_KEYSPACE, DROP_KEYSPACE, INGEST -> 0;
        };
    // One at a time applies, so this need not be an atomic addition.
    writtenBytes.lazySet(writtenBytes.getPlain() + bytes);
  }

  @Override
  public boolean prefetch(KeyBatch keys) {
    return state.now().active().prefetch(keys);
  }

  @Override
  public EngineRun newRun() {
    return ingest.newRun(lookups);
  }

  @Override
  public void finish(long sequence) {
    state.completeIngest();
    Memtable active = state.now().active();
    // Reused space counts too, since recovery must replay everything that is not flushed.
    if (active.memoryBytes() >= bufferLimit
        || (bufferLimit != Long.MAX_VALUE && active.writes() >= LIMITED_WRITES_MAX)
        || active.memoryBytes() + active.reusedBytes() / 2 >= settings.memtableBytes()) {
      state.seal();
      long _ = filled.incrementAndGet();
      flush.request();
    } else if (!state.now().ingested().isEmpty()) {
      flush.request();
    }
  }

  @Override
  public void reclaim() {
    if (state.now().active().memoryBytes() >= settings.memtableBytes() / 2) {
      state.seal();
    }
    if (!state.now().sealed().isEmpty()) {
      flush.request();
    }
  }

  @Override
  public boolean hasRoom(long entryBytes) {
    return false;
  }

  @Override
  public long drainingBytes() {
    return flush.drainingBytes();
  }

  @Override
  public long bufferedBytes() {
    return flush.bufferedBytes();
  }

  @Override
  public void limitWriteBuffer(long bytes) {
    bufferLimit = bytes;
  }

  @Override
  public void requestFlush() {
    flush.requestAll();
  }

  @Override
  public void reserve(List<IngestedFile> ingested) {
    ingested.forEach(file -> files.reserve(file.number()));
  }

  @Override
  public void awaitRoom(long bytes, boolean mayRefuse) {
    flush.throttle().await(bytes, mayRefuse);
  }

  @Override
  public void requireFlushable() {
    flush.throttle().requireFlushable();
  }

  @Override
  public byte @Nullable [] get(byte[] key, long sequence) {
    return find(key, sequence, true);
  }

  /** The value of a key, or null; its sequence number when it is not to be read. */
  private byte @Nullable [] find(byte[] key, long sequence, boolean read) {
    int token = epochs.enter();
    try {
      ReadState seen = state.now();
      long at = sequence == LATEST ? context.visibility().visibleThrough() : sequence;
      long hidden = 0;
      int above = 0;
      Memtable memtable = seen.active();
      for (int i = 0; ; i++) {
        for (; above < seen.ingested().size(); above++) {
          Ingested ingested = seen.ingested().get(above);
          if (memtable.number() >= ingested.below()) {
            break;
          }
          byte[] value = inIngested(ingested, key, at, read);
          if (value != null) {
            return value;
          }
        }
        hidden = Math.max(hidden, memtable.rangeTombstoneCovering(key, at));
        int found = sequence == LATEST ? memtable.find(key, at) : memtable.findIfKept(key, at);
        if (found != 0) {
          memtableGets.increment();
          return memtable.isTombstone(found) || memtable.sequence(found) < hidden
              ? null
              : read ? memtable.value(found) : Bytes.ofLong(memtable.sequence(found));
        }
        if (hidden > 0) {
          memtableGets.increment();
          return null;
        }
        if (i == seen.sealed().size()) {
          break;
        }
        memtable = seen.sealed().get(i);
      }
      for (; above < seen.ingested().size(); above++) {
        byte[] value = inIngested(seen.ingested().get(above), key, at, read);
        if (value != null) {
          return value;
        }
      }
      return inFiles(seen.files(), key, at, read);
    } finally {
      epochs.exit(token);
    }
  }

  private byte @Nullable [] inIngested(Ingested ingested, byte[] key, long sequence, boolean read) {
    SstableLookup lookup = lookups.take();
    try {
      return !ingested.find(key, sequence, lookup)
          ? null
          : read ? lookup.value() : Bytes.ofLong(ingested.sequence());
    } catch (IOException e) {
      throw unreadable(e);
    } finally {
      lookups.give(lookup);
    }
  }

  private byte @Nullable [] inFiles(FileSet set, byte[] key, long sequence, boolean read) {
    SstableLookup lookup = lookups.take();
    try {
      ReadCounts counts = lookup.counts();
      counts.add(ReadCounts.GETS);
      if ((counts.get(ReadCounts.GETS) & ReadLoad.TOLD_AFTER - 1) == 0) {
        compaction.load().add(ReadLoad.TOLD_AFTER);
      }
      if (!set.find(key, sequence, lookup) || lookup.kind() == Stamp.TOMBSTONE) {
        return null;
      }
      if (!read) {
        return Bytes.ofLong(lookup.sequence());
      }
      return lookup.kind() == Stamp.BLOB
          ? set.blob(
              set.reference(lookup.valueArray(), lookup.valueOffset(), lookup.valueLength()), null)
          : lookup.value();
    } catch (IOException e) {
      throw unreadable(e);
    } finally {
      lookups.give(lookup);
    }
  }

  private StoreIoException unreadable(IOException e) {
    return new StoreIoException("the files of keyspace '" + context.name() + "' cannot be read", e);
  }

  @Override
  public long revision(byte[] key) {
    byte[] found = find(key, LATEST, false);
    return found == null ? -1 : Bytes.getLong(found, 0);
  }

  @Override
  public boolean contains(byte[] key, long sequence) {
    return find(key, sequence, false) != null;
  }

  @Override
  public EngineCursor cursor(KeyRange range, long sequence) {
    return new LsmCursor(
        state, range, sequence, context.name(), compaction.load(), emptyRanges.scan(sequence));
  }

  @Override
  public long count() {
    int token = epochs.enter();
    try {
      return about(contents(state.now()));
    } finally {
      epochs.exit(token);
    }
  }

  @Override
  public long skippedEntries() {
    return emptyRanges.skippedEntries();
  }

  @Override
  public RangeEstimate estimate(KeyRange range) {
    int token = epochs.enter();
    try {
      return LsmEstimate.of(state.now(), range);
    } catch (IOException e) {
      throw unreadable(e);
    } finally {
      epochs.exit(token);
    }
  }

  /** What memtables and files together hold. */
  private static Counts contents(ReadState seen) {
    Counts sum = seen.files().version().counts();
    // What is not in the sstables, as far as it is alive.
    for (Version.BlobFile blob : seen.files().version().blobs()) {
      sum = sum.plus(new Counts(0, 0, 0, 0, blob.liveBytes()));
    }
    for (Memtable memtable : seen.memtables()) {
      MemtableStats stats = memtable.stats();
      sum =
          sum.plus(
              new Counts(
                  stats.entries(),
                  stats.tombstones(),
                  stats.rangeTombstones(),
                  stats.keyBytes(),
                  stats.valueBytes()));
    }
    return sum;
  }

  /** A tombstone hides one entry, as a rule. */
  private static long about(Counts counts) {
    return Math.max(0, counts.entries() - 2 * counts.tombstones());
  }

  @Override
  public EngineStats stats() {
    int token = epochs.enter();
    try {
      ReadState seen = state.now();
      Counts counts = contents(seen);
      long memory = seen.files().memoryBytes();
      for (Memtable memtable : seen.memtables()) {
        memory += memtable.memoryBytes();
      }
      long bytes = seen.files().version().bytes();
      for (Ingested ingested : seen.ingested()) {
        for (SstableMeta meta : ingested.metas()) {
          counts = counts.plus(meta.counts());
          bytes += meta.fileBytes();
        }
      }
      return new EngineStats(
          about(counts),
          counts.keyBytes(),
          counts.valueBytes(),
          memory,
          counts.entries(),
          bytes,
          figures(seen),
          null);
    } finally {
      epochs.exit(token);
    }
  }

  private LsmStats figures(ReadState seen) {
    Version version = seen.files().version();
    return new LsmStats(
        LsmFigures.levels(version),
        LsmFigures.memtables(seen, settings.memtableBytes()),
        LsmFigures.reads(memtableGets.sum(), lookups.counts()),
        flush.stats(),
        compaction.stats(),
        flush.throttle().stats(),
        writtenBytes.get(),
        LsmFigures.liveFileBytes(version));
  }

  @Override
  public void started() {
    compaction.watchTombstones();
    reclaimer.request();
  }

  /** Flushes the sealed memtables, if any, and then starts the compactions that are due. */
  private void startBackgroundWork() {
    flush.request();
    compaction.wake();
  }

  @Override
  public void prepareFlush() {
    state.seal();
  }

  @Override
  public byte[] flush(long sequence, ProgressListener listener) throws IOException {
    // Naming the existing files must not wait for a flush that writers keep busy.
    if (sequence != flushedThrough() || flush.isIdle()) {
      flush.run(sequence, listener);
    }
    return files.publish();
  }

  @Override
  public void compact(KeyRange range, ProgressListener listener) throws IOException {
    flush.run(Long.MAX_VALUE, listener);
    compaction.compact(range, listener);
  }

  @Override
  public void reclaimDisk(boolean thorough, ProgressListener listener) throws IOException {
    if (SpaceReclaimer.hasGarbage(state.now(), thorough)) {
      compaction.compact(KeyRange.all(), listener);
    }
  }

  @Override
  public void squeeze(ProgressListener listener) throws IOException {
    compaction.squeeze(listener);
  }

  @Override
  public void published() {
    files.published();
  }

  @Override
  public long flushedThrough() {
    return state.now().files().version().flushedThrough();
  }

  @Override
  public void load(byte[] bytes, ProgressListener listener) throws IOException {
    files.load(bytes);
  }

  @Override
  public Set<String> files(byte[] bytes) {
    return files.names(bytes);
  }

  @Override
  public Hold hold() {
    return files.hold();
  }

  @Override
  public EngineImage image(byte[] bytes) {
    return files.image();
  }

  @Override
  public long verify(byte[] bytes, Consumer<String> problems) throws IOException {
    return verify(bytes, problems, _ -> {});
  }

  @Override
  public long verify(byte[] bytes, Consumer<String> problems, LongConsumer onFile)
      throws IOException {
    return files.verify(bytes, problems, onFile);
  }

  @Override
  public List<String> validate() {
    List<String> problems = new ArrayList<>(state.now().files().version().problems());
    long newest = Long.MAX_VALUE;
    for (Memtable memtable : state.now().memtables()) {
      MemtableStats stats = memtable.stats();
      if (!memtable.isEmpty()) {
        if (stats.largestSequence() >= newest) {
          problems.add("memtable " + memtable.number() + " is older than one below it");
        }
        newest = stats.smallestSequence();
      }
    }
    return problems;
  }

  /// How many memtables were sealed so far since they were full.
  public long filledMemtables() {
    return filled.get();
  }

  /// How many bulk loads were taken in so far, those that were found in the log among them.
  public long ingests() {
    return ingests.sum();
  }

  /// How blob files came and went so far.
  public BlobTally blobs() {
    return files.blobTally();
  }

  /// What compaction did so far.
  public CompactionStats compactions() {
    return compaction.byLevel();
  }

  @Override
  public void stop() {
    ingest.stop();
    compaction.close();
  }

  @Override
  public void close() {
    emptyRanges.close();
    state.close();
    ingest.close();
    files.close();
    // Whoever drops a keyspace keeps others from committing: it does not wait for what runs.
    compaction.cancel();
  }
}
