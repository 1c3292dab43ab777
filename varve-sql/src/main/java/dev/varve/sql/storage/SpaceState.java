package dev.varve.sql.storage;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.txn.SharedSpace;
import dev.varve.sql.txn.WriteScan;
import dev.varve.sql.txn.WriteSet;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// A space with what its table, index or sequence keeps in memory.
final class SpaceState extends SharedSpace {
  volatile @Nullable RowRules rules;
  volatile @Nullable SoftReference<LatestRows> latest;
  volatile @Nullable SoftReference<TableStatistics> statistics;
  volatile @Nullable SequenceCounter sequence;
  volatile @Nullable SyncedTable synced;

  /// The position of a sequence that is stored with the counters, and the one that replaces it in
  /// the running commit. The commit lock guards both.
  SequenceCounter.@Nullable Stored position;

  SequenceCounter.@Nullable Stored newPosition;

  /// The online index builds on this table.
  final List<IndexBackfill> backfills = new CopyOnWriteArrayList<>();

  private final @Nullable SeriesView series;

  private final StagedCommits staged;

  SpaceState(Space space, Keyspace keyspace, StagedCommits staged) {
    super(space, keyspace);
    this.staged = staged;
    series = space.columnar() ? new SeriesView(space, keyspace, false) : null;
  }

  static SpaceState of(WriteSet writes) {
    return (SpaceState) writes.space;
  }

  @Override
  protected KeyRange keys() {
    return Keys.all(space);
  }

  @Override
  protected void leaving(WriteSet writes) {
    backfills.forEach(backfill -> backfill.note(writes));
    SyncedTable table = synced;
    if (table != null) {
      table.leave(writes);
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
    return series != null ? series.get(key) : super.committed(key);
  }

  /// Scans the latest committed entries.
  Entries committed(KeyRange range) {
    return committed(range, false);
  }

  Entries committed(KeyRange range, boolean reverse) {
    StagedCommit commit = staged.of(space);
    if (commit == null) {
      return stored(range, reverse);
    }
    WriteScan writes = commit.scan(range, reverse);
    return new MergedEntries(stored(range, reverse), writes, reverse);
  }

  private Entries stored(KeyRange range, boolean reverse) {
    return series == null
        ? new Entries.Stored(keyspace.cursor(range), reverse)
        : new SeriesEntries(new SeriesView(space, keyspace, false), range, reverse);
  }

  /// Returns the position that the counters hold after the running commit.
  SequenceCounter.@Nullable Stored positionAfterCommit() {
    return newPosition != null ? newPosition : position;
  }
}
