package dev.varve.sql.storage;

/// What the column tables and time series of a store share.
final class ColumnStore {
  final ColumnCache cache;
  final SegmentUploads uploads;
  final SegmentMerges merges;

  ColumnStore(SqlStore store) {
    cache = store.memory().columns;
    uploads = new SegmentUploads(store);
    merges = new SegmentMerges(store);
  }

  void close() {
    merges.close();
    var _ = cache.release(Long.MAX_VALUE);
  }
}
