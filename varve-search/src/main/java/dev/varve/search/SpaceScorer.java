package dev.varve.search;

import java.io.IOException;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.hnsw.RandomVectorScorerSupplier;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;

/// Scores a segment's vectors by a metric that Lucene does not have.
final class SpaceScorer extends UpdateableRandomVectorScorer.AbstractUpdateableRandomVectorScorer {
  private final VectorSpace space;
  private final FloatVectorValues vectors;
  private float[] target;

  SpaceScorer(VectorSpace space, FloatVectorValues vectors, float[] target) {
    super(vectors);
    this.space = space;
    this.vectors = vectors;
    this.target = target;
  }

  /// Compares a segment's vectors with each other.
  record Pairs(VectorSpace space, FloatVectorValues vectors) implements RandomVectorScorerSupplier {
    @Override
    public UpdateableRandomVectorScorer scorer() throws IOException {
      return new SpaceScorer(space, vectors.copy(), new float[0]);
    }

    @Override
    public RandomVectorScorerSupplier copy() {
      return this;
    }
  }

  @Override
  public void setScoringOrdinal(int ordinal) throws IOException {
    target = vectors.vectorValue(ordinal).clone();
  }

  @Override
  public float score(int ordinal) throws IOException {
    return space.score(target, vectors.vectorValue(ordinal));
  }
}
