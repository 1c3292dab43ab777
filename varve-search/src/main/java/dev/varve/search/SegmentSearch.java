package dev.varve.search;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.Set;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsReader;
import org.apache.lucene.codecs.perfield.PerFieldKnnVectorsFormat;
import org.apache.lucene.index.CodecReader;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.TopKnnCollector;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.hnsw.HnswGraph;
import org.apache.lucene.util.hnsw.HnswGraphSearcher;
import org.apache.lucene.util.hnsw.RandomVectorScorer;
import org.apache.lucene.util.quantization.QuantizedByteVectorValues;
import org.jspecify.annotations.Nullable;

/// Finds the documents of one segment that are nearest to a target.
final class SegmentSearch {
  /// A search with codes keeps twice the wanted nodes for re-ranking, and this many more.
  private static final int SPARE_NODES = 8;

  private final VectorSpace space;
  private final LeafReader segment;
  private final float[] target;
  private final int count;
  private final Runnable checkCancelled;
  private final FloatVectorValues vectors;
  private final @Nullable Bits live;

  SegmentSearch(
      VectorSpace space, LeafReader segment, float[] target, int count, Runnable checkCancelled)
      throws IOException {
    this.space = space;
    this.segment = segment;
    this.target = target;
    this.count = Math.min(count, segment.maxDoc());
    this.checkCancelled = checkCancelled;
    vectors = segment.getFloatVectorValues(Layout.VALUE);
    live = vectors.getAcceptOrds(segment.getLiveDocs());
  }

  /// Keeps the best nodes. The beam counts equal vectors once, so that they cannot end the search
  /// early. Equal scores identify them, except for bit strings, which have few scores.
  private final class Beam extends TopKnnCollector {
    private final TopKnnCollector best;
    private final Set<Long> seen;

    Beam(int width, int kept) {
      super(width, Integer.MAX_VALUE);
      best = new TopKnnCollector(kept, Integer.MAX_VALUE);
      seen = HashSet.newHashSet(3 * width);
    }

    @Override
    public boolean collect(int node, float score) {
      best.collect(node, score);
      try {
        return score > minCompetitiveSimilarity()
            && seen.add(
                space.metric.isBinary()
                    ? VectorSpace.fingerprint(vectors.vectorValue(node))
                    : Float.floatToIntBits(score))
            && super.collect(node, score);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /// Returns the best nodes of a graph, in order.
    ScoreDoc[] search(HnswGraph graph, RandomVectorScorer scorer) throws IOException {
      HnswGraphSearcher.search(scorer, this, graph, live);
      return best.topDocs().scoreDocs;
    }
  }

  /// Follows the graph, and keeps this many different vectors as candidates.
  ScoreDoc[] approximate(int width, CodeCache cache) throws IOException {
    var fields = (PerFieldKnnVectorsFormat.FieldsReader) ((CodecReader) segment).getVectorReader();
    var files = (Lucene99HnswVectorsReader) fields.getFieldReader(Layout.VALUE);
    HnswGraph graph = files.getGraph(Layout.VALUE);
    boolean small =
        graph.size() <= width
            || graph.size() <= HnswGraphSearcher.expectedVisitedNodes(width, graph.size());
    if (files.getQuantizedVectorValues(Layout.VALUE) instanceof QuantizedByteVectorValues bytes) {
      ByteScorer scorer = new ByteScorer(space, bytes, target);
      return documents(small ? scan(scorer) : new Beam(width, count).search(graph, scorer));
    }
    if (small) {
      return exact();
    }
    CodeCache.Entry entry = cache.of(segment);
    Codes codes = entry.codes(vectors, checkCancelled);
    ScoreDoc[] found = codes == null ? null : withCodes(graph, codes, width);
    if (found == null) {
      Beam beam = new Beam(width, count);
      found = beam.search(graph, new SpaceScorer(space, vectors, target));
      entry.compared(beam.visitedCount());
    }
    return documents(found);
  }

  /// Searches by estimates, and gives true scores to the nodes that may be among the best. Returns
  /// null if the estimates are too close to each other to rule out the nodes that were not kept.
  private ScoreDoc @Nullable [] withCodes(HnswGraph graph, Codes codes, int width)
      throws IOException {
    CodeScorer scorer = new CodeScorer(space, vectors, codes, target);
    int kept = 2 * count + SPARE_NODES;
    ScoreDoc[] candidates = new Beam(width, kept).search(graph, scorer);
    TopKnnCollector best = new TopKnnCollector(count, Integer.MAX_VALUE);
    boolean ruledOut = false;
    for (int i = 0; i < candidates.length; i++) {
      int node = candidates[i].doc;
      ruledOut = i >= count && scorer.ceiling(node) < best.minCompetitiveSimilarity();
      if (!ruledOut) {
        best.collect(node, scorer.trueScore(node));
      }
    }
    return ruledOut || candidates.length < Math.min(kept, width) ? best.topDocs().scoreDocs : null;
  }

  /// Compares every vector.
  ScoreDoc[] exact() throws IOException {
    return documents(scan(new SpaceScorer(space, vectors, target)));
  }

  private ScoreDoc[] scan(RandomVectorScorer scorer) throws IOException {
    TopKnnCollector best = new TopKnnCollector(count, Integer.MAX_VALUE);
    for (int node = 0; node < vectors.size(); node++) {
      checkCancelled.run();
      if (live == null || live.get(node)) {
        best.collect(node, scorer.score(node));
      }
    }
    return best.topDocs().scoreDocs;
  }

  private ScoreDoc[] documents(ScoreDoc[] nodes) {
    for (ScoreDoc node : nodes) {
      node.doc = vectors.ordToDoc(node.doc);
    }
    return nodes;
  }
}
