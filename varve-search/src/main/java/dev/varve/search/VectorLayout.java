package dev.varve.search;

import dev.varve.kv.Store;
import dev.varve.sql.storage.DerivedView;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.IndexableField;
import org.jspecify.annotations.Nullable;

/// The form of a vector index in Lucene.
final class VectorLayout implements Layout<float[]> {
  final VectorOptions options;
  final VectorSpace space;
  final Store store;
  final Resources resources;
  final CodeCache codes;

  VectorLayout(VectorOptions options, Store store, Resources resources) {
    this.options = options;
    this.store = store;
    this.resources = resources;
    space = options.space;
    codes = new CodeCache(space, store, resources);
  }

  @Override
  public List<IndexableField> fields(@Nullable Object[] values) {
    float[] vector = document(values);
    return vector == null
        ? List.of()
        : List.of(new KnnFloatVectorField(VALUE, vector, space.declared()));
  }

  @Override
  public float @Nullable [] document(@Nullable Object[] values) {
    return values[0] == null ? null : space.prepare(values[0]);
  }

  @Override
  public long heapBytes(float[] document) {
    return (long) Float.BYTES * document.length;
  }

  /// A merge holds the graph on the heap: per row, twice `m` neighbours with their scores.
  @Override
  public long segmentBytesMax(long heapBytes) {
    return heapBytes
        / (16L * options.links + 180)
        * ((options.quantized ? 5L : 4L) * space.width() + 20);
  }

  @Override
  public IndexWriterConfig config(BooleanSupplier bulk) {
    KnnVectorsFormat format = new GraphFormat(this, bulk);
    return new IndexWriterConfig()
        .setCodec(
            new Lucene104Codec() {
              @Override
              public KnnVectorsFormat getKnnVectorsFormatForField(String field) {
                return format;
              }
            });
  }

  @Override
  public Search<float[]> search(DerivedView view, IndexReader reader, Tail<float[]> tail) {
    return new VectorSearch(this, view, reader, tail);
  }
}
