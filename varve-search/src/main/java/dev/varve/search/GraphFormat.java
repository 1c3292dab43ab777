package dev.varve.search;

import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.hnsw.FlatVectorsFormat;
import org.apache.lucene.codecs.hnsw.FlatVectorsReader;
import org.apache.lucene.codecs.hnsw.FlatVectorsWriter;
import org.apache.lucene.codecs.lucene104.Lucene104HnswScalarQuantizedVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104ScalarQuantizedVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104ScalarQuantizedVectorsReader;
import org.apache.lucene.codecs.lucene104.Lucene104ScalarQuantizedVectorsWriter;
import org.apache.lucene.codecs.lucene99.Lucene99FlatVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsWriter;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.util.quantization.QuantizedByteVectorValues.ScalarEncoding;

/// Writes the files of Lucene's HNSW formats, but with Varve's scores, without the limit of 1,024
/// dimensions, and without graphs that a merge would rebuild.
final class GraphFormat extends KnnVectorsFormat {
  /// Segments that are small in relation to the threshold get no graph.
  private static final int NO_GRAPH = Integer.MAX_VALUE / 64;

  private final VectorLayout layout;
  private final BooleanSupplier bulk;

  GraphFormat(VectorLayout layout, BooleanSupplier bulk) {
    super(standard(layout).getName());
    this.layout = layout;
    this.bulk = bulk;
  }

  private static KnnVectorsFormat standard(VectorLayout layout) {
    return layout.options.quantized
        ? new Lucene104HnswScalarQuantizedVectorsFormat()
        : new Lucene99HnswVectorsFormat();
  }

  @Override
  public KnnVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
    boolean merge = state.context.context() == IOContext.Context.MERGE;
    boolean building = bulk.getAsBoolean();
    GraphScorers scorers = new GraphScorers(layout, merge);
    FlatVectorsFormat flat =
        layout.options.quantized ? new Quantized(scorers) : new Lucene99FlatVectorsFormat(scorers);
    if (building && merge) {
      return new BulkGraphWriter(state, flat, scorers);
    }
    return new RebuildingWriter(
        new Lucene99HnswVectorsWriter(
            state,
            layout.options.links,
            layout.options.efConstruction,
            flat,
            flat.fieldsWriter(state),
            1,
            null,
            building ? NO_GRAPH : Lucene99HnswVectorsFormat.HNSW_GRAPH_THRESHOLD),
        scorers);
  }

  @Override
  public KnnVectorsReader fieldsReader(SegmentReadState state) throws IOException {
    return standard(layout).fieldsReader(state);
  }

  @Override
  public int getMaxDimensions(String field) {
    return SqlType.DIMENSIONS_MAX;
  }

  private static final class Quantized extends Lucene104ScalarQuantizedVectorsFormat {
    private final FlatVectorsFormat raw = new Lucene99FlatVectorsFormat(GraphScorers.STANDARD);
    private final GraphScorers scorer;

    Quantized(GraphScorers scorer) {
      this.scorer = scorer;
    }

    @Override
    public FlatVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
      return new Lucene104ScalarQuantizedVectorsWriter(
          state, ScalarEncoding.UNSIGNED_BYTE, raw.fieldsWriter(state), scorer);
    }

    @Override
    public FlatVectorsReader fieldsReader(SegmentReadState state) throws IOException {
      return new Lucene104ScalarQuantizedVectorsReader(state, raw.fieldsReader(state), scorer);
    }
  }
}
