package dev.varve.sql.storage;

import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.column.ColumnCache;
import dev.varve.sql.storage.column.SegmentHost;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.SeriesKey;

/// What the column tables and time series of a store share.
final class ColumnStore implements SegmentHost {
  private final SqlStore tables;
  private final ColumnCache cache;
  final SegmentUploads uploads;
  final SegmentMerges merges;

  ColumnStore(SqlStore store) {
    tables = store;
    cache = store.memory().cache(ColumnCache.class, ColumnCache::new);
    uploads = new SegmentUploads(store);
    merges = new SegmentMerges(store);
  }

  @Override
  public Store store() {
    return tables.storage.store();
  }

  @Override
  public KeyspaceView at(Space space, Snapshot snapshot) {
    return tables.borrowed.at(space, tables.keyspace(space.engine()).at(snapshot), snapshot);
  }

  @Override
  public ColumnCache cache() {
    return cache;
  }

  @Override
  public void requestMerge(SeriesView view, SeriesKey last) {
    merges.request(view, last, last);
  }

  @Override
  public byte[] convert(byte[] header) {
    return tables.older.segment(header);
  }

  void close() {
    merges.close();
    cache.release(Long.MAX_VALUE);
  }
}
