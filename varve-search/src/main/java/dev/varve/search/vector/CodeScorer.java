package dev.varve.search.vector;

import java.io.IOException;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;

/// Estimates scores from codes while a graph is built. Vectors that are too near each other for
/// their codes to tell them apart get their true score.
final class CodeScorer extends UpdateableRandomVectorScorer.AbstractUpdateableRandomVectorScorer {
  private static final int EVEN_BYTES = 0x00ff_00ff;

  /// A squared distance is estimated only if it is this many times the squared rounding error.
  private static final double SIGNAL_MIN = 64;

  private final VectorSpace space;
  private final CodeTable codes;
  private final Quantizer quantizer;
  private final SpaceScorer exact;
  private final int words;
  private final int[] scratch;

  /// The target's even and odd bytes, each pair exchanged.
  private final int[] even;

  private final int[] odd;
  private double step;
  private int sum;
  private double squares;
  private double squaredLength;

  /// The target, if it is a vector of the segment that `exact` has not read yet.
  private int unread = -1;

  @SuppressWarnings("unused")
  private int prefetched;

  /// Creates a scorer whose target is set with [#setScoringOrdinal].
  CodeScorer(VectorSpace space, FloatVectorValues vectors, CodeTable codes) {
    super(vectors);
    this.space = space;
    this.codes = codes;
    exact = new SpaceScorer(space, vectors);
    quantizer = codes.quantizer();
    words = quantizer.words;
    scratch = new int[quantizer.codeLength()];
    even = new int[words];
    odd = new int[words];
  }

  @Override
  public void setScoringOrdinal(int ordinal) throws IOException {
    aim(codes.array(ordinal, scratch), codes.offset(ordinal));
    unread = ordinal;
  }

  private void aim(int[] target, int offset) {
    exchange(target, offset, 0, even);
    exchange(target, offset, 8, odd);
    int fields = offset + words;
    step = Float.intBitsToFloat(target[fields + Quantizer.STEP]);
    sum = target[fields + Quantizer.SUM];
    squares = step * step * target[fields + Quantizer.SQUARES];
    squaredLength = Float.intBitsToFloat(target[fields + Quantizer.SQUARED_LENGTH]);
  }

  private static void exchange(int[] target, int offset, int shift, int[] pairs) {
    // A loop that reads one int array at an offset and writes another is not vectorized.
    System.arraycopy(target, offset, pairs, 0, pairs.length);
    for (int i = 0; i < pairs.length; i++) {
      pairs[i] = Integer.rotateLeft((pairs[i] >>> shift) & EVEN_BYTES, 16);
    }
  }

  /// Returns the sum of the products of all bytes. Each multiplication yields two of them, added up
  /// in its upper half. The JIT compiler vectorizes this loop, but not a larger one.
  private static int dot(int[] code, int offset, int[] even, int[] odd) {
    int sum = 0;
    for (int i = 0; i < even.length; i++) {
      int word = code[offset + i];
      sum +=
          (((word & EVEN_BYTES) * even[i]) >>> 16)
              + ((((word >>> 8) & EVEN_BYTES) * odd[i]) >>> 16);
    }
    return sum;
  }

  float trueScore(int ordinal) throws IOException {
    if (unread >= 0) {
      exact.setScoringOrdinal(unread);
      unread = -1;
    }
    return exact.score(ordinal);
  }

  @Override
  public float score(int ordinal) throws IOException {
    int[] code = codes.array(ordinal, scratch);
    int offset = codes.offset(ordinal);
    int fields = offset + words;
    int elements = Integer.BYTES * words;
    int products =
        dot(code, offset, even, odd)
            - Quantizer.ZERO * (sum + code[fields + Quantizer.SUM] + Quantizer.ZERO * elements);
    double otherStep = Float.intBitsToFloat(code[fields + Quantizer.STEP]);
    double distance =
        squares + otherStep * (otherStep * code[fields + Quantizer.SQUARES] - 2 * step * products);
    // Rounding to a step adds a twelfth of its square to the variance of each element.
    double variance = (step * step + otherStep * otherStep) * (1.0 / 12);
    if (distance <= SIGNAL_MIN * elements * variance) {
      return trueScore(ordinal);
    }
    if (space.metric != Metric.DOT) {
      return (float) -distance;
    }
    float other = Float.intBitsToFloat(code[fields + Quantizer.SQUARED_LENGTH]);
    return (float) ((squaredLength + other - distance) / 2);
  }

  @Override
  public float bulkScore(int[] ordinals, float[] scores, int count) throws IOException {
    // These loads do not depend on each other, so their cache misses overlap.
    int loaded = 0;
    for (int i = 0; i < count; i++) {
      loaded += codes.prefetch(ordinals[i]);
    }
    prefetched = loaded;
    float best = Float.NEGATIVE_INFINITY;
    for (int i = 0; i < count; i++) {
      scores[i] = score(ordinals[i]);
      best = Math.max(best, scores[i]);
    }
    return best;
  }
}
