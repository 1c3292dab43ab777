package dev.varve.search.index;

import dev.varve.sql.storage.DerivedView;
import dev.varve.sql.storage.RowCursor;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// Checks an index's stored files, and that each row outside the tail has one current document.
record IndexCheck(Layout<?> layout, DerivedView view, Tail<?> tail) {
  Map<String, Long> run() throws IOException {
    if (tail.isWhole) {
      return Map.of();
    }
    // Separate handles make the check read the store, not the queries' copies.
    SnapshotDirectory directory =
        new SnapshotDirectory(new OpenFiles(view.statement().store(), new Resources()), layout);
    try (IndexReader reader = directory.open(Manifest.decode(view.get(Manifest.KEY)), null)) {
      long documents = 0;
      for (LeafReaderContext leaf : reader.leaves()) {
        leaf.reader().checkIntegrity();
        layout.verify(leaf.reader());
        documents += countCurrent(leaf.reader());
      }
      return compareRows(reader, documents);
    }
  }

  private long countCurrent(LeafReader segment) throws IOException {
    BinaryDocValues keys = DocValues.getBinary(segment, Layout.KEY);
    long count = 0;
    for (int document = 0; document < segment.maxDoc(); document++) {
      if (isLive(segment, document) && !tail.contains(Search.key(keys, document))) {
        count++;
      }
    }
    return count;
  }

  private Map<String, Long> compareRows(IndexReader reader, long documents) throws IOException {
    long missing = 0;
    long found = 0;
    try (RowCursor rows = view.scan()) {
      while (rows.next()) {
        @Nullable Object[] values = view.values(rows);
        if (values == null || tail.contains(view.key(rows)) || layout.fields(values).isEmpty()) {
          continue;
        }
        if (contains(
            reader, new Term(Layout.KEY, new BytesRef(view.key(rows))), Layout.checksum(values))) {
          found++;
        } else {
          missing++;
        }
      }
    }
    return new TreeMap<>(
        Map.of("missing entries", missing, "entries that match no row", documents - found));
  }

  private static boolean contains(IndexReader reader, Term key, long checksum) throws IOException {
    for (LeafReaderContext leaf : reader.leaves()) {
      PostingsEnum postings = leaf.reader().postings(key, PostingsEnum.NONE);
      while (postings != null && postings.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
        NumericDocValues checksums = DocValues.getNumeric(leaf.reader(), Layout.CHECKSUM);
        if (isLive(leaf.reader(), postings.docID())
            && checksums.advanceExact(postings.docID())
            && checksums.longValue() == checksum) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isLive(LeafReader segment, int document) {
    return segment.getLiveDocs() == null || segment.getLiveDocs().get(document);
  }
}
