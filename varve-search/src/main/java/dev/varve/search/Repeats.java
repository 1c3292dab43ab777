package dev.varve.search;

import java.io.IOException;
import java.util.BitSet;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;
import org.apache.lucene.util.quantization.QuantizedByteVectorValues;

/// The repeated vectors of a segment, and the scores by which its graph is built.
///
/// With true scores, equal vectors fill the lists of candidates and prune each other's links. Here
/// only the first of them is an ordinary node. The later copies are far from all other vectors and
/// nearest to the copies before and after them, so they form a chain that hangs from the first.
///
/// @threads one at a time; any after [#readAll]
final class Repeats {
  /// Lets a search that has reached a late copy return to the first.
  private static final float PENALTY_PER_COPY = 1e-6f;

  private final KnnVectorValues vectors;

  /// For each ordinal below `known`, a hash of its vector and the number of earlier copies.
  private long[] fingerprints = {};

  private int[] copies = {};
  private int known;

  /// For each ordinal, that of the copy before it, or -1; and whether a copy follows.
  private int[] previous = {};

  private final BitSet copied = new BitSet();

  /// An open hash table of the latest ordinal of each fingerprint, plus one.
  private int[] latest = {};

  Repeats(KnnVectorValues vectors) throws IOException {
    this.vectors = vectors.copy();
  }

  /// Notes a vector that the caller has read anyway, if it is the next one.
  void offer(int ordinal, float[] vector) {
    if (ordinal == known) {
      add(VectorSpace.fingerprint(vector));
    }
  }

  void readAll() throws IOException {
    readThrough(vectors.size() - 1);
  }

  int size() {
    return vectors.size();
  }

  boolean isCopy(int ordinal) {
    return copies[ordinal] > 0;
  }

  boolean hasCopy(int ordinal) {
    return copied.get(ordinal);
  }

  int previousCopy(int ordinal) {
    return previous[ordinal];
  }

  /// While a segment is being written, its vectors arrive one by one.
  private void readThrough(int ordinal) throws IOException {
    while (known <= ordinal) {
      add(fingerprint(known));
    }
  }

  private void add(long fingerprint) {
    if (2 * known >= latest.length) {
      latest = new int[Math.max(64, 2 * latest.length)];
      for (int i = 0; i < known; i++) {
        latest[slot(fingerprints[i])] = i + 1;
      }
    }
    fingerprints = ArrayUtil.grow(fingerprints, known + 1);
    copies = ArrayUtil.grow(copies, known + 1);
    fingerprints[known] = fingerprint;
    int slot = slot(fingerprint);
    copies[known] = latest[slot] == 0 ? 0 : copies[latest[slot] - 1] + 1;
    previous = ArrayUtil.grow(previous, known + 1);
    previous[known] = latest[slot] - 1;
    if (previous[known] >= 0) {
      copied.set(previous[known]);
    }
    latest[slot] = ++known;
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
    readThrough(Math.max(a, b));
    if (copied.isEmpty() || copies[a] + copies[b] == 0) {
      return score;
    }
    return fingerprints[a] == fingerprints[b]
        ? Float.MAX_VALUE / (1 + PENALTY_PER_COPY * Math.abs(copies[a] - copies[b]))
        : -(1 + PENALTY_PER_COPY * (copies[a] + copies[b])) / Math.max(score, 1e-35f);
  }

  /// Returns a scorer that changes the scores of copies.
  UpdateableRandomVectorScorer adjusting(UpdateableRandomVectorScorer scorer) {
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
}
