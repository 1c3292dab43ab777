package dev.varve.search.index;

import dev.varve.sql.storage.DerivedIndex;
import dev.varve.sql.storage.DerivedIndex.Hit;
import dev.varve.sql.storage.DerivedView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.util.BytesRef;

/// One statement's view of an index: a Lucene commit, corrected by the tail.
public abstract class Search<D> implements DerivedIndex.Reader {
  public static final Comparator<Hit> BEST_FIRST = (a, b) -> Float.compare(b.score(), a.score());

  public final DerivedView view;
  public final IndexReader reader;
  public final Tail<D> tail;
  private final Layout<D> layout;

  public Search(Layout<D> layout, DerivedView view, IndexReader reader, Tail<D> tail) {
    this.layout = layout;
    this.view = view;
    this.reader = reader;
    this.tail = tail;
  }

  public static byte[] key(BinaryDocValues keys, int document) throws IOException {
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
