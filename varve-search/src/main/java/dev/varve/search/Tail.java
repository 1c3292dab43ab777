package dev.varve.search;

import dev.varve.sql.storage.DerivedView;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// The rows that changed after the Lucene commit of a snapshot. A query ignores Lucene's documents
/// for them and examines the rows instead. Immutable.
final class Tail<D> {
  private static final int ROW_BYTES = 128;

  /// Rows with equal keys and stamps have equal values.
  private record Row<D>(long stamp, boolean cached, @Nullable D document) {}

  private final Layout<D> layout;
  private final Map<BytesRef, Row<D>> rows = new LinkedHashMap<>();
  private long bytes;

  /// Reads a view's changes, and caches up to `bytesMax` of documents, reusing those of `other`.
  Tail(Layout<D> layout, DerivedView view, @Nullable Tail<D> other, long bytesMax) {
    this.layout = layout;
    Map<BytesRef, Long> stamps = new LinkedHashMap<>();
    for (DerivedView.Change change : view.changes(Integer.MAX_VALUE)) {
      stamps.merge(new BytesRef(change.rowKey()), change.stamp(), Long::sum);
    }
    stamps.forEach(
        (key, stamp) -> {
          Row<D> row = other == null ? null : other.rows.get(key);
          if (bytes >= bytesMax) {
            row = new Row<>(stamp, false, null);
          } else if (row == null || row.stamp() != stamp || !row.cached()) {
            row = new Row<>(stamp, true, layout.document(view.values(key.bytes)));
          }
          bytes += ROW_BYTES + (row.document() == null ? 0 : layout.heapBytes(row.document()));
          rows.put(key, row);
        });
  }

  int size() {
    return rows.size();
  }

  long bytes() {
    return bytes;
  }

  boolean contains(byte[] rowKey) {
    return !rows.isEmpty() && rows.containsKey(new BytesRef(rowKey));
  }

  /// Visits the rows that exist and have something to index.
  void forEach(DerivedView view, BiConsumer<byte[], D> action) {
    rows.forEach(
        (key, row) -> {
          D document = row.cached() ? row.document() : layout.document(view.values(key.bytes));
          if (document != null) {
            action.accept(key.bytes, document);
          }
        });
  }
}
