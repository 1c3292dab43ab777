package dev.varve.search;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;
import org.apache.lucene.util.quantization.OptimizedScalarQuantizer.QuantizationResult;
import org.apache.lucene.util.quantization.QuantizedByteVectorValues;

/// Estimates scores from the bytes that an `int8` index stores. Lucene's own scorer uses SIMD only
/// with an incubator module.
final class ByteScorer extends UpdateableRandomVectorScorer.AbstractUpdateableRandomVectorScorer {
  private static final double STEPS = 255;

  private final VectorSpace space;
  private final QuantizedByteVectorValues vectors;

  /// Four bytes in each int.
  private final int[] target;

  private final int[] other;
  private QuantizationResult targetTerms = new QuantizationResult(0, 0, 0, 0);

  /// Creates a scorer whose target is set with [#setScoringOrdinal].
  ByteScorer(VectorSpace space, QuantizedByteVectorValues vectors) {
    super(vectors);
    this.space = space;
    this.vectors = vectors;
    target = new int[Math.ceilDiv(space.width(), Integer.BYTES)];
    other = new int[target.length];
  }

  /// Creates a scorer for a query.
  ByteScorer(VectorSpace space, QuantizedByteVectorValues vectors, float[] query)
      throws IOException {
    this(space, vectors);
    byte[] bytes = new byte[query.length];
    targetTerms =
        vectors
            .getQuantizer()
            .scalarQuantize(query.clone(), bytes, (byte) Byte.SIZE, vectors.getCentroid());
    pack(bytes, target);
  }

  private static void pack(byte[] bytes, int[] into) {
    MemorySegment.copy(
        MemorySegment.ofArray(bytes), 0, MemorySegment.ofArray(into), 0, bytes.length);
  }

  @Override
  public void setScoringOrdinal(int ordinal) throws IOException {
    pack(vectors.vectorValue(ordinal), target);
    targetTerms = vectors.getCorrectiveTerms(ordinal);
  }

  /// Multiplies two bytes of each int. The JIT compiler would not vectorize a loop over all four.
  private static int dot(int[] a, int[] b, int shift) {
    int sum = 0;
    for (int i = 0; i < a.length; i++) {
      int x = a[i] >>> shift;
      int y = b[i] >>> shift;
      sum += (x & 0xff) * (y & 0xff) + ((x >>> 8) & 0xff) * ((y >>> 8) & 0xff);
    }
    return sum;
  }

  /// An element's difference from the centroid is its vector's lower bound plus its byte's steps.
  /// The additional correction is the squared length of that difference for L2, and otherwise the
  /// inner product with the centroid.
  @Override
  public float score(int ordinal) throws IOException {
    pack(vectors.vectorValue(ordinal), other);
    QuantizationResult a = targetTerms;
    QuantizationResult b = vectors.getCorrectiveTerms(ordinal);
    double lowA = a.lowerInterval();
    double lowB = b.lowerInterval();
    double stepA = (a.upperInterval() - lowA) / STEPS;
    double stepB = (b.upperInterval() - lowB) / STEPS;
    double product =
        lowA * (lowB * space.width() + stepB * b.quantizedComponentSum())
            + stepA * lowB * a.quantizedComponentSum()
            + stepA * stepB * (dot(target, other, 0) + dot(target, other, 16));
    double corrections = (double) a.additionalCorrection() + b.additionalCorrection();
    return space.scoreOf(
        space.metric == Metric.L2
            ? Math.max(0, corrections - 2 * product)
            : product + corrections - vectors.getCentroidDP());
  }
}
