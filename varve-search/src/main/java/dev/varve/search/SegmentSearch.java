package dev.varve.search;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.Set;
import org.apache.lucene.codecs.hnsw.HnswGraphProvider;
import org.apache.lucene.codecs.perfield.PerFieldKnnVectorsFormat;
import org.apache.lucene.index.CodecReader;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.search.AcceptDocs;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.TopKnnCollector;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.hnsw.HnswGraph;
import org.apache.lucene.util.hnsw.HnswGraphSearcher;
import org.jspecify.annotations.Nullable;

/// Finds the documents of one segment that are nearest to a target.
record SegmentSearch(VectorSpace space, LeafReader segment, float[] target, int count) {
  /// Keeps the best `count` nodes. The beam counts equal vectors once, so that they cannot end the
  /// search early. Equal scores identify them, except for bit strings, which have few scores.
  private final class Beam extends TopKnnCollector {
    private final TopKnnCollector best =
        new TopKnnCollector(Math.min(count, segment.maxDoc()), Integer.MAX_VALUE);
    private final Set<Long> seen = new HashSet<>();
    private final @Nullable FloatVectorValues bitStrings;

    Beam(int width, @Nullable FloatVectorValues bitStrings) {
      super(Math.min(width, segment.maxDoc()), Integer.MAX_VALUE);
      this.bitStrings = bitStrings;
    }

    @Override
    public boolean collect(int node, float score) {
      best.collect(node, score);
      try {
        return score > minCompetitiveSimilarity()
            && seen.add(
                bitStrings == null
                    ? Float.floatToIntBits(score)
                    : VectorSpace.fingerprint(bitStrings.vectorValue(node)))
            && super.collect(node, score);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /// Follows the graph, and keeps this many different vectors as candidates.
  ScoreDoc[] approximate(int width) throws IOException {
    if (space.isNative()) {
      Beam beam = new Beam(width, null);
      segment.searchNearestVectors(
          Layout.VALUE,
          target,
          beam,
          AcceptDocs.fromLiveDocs(segment.getLiveDocs(), segment.maxDoc()));
      return beam.best.topDocs().scoreDocs;
    }
    var fields = (PerFieldKnnVectorsFormat.FieldsReader) ((CodecReader) segment).getVectorReader();
    HnswGraph graph =
        ((HnswGraphProvider) fields.getFieldReader(Layout.VALUE)).getGraph(Layout.VALUE);
    if (graph.size() <= width) {
      return exact(() -> {});
    }
    FloatVectorValues vectors = segment.getFloatVectorValues(Layout.VALUE);
    Beam beam = new Beam(width, space.metric.isBinary() ? vectors : null);
    HnswGraphSearcher.search(
        new SpaceScorer(space, vectors, target),
        beam,
        graph,
        vectors.getAcceptOrds(segment.getLiveDocs()));
    ScoreDoc[] found = beam.best.topDocs().scoreDocs;
    for (ScoreDoc node : found) {
      node.doc = vectors.ordToDoc(node.doc);
    }
    return found;
  }

  /// Compares every vector.
  ScoreDoc[] exact(Runnable checkCancelled) throws IOException {
    FloatVectorValues vectors = segment.getFloatVectorValues(Layout.VALUE);
    Bits live = segment.getLiveDocs();
    TopKnnCollector best =
        new TopKnnCollector(Math.min(count, segment.maxDoc()), Integer.MAX_VALUE);
    for (int i = 0; i < vectors.size(); i++) {
      checkCancelled.run();
      if (live == null || live.get(vectors.ordToDoc(i))) {
        best.collect(vectors.ordToDoc(i), space.score(target, vectors.vectorValue(i)));
      }
    }
    return best.topDocs().scoreDocs;
  }
}
