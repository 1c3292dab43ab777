package dev.varve.search;

import dev.varve.sql.storage.DerivedIndex;
import dev.varve.sql.storage.DerivedIndex.Hit;
import dev.varve.sql.storage.DerivedView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.MultiDocValues;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.util.BytesRef;

/// One statement's view of an index: a Lucene commit, corrected by the tail.
abstract class Search<D> implements DerivedIndex.Reader {
  static final Comparator<Hit> BEST_FIRST = (a, b) -> Float.compare(b.score(), a.score());

  final DerivedView view;
  final IndexReader reader;
  final Tail<D> tail;
  private final Layout<D> layout;

  /// Returns Lucene's best documents.
  interface Ranker {
    ScoreDoc[] top(int count) throws IOException;
  }

  Search(Layout<D> layout, DerivedView view, IndexReader reader, Tail<D> tail) {
    this.layout = layout;
    this.view = view;
    this.reader = reader;
    this.tail = tail;
  }

  /// Merges the tail's hits with Lucene's, asking for more while too many of those are outdated.
  final List<Hit> merge(List<Hit> tailHits, int count, Ranker ranker) {
    List<Hit> hits =
        SnapshotDirectory.at(
            view,
            () -> {
              for (int width = count; ; width *= 2) {
                view.statement().checkCancelled();
                ScoreDoc[] top = ranker.top(width);
                List<Hit> current = current(top);
                if (current.size() >= count || top.length < width) {
                  return current;
                }
              }
            });
    hits.addAll(tailHits);
    hits.sort(BEST_FIRST);
    List<Hit> best = hits.subList(0, Math.min(count, hits.size()));
    best.replaceAll(hit -> new Hit(view.tableKey(hit.rowKey()), hit.score()));
    return best;
  }

  private List<Hit> current(ScoreDoc[] documents) throws IOException {
    Arrays.sort(documents, (a, b) -> Integer.compare(a.doc, b.doc));
    List<Hit> hits = new ArrayList<>(documents.length);
    BinaryDocValues keys = MultiDocValues.getBinaryValues(reader, Layout.KEY);
    for (ScoreDoc document : documents) {
      byte[] key = key(keys, document.doc);
      if (!tail.contains(key)) {
        hits.add(new Hit(key, document.score));
      }
    }
    return hits;
  }

  static byte[] key(BinaryDocValues keys, int document) throws IOException {
    if (!keys.advanceExact(document)) {
      throw new CorruptIndexException("no row key", "document " + document);
    }
    BytesRef key = keys.binaryValue();
    return Arrays.copyOfRange(key.bytes, key.offset, key.offset + key.length);
  }

  @Override
  public final Map<String, Long> verify() {
    return SnapshotDirectory.at(view, () -> new IndexCheck(layout, view, tail).run());
  }

  @Override
  public final void close() {
    release(reader);
  }

  static void release(IndexReader reader) {
    try {
      reader.decRef();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
