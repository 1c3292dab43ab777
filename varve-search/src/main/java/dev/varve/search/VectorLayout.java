package dev.varve.search;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.DerivedView;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.codecs.lucene104.Lucene104HnswScalarQuantizedVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsFormat;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.util.quantization.QuantizedByteVectorValues;
import org.jspecify.annotations.Nullable;

/// The options of a vector index, and its form in Lucene.
final class VectorLayout implements Layout<float[]> {
  final int dimensions;
  final Metric metric;
  final boolean quantized;
  final int efSearch;
  private final int links;
  private final int efConstruction;

  VectorLayout(Table table, Index index) {
    SqlType type = table.columns().get(index.columns().getFirst()).type();
    if (index.columns().size() != 1 || type.kind() != SqlType.Kind.VECTOR || type.precision() < 1) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          "a vector index needs one column with a fixed number of dimensions, such as VECTOR(384)");
    }
    IndexOptions options = new IndexOptions(index);
    options.allowOnly("metric", "quantization", "m", "ef_construction", "ef_search");
    dimensions = type.precision();
    metric = Metric.of(index);
    quantized = options.choice("quantization", "none", "int8").equals("int8");
    links = options.number("m", 16, 2, 128);
    efConstruction = options.number("ef_construction", 100, 4, 3200);
    efSearch = options.number("ef_search", 64, 1, 10_000);
  }

  @Override
  public List<IndexableField> fields(@Nullable Object[] values) {
    float[] vector = document(values);
    return vector == null
        ? List.of()
        : List.of(new KnnFloatVectorField(VALUE, vector, metric.similarity()));
  }

  @Override
  public float @Nullable [] document(@Nullable Object[] values) {
    return values[0] instanceof float[] vector ? metric.prepare(vector) : null;
  }

  @Override
  public long heapBytes(float[] document) {
    return (long) Float.BYTES * document.length;
  }

  /// A merge holds the graph on the heap: per row, twice `m` neighbours with their scores.
  @Override
  public long segmentBytesMax(long heapBytes) {
    return heapBytes / (16L * links + 150) * ((quantized ? 5L : 4L) * dimensions + 20);
  }

  @Override
  public IndexWriterConfig config(BooleanSupplier bulk) {
    KnnVectorsFormat format =
        new Format(
            hnsw(Lucene99HnswVectorsFormat.HNSW_GRAPH_THRESHOLD),
            hnsw(Integer.MAX_VALUE / 64),
            bulk);
    return new IndexWriterConfig()
        .setCodec(
            new Lucene104Codec() {
              @Override
              public KnnVectorsFormat getKnnVectorsFormatForField(String field) {
                return format;
              }
            });
  }

  /// Segments that are small in relation to the threshold get no graph.
  private KnnVectorsFormat hnsw(int threshold) {
    return quantized
        ? new Lucene104HnswScalarQuantizedVectorsFormat(
            QuantizedByteVectorValues.ScalarEncoding.UNSIGNED_BYTE,
            links,
            efConstruction,
            1,
            null,
            threshold)
        : new Lucene99HnswVectorsFormat(links, efConstruction, threshold);
  }

  @Override
  public Search<float[]> search(DerivedView view, IndexReader reader, Tail<float[]> tail) {
    return new VectorSearch(this, view, reader, tail);
  }

  /// Lucene's format without its limit of 1,024 dimensions, and without graphs that a merge would
  /// rebuild.
  private static final class Format extends KnnVectorsFormat {
    private final KnnVectorsFormat withGraph;
    private final KnnVectorsFormat withoutGraph;
    private final BooleanSupplier bulk;

    Format(KnnVectorsFormat withGraph, KnnVectorsFormat withoutGraph, BooleanSupplier bulk) {
      super(withGraph.getName());
      this.withGraph = withGraph;
      this.withoutGraph = withoutGraph;
      this.bulk = bulk;
    }

    @Override
    public KnnVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
      return (bulk.getAsBoolean() && state.context.context() != IOContext.Context.MERGE
              ? withoutGraph
              : withGraph)
          .fieldsWriter(state);
    }

    @Override
    public KnnVectorsReader fieldsReader(SegmentReadState state) throws IOException {
      return withGraph.fieldsReader(state);
    }

    @Override
    public int getMaxDimensions(String field) {
      return SqlType.DIMENSIONS_MAX;
    }
  }
}
