package dev.varve.sql.storage;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.monitor.ScanCounts;
import dev.varve.sql.storage.column.BandScans;
import dev.varve.sql.storage.column.SeriesEntries;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.commit.Committer;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.txn.ExclusionClaims;
import dev.varve.sql.txn.RowCounts;
import dev.varve.sql.txn.SharedSpace;
import dev.varve.sql.txn.WriteScan;
import dev.varve.sql.txn.WriteSet;
import java.lang.ref.SoftReference;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A space with what its table, index or sequence keeps in memory.
public final class SpaceState extends SharedSpace {
  /// The changes of a table's rows in this space since the store was opened.
  public final RowCounts changes = new RowCounts();

  /// The scans of a whole table in this space.
  public final ScanCounts tableScans = new ScanCounts();

  /// The scans of the index or primary key in this space.
  public final ScanCounts indexScans = new ScanCounts();

  volatile @Nullable RowRules rules;
  public volatile @Nullable SequenceCounter sequence;
  volatile @Nullable Consumer<WriteSet> onLeave;

  /// What is kept in step with the commits of this store, and so is dropped by a follower.
  volatile @Nullable SoftReference<Object> summary;

  /// For the source or the state of a roll-up, the last commit that may have changed the roll-up's
  /// result. A refresh does not count, and neither does the retention of the source.
  public volatile long lastRollUpChange;

  /// The last commit after which the table's name stands for other rows: it was renamed, or has
  /// gained or lost a partition or a child.
  volatile long lastRegrouping;

  /// On the coordinator, the last numbered snapshot that may lack a commit to the table's rows on a
  /// data shard.
  public final AtomicLong lastOutdatedSnapshot = new AtomicLong();

  /// The position of a sequence that is stored with the counters, and the one that replaces it in
  /// the running commit. The commit lock guards both.
  SequenceCounter.@Nullable Stored position;

  SequenceCounter.@Nullable Stored newPosition;

  /// Whether a snapshot may read rows of this space from the staging keyspace.
  volatile boolean wasStaged;

  private volatile boolean dormant;

  /// The online index builds on this table.
  final List<IndexBackfill> backfills = new CopyOnWriteArrayList<>();

  /// Empty unless the space is the index of an exclusion constraint.
  final ExclusionClaims claims = new ExclusionClaims();

  private final @Nullable SeriesView series;

  private final StagedCommits staged;
  private final BorrowedSpaces borrowed;
  private final Committer committer;

  /// The first rows of the id ranges that transactions are [appending][AppendedRows] in.
  final NavigableSet<SeriesKey> fences = new ConcurrentSkipListSet<>(SeriesKey.ORDER);

  /// The masks of the bands that are being moved, whose rows retention leaves alone.
  public final Queue<Integer> copiedBands = new ConcurrentLinkedQueue<>();

  private final AtomicLong usedBands = new AtomicLong(-1);
  private long lastSegmentNumber;
  private final Map<Class<?>, SoftReference<?>> caches = new ConcurrentHashMap<>();

  SpaceState(SqlStore store, Space space, Keyspace keyspace) {
    super(space, keyspace);
    staged = store.staged;
    borrowed = store.borrowed;
    committer = store.committer;
    series =
        space.columnar()
            ? new SeriesView(store.columns, space, borrowed.latest(space, keyspace), false)
            : null;
  }

  /// Returns whether writers leave out this index, which is not ready.
  public boolean isDormant() {
    return dormant;
  }

  /// Returns whether the index is dormant, and no open transaction has written to it.
  public boolean isUnused() {
    return dormant && owners().isEmpty();
  }

  /// Sets [#isDormant]. Reads of the index can then no longer be validated.
  public void setDormant(boolean value) {
    lastRegrouping = value ? Long.MAX_VALUE : 0;
    dormant = value;
  }

  /// Returns whether a segment must end between two rows.
  boolean hasFence(SeriesKey after, SeriesKey through) {
    SeriesKey fence = fences.higher(after);
    return fence != null && !fence.isAfter(through);
  }

  /// Returns a number that no stored segment has. Starting from the clock also avoids those of
  /// deleted segments, which another node may have cached. In a space with bands, the number's
  /// remainder is the band.
  long newSegmentNumber(int band) {
    int bands = space.banded() ? Bands.COUNT : 1;
    synchronized (fences) {
      if (lastSegmentNumber == 0) {
        long stored =
            IntStream.range(0, bands).mapToLong(this::lastStoredSegment).max().orElseThrow();
        lastSegmentNumber = Math.max(stored / bands, System.currentTimeMillis() << 10);
      }
      return ++lastSegmentNumber * bands + band;
    }
  }

  private long lastStoredSegment(int band) {
    byte[] prefix = SeriesKey.prefix(space, band, SeriesKey.PART);
    try (Cursor parts = latest().cursor(KeyRange.prefix(prefix))) {
      return parts.seekToLast() ? parts.borrowKey().getLong(prefix.length) : 0;
    }
  }

