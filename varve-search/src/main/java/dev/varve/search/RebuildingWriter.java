package dev.varve.search;

import java.io.Closeable;
import java.io.IOException;
import java.util.Arrays;
import org.apache.lucene.codecs.KnnFieldVectorsWriter;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.index.ByteVectorValues;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.MergeState;
import org.apache.lucene.index.Sorter;
import org.apache.lucene.search.AcceptDocs;
import org.apache.lucene.search.KnnCollector;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.IORunnable;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// Makes a merge build a new graph if a vector has many copies. Lucene otherwise joins the old
/// graphs, which adds the copies out of the order that [Repeats] needs.
final class RebuildingWriter extends KnnVectorsWriter {
  /// A chain of this length is shorter than any useful beam, so no search gets lost in it.
  private static final int COPIES_MAX = 4;

  private final KnnVectorsWriter writer;
  private final Closeable scorers;

  /// Wraps a writer, and closes its scorers with it.
  RebuildingWriter(KnnVectorsWriter writer, Closeable scorers) {
    this.writer = writer;
    this.scorers = scorers;
  }

  @Override
  public @Nullable IORunnable mergeOneField(FieldInfo field, MergeState merge) throws IOException {
    KnnVectorsReader[] readers = merge.knnVectorsReaders;
    if (hasManyCopies(field, merge)) {
      Arrays.setAll(readers, i -> readers[i] == null ? null : new WithoutGraph(readers[i]));
    }
    return writer.mergeOneField(field, merge);
  }

  private static boolean hasManyCopies(FieldInfo field, MergeState merge) throws IOException {
    long[] fingerprints = {};
    int count = 0;
    for (KnnVectorsReader reader : merge.knnVectorsReaders) {
      FloatVectorValues vectors = reader == null ? null : reader.getFloatVectorValues(field.name);
      for (int i = 0; vectors != null && i < vectors.size(); i++) {
        fingerprints = ArrayUtil.grow(fingerprints, count + 1);
        fingerprints[count++] = VectorSpace.fingerprint(vectors.vectorValue(i));
      }
    }
    Arrays.sort(fingerprints, 0, count);
    for (int i = COPIES_MAX; i < count; i++) {
      if (fingerprints[i] == fingerprints[i - COPIES_MAX]) {
        return true;
      }
    }
    return false;
  }

  @Override
  public KnnFieldVectorsWriter<?> addField(FieldInfo field) throws IOException {
    return writer.addField(field);
  }

  @Override
  public void flush(int maxDoc, Sorter.DocMap order) throws IOException {
    writer.flush(maxDoc, order);
  }

  @Override
  public void finish() throws IOException {
    writer.finish();
  }

  @Override
  public long ramBytesUsed() {
    return writer.ramBytesUsed();
  }

  @Override
  public void close() throws IOException {
    IOUtils.close(writer, scorers);
  }

  /// Offers a segment's vectors, but not its graph.
  private static final class WithoutGraph extends KnnVectorsReader {
    private final KnnVectorsReader reader;

    WithoutGraph(KnnVectorsReader reader) {
      this.reader = reader;
    }

    @Override
    public void checkIntegrity() throws IOException {
      reader.checkIntegrity();
    }

    @Override
    public FloatVectorValues getFloatVectorValues(String field) throws IOException {
      return reader.getFloatVectorValues(field);
    }

    @Override
    public ByteVectorValues getByteVectorValues(String field) throws IOException {
      return reader.getByteVectorValues(field);
    }

    @Override
    public void search(String field, float[] target, KnnCollector hits, AcceptDocs accepted)
        throws IOException {
      reader.search(field, target, hits, accepted);
    }

    @Override
    public void search(String field, byte[] target, KnnCollector hits, AcceptDocs accepted)
        throws IOException {
      reader.search(field, target, hits, accepted);
    }

    @Override
    public void finishMerge() throws IOException {
      reader.finishMerge();
    }

    @Override
    public void close() throws IOException {
      reader.close();
    }
  }
}
