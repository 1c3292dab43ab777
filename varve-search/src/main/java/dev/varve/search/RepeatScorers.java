package dev.varve.search;

import java.io.IOException;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.hnsw.RandomVectorScorerSupplier;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;
import org.apache.lucene.util.quantization.QuantizedByteVectorValues;

/// The scores by which a graph is built when vectors repeat.
///
/// With true scores, equal vectors fill the lists of candidates and prune each other's links. Here
/// only the first of them is an ordinary node. The later copies are far from all other vectors and
/// nearest to the copies before and after them, so they form a chain that hangs from the first.
///
/// @threads one at a time, also for its copies
final class RepeatScorers implements RandomVectorScorerSupplier {
  /// Lets a search that has reached a late copy return to the first.
  private static final float PENALTY_PER_COPY = 1e-6f;

  private final RandomVectorScorerSupplier trueScores;
  private final KnnVectorValues vectors;

  /// For each ordinal below `known`, a hash of its vector and the number of earlier copies.
  private long[] fingerprints = {};

  private int[] copies = {};
  private int known;

  /// An open hash table of the latest ordinal of each fingerprint, plus one.
  private int[] latest = {};

  RepeatScorers(RandomVectorScorerSupplier trueScores, KnnVectorValues vectors) throws IOException {
    this.trueScores = trueScores;
    this.vectors = vectors.copy();
  }

  /// While a segment is being written, its vectors arrive one by one.
  private int copies(int ordinal) throws IOException {
    for (; known <= ordinal; known++) {
      if (2 * known >= latest.length) {
        latest = new int[Math.max(64, 2 * latest.length)];
        for (int i = 0; i < known; i++) {
          latest[slot(fingerprints[i])] = i + 1;
        }
      }
      fingerprints = ArrayUtil.grow(fingerprints, known + 1);
      copies = ArrayUtil.grow(copies, known + 1);
      fingerprints[known] = fingerprint(known);
      int slot = slot(fingerprints[known]);
      copies[known] = latest[slot] == 0 ? 0 : copies[latest[slot] - 1] + 1;
      latest[slot] = known + 1;
    }
    return copies[ordinal];
  }

  private int slot(long fingerprint) {
    int slot = Long.hashCode(fingerprint) & (latest.length - 1);
    while (latest[slot] != 0 && fingerprints[latest[slot] - 1] != fingerprint) {
      slot = (slot + 1) & (latest.length - 1);
    }
    return slot;
  }

  private long fingerprint(int ordinal) throws IOException {
    if (!(vectors instanceof QuantizedByteVectorValues quantized)) {
      return VectorSpace.fingerprint(((FloatVectorValues) vectors).vectorValue(ordinal));
    }
    long hash = quantized.getCorrectiveTerms(ordinal).hashCode();
    for (byte element : quantized.vectorValue(ordinal)) {
      hash = VectorSpace.mix(hash, element);
    }
    return hash;
  }

  private float adjust(int a, int b, float score) throws IOException {
    int first = copies(a);
    int second = copies(b);
    if (first + second == 0) {
      return score;
    }
    return fingerprints[a] == fingerprints[b]
        ? Float.MAX_VALUE / (1 + PENALTY_PER_COPY * Math.abs(first - second))
        : -(1 + PENALTY_PER_COPY * (first + second)) / Math.max(score, 1e-35f);
  }

  @Override
  public UpdateableRandomVectorScorer scorer() throws IOException {
    UpdateableRandomVectorScorer scorer = trueScores.scorer();
    return new UpdateableRandomVectorScorer.AbstractUpdateableRandomVectorScorer(vectors) {
      private int target;

      @Override
      public void setScoringOrdinal(int ordinal) throws IOException {
        target = ordinal;
        scorer.setScoringOrdinal(ordinal);
      }

      @Override
      public float score(int ordinal) throws IOException {
        return adjust(target, ordinal, scorer.score(ordinal));
      }

      @Override
      public float bulkScore(int[] ordinals, float[] scores, int count) throws IOException {
        scorer.bulkScore(ordinals, scores, count);
        float best = Float.NEGATIVE_INFINITY;
        for (int i = 0; i < count; i++) {
          scores[i] = adjust(target, ordinals[i], scores[i]);
          best = Math.max(best, scores[i]);
        }
        return best;
      }
    };
  }

  @Override
  public RandomVectorScorerSupplier copy() {
    return this;
  }
}
