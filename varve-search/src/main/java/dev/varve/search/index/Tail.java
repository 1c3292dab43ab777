package dev.varve.search.index;

import static java.util.Collections.emptyIterator;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.storage.DerivedView;
import dev.varve.sql.storage.RowCursor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// The rows that changed after the Lucene commit of a snapshot. A query ignores Lucene's documents
/// for them and examines the rows instead. Immutable.
public final class Tail<D> {
  private static final int ROW_BYTES = 128;

  /// Rows with equal keys and stamps have equal values.
  ///
  /// @param prefix that of the row's tenant, or null if the row is not in the index
  private record Row<D>(
      byte[] key, long stamp, @Nullable String prefix, boolean cached, @Nullable D document) {}

  /// Whether the commit's documents are of no use, so that all rows of the table are in the tail.
  public final boolean isWhole;

  private final Layout<D> layout;
  private final Map<BytesRef, Row<D>> rows = new HashMap<>();
  private final Map<String, List<Row<D>>> byTenant = new TreeMap<>();
  private long bytes;

  /// Reads a view's changes, and caches up to `bytesMax` of documents, reusing those of `other`.
  Tail(Layout<D> layout, DerivedView view, boolean whole, @Nullable Tail<D> other, long bytesMax) {
    this.layout = layout;
    isWhole = whole;
    Map<BytesRef, Long> stamps = new LinkedHashMap<>();
    for (DerivedView.Change change : view.changes(whole ? 1 : Integer.MAX_VALUE)) {
      stamps.merge(new BytesRef(change.rowKey()), change.stamp(), Long::sum);
    }
    stamps.forEach((key, stamp) -> {
      Row<D> row = other == null ? null : other.rows.get(key);
      if (row == null || row.stamp() != stamp || row.cached() != bytes < bytesMax) {
        row = read(view, key.bytes, stamp, bytes < bytesMax);
      }
      bytes += ROW_BYTES + (row.document() == null ? 0 : layout.heapBytes(row.document()));
      rows.put(key, row);
      if (row.prefix() != null) {
        byTenant.computeIfAbsent(row.prefix(), _ -> new ArrayList<>()).add(row);
      }
    });
  }

  private Row<D> read(DerivedView view, byte[] key, long stamp, boolean cached) {
    if (!cached && !layout.tenants().present()) {
      return new Row<>(key, stamp, "", false, null);
    }
    @Nullable Object[] values = view.values(key);
    return values == null
        ? new Row<>(key, stamp, null, cached, null)
        : new Row<>(
            key,
            stamp,
            layout.tenants().of(values),
            cached,
            cached ? layout.document(values) : null);
  }

  int size() {
    return rows.size();
  }

  long bytes() {
    return bytes;
  }

  public boolean contains(byte[] rowKey) {
    return !rows.isEmpty() && rows.containsKey(new BytesRef(rowKey));
  }

  /// Returns the prefixes of the tenants that have rows here. An index with tenants is never whole.
  public Set<String> prefixes() {
    return isWhole ? Set.of("") : byTenant.keySet();
  }

  /// Visits a tenant's rows that exist and have something to index.
  public void forEach(DerivedView view, String prefix, BiConsumer<byte[], D> action) {
    for (Rows rows = new Rows(view, prefix); rows.next(); ) {
      action.accept(rows.key, requireNonNull(rows.document));
    }
  }

  /// Returns the keys of those rows that pass a test. It reads them only as they are asked for.
  public Iterator<byte[]> keys(DerivedView view, String prefix, Predicate<D> test) {
    Rows rows = new Rows(view, prefix);
    return Spliterators.iterator(
        new Spliterators.AbstractSpliterator<byte[]>(Long.MAX_VALUE, 0) {
          @Override
          public boolean tryAdvance(Consumer<? super byte[]> action) {
            while (rows.next()) {
              if (test.test(requireNonNull(rows.document))) {
                action.accept(rows.key);
                return true;
              }
            }
            return false;
          }
        });
  }

  /// A scan of one tenant's rows. If it is abandoned, the statement closes its cursor.
  private final class Rows {
    private final DerivedView view;
    private final Iterator<Row<D>> changed;
    private @Nullable RowCursor all;
    byte[] key = {};
    @Nullable D document;

    Rows(DerivedView view, String prefix) {
      this.view = view;
      all = isWhole ? view.scan() : null;
      changed = isWhole ? emptyIterator() : byTenant.getOrDefault(prefix, List.of()).iterator();
    }

    boolean next() {
      document = null;
      while (document == null && all != null) {
        view.statement().checkCancelled();
        if (all.next()) {
          key = view.key(all);
          document = document(view.values(all));
        } else {
          all.close();
          all = null;
        }
      }
      while (document == null && changed.hasNext()) {
        Row<D> row = changed.next();
        key = row.key();
        document = row.cached() ? row.document() : document(view.values(key));
      }
      return document != null;
    }
  }

  private @Nullable D document(@Nullable Object @Nullable [] values) {
    return values == null ? null : layout.document(values);
  }
}
