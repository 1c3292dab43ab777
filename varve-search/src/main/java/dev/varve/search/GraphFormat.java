package dev.varve.search;

import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.hnsw.FlatVectorScorerUtil;
import org.apache.lucene.codecs.hnsw.FlatVectorsFormat;
import org.apache.lucene.codecs.hnsw.FlatVectorsReader;
import org.apache.lucene.codecs.hnsw.FlatVectorsScorer;
import org.apache.lucene.codecs.hnsw.FlatVectorsWriter;
import org.apache.lucene.codecs.lucene104.Lucene104HnswScalarQuantizedVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104ScalarQuantizedVectorScorer;
import org.apache.lucene.codecs.lucene104.Lucene104ScalarQuantizedVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104ScalarQuantizedVectorsReader;
import org.apache.lucene.codecs.lucene104.Lucene104ScalarQuantizedVectorsWriter;
import org.apache.lucene.codecs.lucene99.Lucene99FlatVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsWriter;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.util.hnsw.RandomVectorScorerSupplier;
import org.apache.lucene.util.quantization.QuantizedByteVectorValues.ScalarEncoding;

/// Writes the files of Lucene's HNSW formats, but with Varve's scores, without the limit of 1,024
/// dimensions, and without graphs that a merge would rebuild.
final class GraphFormat extends KnnVectorsFormat {
  /// Segments that are small in relation to the threshold get no graph.
  private static final int NO_GRAPH = Integer.MAX_VALUE / 64;

  private static final FlatVectorsScorer STANDARD =
      FlatVectorScorerUtil.getLucene99FlatVectorsScorer();

  private final VectorLayout layout;
  private final BooleanSupplier bulk;

  GraphFormat(VectorLayout layout, BooleanSupplier bulk) {
    super(standard(layout).getName());
    this.layout = layout;
    this.bulk = bulk;
  }

  private static KnnVectorsFormat standard(VectorLayout layout) {
    return layout.quantized
        ? new Lucene104HnswScalarQuantizedVectorsFormat()
        : new Lucene99HnswVectorsFormat();
  }

  @Override
  public KnnVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
    Scorer scorer = new Scorer(layout.space);
    FlatVectorsFormat flat =
        layout.quantized ? new Quantized(scorer) : new Lucene99FlatVectorsFormat(scorer);
    boolean rebuilt = bulk.getAsBoolean() && state.context.context() != IOContext.Context.MERGE;
    return new RebuildingWriter(
        new Lucene99HnswVectorsWriter(
            state,
            layout.links,
            layout.efConstruction,
            flat,
            flat.fieldsWriter(state),
            1,
            null,
            rebuilt ? NO_GRAPH : Lucene99HnswVectorsFormat.HNSW_GRAPH_THRESHOLD));
  }

  @Override
  public KnnVectorsReader fieldsReader(SegmentReadState state) throws IOException {
    return standard(layout).fieldsReader(state);
  }

  @Override
  public int getMaxDimensions(String field) {
    return SqlType.DIMENSIONS_MAX;
  }

  /// The superclass passes vectors that are not quantized to the standard scorer.
  private static final class Scorer extends Lucene104ScalarQuantizedVectorScorer {
    private final VectorSpace space;

    Scorer(VectorSpace space) {
      super(STANDARD);
      this.space = space;
    }

    @Override
    public RandomVectorScorerSupplier getRandomVectorScorerSupplier(
        VectorSimilarityFunction function, KnnVectorValues vectors) throws IOException {
      return new RepeatScorers(
          space.isNative()
              ? super.getRandomVectorScorerSupplier(function, vectors)
              : new SpaceScorer.Pairs(space, (FloatVectorValues) vectors),
          vectors);
    }
  }

  private static final class Quantized extends Lucene104ScalarQuantizedVectorsFormat {
    private final FlatVectorsFormat raw = new Lucene99FlatVectorsFormat(STANDARD);
    private final Scorer scorer;

    Quantized(Scorer scorer) {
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
