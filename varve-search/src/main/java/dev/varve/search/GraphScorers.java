package dev.varve.search;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.codecs.hnsw.DefaultFlatVectorScorer;
import org.apache.lucene.codecs.hnsw.FlatVectorsScorer;
import org.apache.lucene.codecs.lucene104.Lucene104ScalarQuantizedVectorScorer;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.util.IORunnable;
import org.apache.lucene.util.IOUtils;
import org.apache.lucene.util.hnsw.RandomVectorScorerSupplier;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;
import org.apache.lucene.util.quantization.QuantizedByteVectorValues;
import org.jspecify.annotations.Nullable;

/// Provides the scorers with which the graph of one segment is built.
///
/// @threads the flush or the merge; each scorer of a merge may run on another thread
final class GraphScorers extends Lucene104ScalarQuantizedVectorScorer implements Closeable {
  static final FlatVectorsScorer STANDARD = DefaultFlatVectorScorer.INSTANCE;

  private final VectorLayout layout;

  /// Whether all vectors exist before the graph is built, as in a merge.
  private final boolean complete;

  private final List<CodeTable> tables = new ArrayList<>();

  GraphScorers(VectorLayout layout, boolean complete) {
    super(STANDARD);
    this.layout = layout;
    this.complete = complete;
  }

  /// Builds a graph without Lucene.
  Graph buildGraph(KnnVectorValues vectors, IORunnable checkAborted) throws IOException {
    Supplier supplier = new Supplier(vectors);
    supplier.prepare();
    supplier.repeats.readAll();
    return GraphBuilder.build(layout.options, supplier.repeats, supplier::plain, checkAborted);
  }

  @Override
  public RandomVectorScorerSupplier getRandomVectorScorerSupplier(
      VectorSimilarityFunction function, KnnVectorValues vectors) throws IOException {
    return new Supplier(vectors);
  }

  @Override
  public void close() throws IOException {
    IOUtils.close(tables);
    tables.clear();
  }

  private final class Supplier implements RandomVectorScorerSupplier {
    private final KnnVectorValues vectors;
    private final Repeats repeats;
    private boolean prepared;
    private @Nullable Codes codes;

    Supplier(KnnVectorValues vectors) throws IOException {
      this.vectors = vectors;
      repeats = new Repeats(vectors);
    }

    /// Runs when the first scorer is needed, since a small segment gets no graph.
    private void prepare() throws IOException {
      if (vectors.copy() instanceof FloatVectorValues floats) {
        Quantizer quantizer = Quantizer.of(layout.space, floats);
        if (quantizer != null) {
          codes = complete ? table(quantizer, floats) : new Codes.Growing(quantizer, floats);
        }
      }
      prepared = true;
    }

    private @Nullable CodeTable table(Quantizer quantizer, FloatVectorValues floats)
        throws IOException {
      CodeTable table =
          CodeTable.of(quantizer, floats, layout.store, layout.resources, repeats::offer);
      if (table != null) {
        tables.add(table);
      }
      return table;
    }

    @Override
    public UpdateableRandomVectorScorer scorer() throws IOException {
      if (!prepared) {
        prepare();
      }
      return repeats.adjusting(plain());
    }

    private UpdateableRandomVectorScorer plain() throws IOException {
      KnnVectorValues own = vectors.copy();
      if (own instanceof QuantizedByteVectorValues bytes) {
        return new ByteScorer(layout.space, bytes);
      }
      FloatVectorValues floats = (FloatVectorValues) own;
      return codes == null
          ? new SpaceScorer(layout.space, floats)
          : new CodeScorer(layout.space, floats, codes);
    }

    @Override
    public RandomVectorScorerSupplier copy() {
      return this;
    }
  }
}
