package dev.varve.sql.storage.column;

import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.row.SeriesKey;

/// What readers of segments need from their database.
public interface SegmentHost {
  /// Returns the store that holds the segments.
  Store store();

  /// Returns a table's segments and loose entries at a snapshot.
  KeyspaceView at(Space space, Snapshot snapshot);

  /// Returns the store's cache of chunks.
  ColumnCache cache();

  /// Asks for a segment to be rewritten with its loose entries, in the background.
  void requestMerge(SeriesView view, SeriesKey last);

  /// See [Segment.Source#convert].
  byte[] convert(byte[] header);
}