  /// Returns the mask of the bands that have had rows since the store was opened. Each writer calls
  /// it first, so it also covers older snapshots.
  int usedBands() {
    if (usedBands.get() < 0) {
      int found = Bands.in(Bands.ALL).filter(this::hasRowsIn).map(band -> 1 << band).sum();
      var _ = usedBands.compareAndSet(-1, Integer.toUnsignedLong(found));
    }
    return (int) usedBands.get();
  }

  private boolean hasRowsIn(int band) {
    try (Entries entries = committed(Bands.keys(space, band))) {
      return entries.next();
    }
  }

  /// Adds a band to [#usedBands].
  void useBand(int band) {
    if (!Bands.has(usedBands(), band)) {
      usedBands.updateAndGet(mask -> mask | (1L << band));
    }
  }

  /// Returns what was last passed to [#cache] with this class, unless memory ran short since.
  public <T> @Nullable T cached(Class<T> type) {
    SoftReference<?> kept = caches.get(type);
    return kept == null ? null : type.cast(kept.get());
  }

  /// Keeps something that can be computed again.
  public void cache(Object value) {
    caches.put(value.getClass(), new SoftReference<>(value));
  }

  /// Returns what was last passed to [#summarize], if it has this class and is still kept.
  public <T> @Nullable T summary(Class<T> type) {
    SoftReference<Object> kept = summary;
    Object value = kept == null ? null : kept.get();
    return type.isInstance(value) ? type.cast(value) : null;
  }

  /// Keeps something that a feature updates with each commit, and that can be computed again.
  public void summarize(Object value) {
    summary = new SoftReference<>(value);
  }

  /// Reports the write set of each transaction that ends. Commits to this space are then not
  /// pipelined.
  public void onLeave(Consumer<WriteSet> listener) {
    onLeave = listener;
  }

  /// Returns the latest committed value of a record, or null.
  public byte @Nullable [] read(byte[] key) {
    try (Entries entries = committed(KeyRange.closed(key, key))) {
      return entries.next() ? entries.value().toArray() : null;
    }
  }

  public static SpaceState of(WriteSet writes) {
    return (SpaceState) writes.space;
  }

  @Override
  protected KeyRange keys() {
    return Keys.all(space);
  }

  @Override
  protected KeyspaceView latest() {
    return borrowed.current.of(space.id()) == null
        ? committer.latest(keyspace)
        : borrowed.latest(space, keyspace);
  }

  @Override
  protected boolean hasStagedCommit() {
    return staged.of(space) != null;
  }

  @Override
  protected void leaving(WriteSet writes) {
    claims.removeAll(writes);
    backfills.forEach(backfill -> backfill.note(writes));
    Consumer<WriteSet> listener = onLeave;
    if (listener != null) {
      listener.accept(writes);
    }
  }

  @Override
  public byte @Nullable [] committed(byte[] key) {
    // Writes move only from the staging keyspace to this one, so this order never misses one.
    StagedCommit commit = staged.of(space);
    WriteSet.Version version = commit == null ? null : commit.writes.latest(commit.staging, key);
    if (version != null) {
      return version.value();
    }
    return series != null ? series.get(key, null) : super.committed(key);
  }

  /// Returns whether two stored values, either of which may be absent, mean the same. Rewriting a
  /// segment fills in the columns that were added to its table, and empties the dropped ones.
  boolean isSameValue(ReadView view, byte @Nullable [] a, byte @Nullable [] b) {
    boolean identical = Arrays.equals(a, b);
    if (identical || a == null || b == null) {
      return identical;
    }
    if (!space.columnar()) {
      return RowCodec.differOnlyInWriter(a, b) && view.tableOf(space) != null;
    }
    Table table = view.tableOf(space);
    return table != null && RowCodec.isSame(table, a, b);
  }

  /// Scans the latest committed entries.
  public Entries committed(KeyRange range) {
    return committed(range, false);
  }

  public Entries committed(KeyRange range, boolean reverse) {
    return BandScans.of(space, range, reverse, part -> withStaged(part, reverse));
  }

  private Entries withStaged(KeyRange range, boolean reverse) {
    StagedCommit commit = staged.of(space);
    if (commit == null) {
      return stored(range, reverse);
    }
    WriteScan writes = commit.scan(range, reverse);
    return stored(range, reverse).overlay(writes, reverse);
  }

  private Entries stored(KeyRange range, boolean reverse) {
    if (series == null) {
      return new Entries.Stored(latest().cursor(range), reverse);
    }
    Snapshot snapshot = series.host.store().snapshot();
    return new SeriesEntries(series.bandOf(range).at(snapshot), range, reverse)
        .afterClose(snapshot::close);
  }

  /// Returns the position that the counters hold after the running commit.
  SequenceCounter.@Nullable Stored positionAfterCommit() {
    return newPosition != null ? newPosition : position;
  }

  @Override
  protected List<KeyRange> parts() {
    return Bands.split(space, keys());
  }
}
