package dev.varve.search.index;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Queue;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.Bits;
import org.jspecify.annotations.Nullable;

/// Streams the table's keys of the rows that some searches find: for each, first those of the tail
/// and then those of each segment.
public final class Matches implements Iterator<byte[]> {
  private static final int KEYS_PER_READ = 256;

  /// @param recent the keys of the tail's matching rows
  public record Part(Iterator<byte[]> recent, IndexSearcher searcher, Query query) {}

  private final Search<?> search;
  private final Iterator<Part> parts;
  private final Queue<byte[]> ready = new ArrayDeque<>();
  private Iterator<byte[]> recent = Collections.emptyIterator();
  private Iterator<LeafReaderContext> leaves = Collections.emptyIterator();
  private @Nullable Weight weight;
  private @Nullable DocIdSetIterator documents;
  private BinaryDocValues keys = DocValues.emptyBinary();
  private @Nullable Bits live;

  public Matches(Search<?> search, Iterator<Part> parts) {
    this.search = search;
    this.parts = parts;
  }

  @Override
  public boolean hasNext() {
    return !ready.isEmpty() || SnapshotDirectory.at(search.view, this::read);
  }

  @Override
  public byte[] next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return search.view.tableKey(ready.remove());
  }

  private boolean read() throws IOException {
    while (ready.size() < KEYS_PER_READ
        && (recent.hasNext() || documents != null || leaves.hasNext() || parts.hasNext())) {
      if (recent.hasNext()) {
        ready.add(recent.next());
      } else if (documents == null) {
        advance();
      } else if (documents.nextDoc() == DocIdSetIterator.NO_MORE_DOCS) {
        documents = null;
      } else if (live == null || live.get(documents.docID())) {
        byte[] key = Search.key(keys, documents.docID());
        if (!search.tail.contains(key)) {
          ready.add(key);
        }
      }
    }
    return !ready.isEmpty();
  }

  private void advance() throws IOException {
    if (leaves.hasNext()) {
      LeafReaderContext leaf = leaves.next();
      Scorer scorer = requireNonNull(weight).scorer(leaf);
      documents = scorer == null ? null : scorer.iterator();
      keys = DocValues.getBinary(leaf.reader(), Layout.KEY);
      live = leaf.reader().getLiveDocs();
      return;
    }
    search.view.statement().checkCancelled();
    Part part = parts.next();
    recent = part.recent;
    weight =
        part.searcher.createWeight(
            part.searcher.rewrite(part.query), ScoreMode.COMPLETE_NO_SCORES, 1);
    leaves = search.reader.leaves().iterator();
  }
}
