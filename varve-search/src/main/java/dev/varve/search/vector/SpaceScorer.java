package dev.varve.search.vector;

import java.io.IOException;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;

/// Computes the true scores by which a graph is built: the negated costs.
final class SpaceScorer extends UpdateableRandomVectorScorer.AbstractUpdateableRandomVectorScorer {
  private final VectorSpace space;
  private final FloatVectorValues vectors;
  private final float[] target;

  /// Creates a scorer whose target is set with [#setScoringOrdinal].
  SpaceScorer(VectorSpace space, FloatVectorValues vectors) {
    super(vectors);
    this.space = space;
    this.vectors = vectors;
    target = new float[space.width()];
  }

  @Override
  public void setScoringOrdinal(int ordinal) throws IOException {
    System.arraycopy(vectors.vectorValue(ordinal), 0, target, 0, target.length);
  }

  @Override
  public float score(int ordinal) throws IOException {
    return -space.cost(target, vectors.vectorValue(ordinal));
  }
}
