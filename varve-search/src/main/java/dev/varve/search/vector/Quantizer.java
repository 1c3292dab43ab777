package dev.varve.search.vector;

import dev.varve.sql.function.vector.Distances;
import java.io.IOException;
import java.util.Arrays;
import org.apache.lucene.index.FloatVectorValues;
import org.jspecify.annotations.Nullable;

/// Turns vectors into the codes with which their graph is built, of one byte for each dimension.
///
/// A code is an array of ints. It holds a vector's difference from the segment's centre, in steps
/// that suit that vector, followed by the fields that the constants here locate. The index stores
/// the shorter codes of a [Codebook] instead, so this layout can change freely.
public final class Quantizer {
  /// The byte that stands for no difference. The sum of two products of bytes up to twice this
  /// value fits in 16 bits, which [CodeScorer] relies on.
  static final int ZERO = 90;

  /// The size of one step, as a float.
  static final int STEP = 0;

  /// The sum of the steps taken in all dimensions, and the sum of their squares.
  static final int SUM = 1;

  static final int SQUARES = 2;

  /// The squared length of the original vector, as a float; only for the inner product.
  static final int SQUARED_LENGTH = 3;

  private static final int FIELDS = 4;

  /// Shorter vectors and smaller segments are scored as quickly without codes.
  private static final int DIMENSIONS_MIN = 48;

  private static final int VECTORS_MIN = 256;
  private static final int SAMPLES = 31;

  /// Inner products follow from distances, which loses precision if lengths differ by more.
  private static final double LENGTH_RATIO_MAX = 4;

  /// The ints of a code that hold its bytes.
  final int words;

  private final Metric metric;
  private final float[] centre;

  private Quantizer(Metric metric, float[] centre) {
    this.metric = metric;
    this.centre = centre;

    words = Math.ceilDiv(centre.length, Integer.BYTES);
  }

  /// Returns a quantizer for these vectors, or null if codes do not suit them.
  static @Nullable Quantizer of(VectorSpace space, FloatVectorValues vectors) throws IOException {
    if (!space.isNative() || space.width() < DIMENSIONS_MIN || vectors.size() < VECTORS_MIN) {
      return null;
    }
    double[] lengths =
        Arrays.stream(samples(vectors)).mapToDouble(space::length).sorted().toArray();
    return space.metric == Metric.DOT && lengths[SAMPLES - 2] >= LENGTH_RATIO_MAX * lengths[1]
        ? null
        : new Quantizer(space.metric, centre(vectors));
  }

  private static float[][] samples(FloatVectorValues vectors) throws IOException {
    float[][] samples = new float[SAMPLES][];
    for (int i = 0; i < SAMPLES; i++) {
      samples[i] = vectors.vectorValue((int) ((long) i * vectors.size() / SAMPLES)).clone();
    }
    return samples;
  }

  /// Returns the median of a sample, which outliers do not move.
  static float[] centre(FloatVectorValues vectors) throws IOException {
    float[][] samples = samples(vectors);
    float[] centre = new float[vectors.dimension()];
    float[] column = new float[SAMPLES];
    for (int dimension = 0; dimension < centre.length; dimension++) {
      for (int i = 0; i < SAMPLES; i++) {
        column[i] = samples[i][dimension];
      }
      Arrays.sort(column);
      centre[dimension] = column[SAMPLES / 2];
    }
    return centre;
  }

  /// Returns the ints in a code.
  int codeLength() {
    return words + FIELDS;
  }

  int[] encode(float[] vector) {
    int[] steps = new int[Integer.BYTES * words];
    float step = Math.max(largestDifference(vector) / ZERO, Float.MIN_NORMAL);
    round(vector, 1 / step, steps);
    int[] code = new int[codeLength()];
    for (int i = 0; i < words; i++) {
      int at = Integer.BYTES * i;
      code[i] =
          steps[at]
              + (steps[at + 1] << 8)
              + (steps[at + 2] << 16)
              + (steps[at + 3] << 24)
              + ZERO * 0x0101_0101;
    }
    int sum = 0;
    int squares = 0;
    for (int taken : steps) {
      sum += taken;
      squares += taken * taken;
    }
    code[words + STEP] = Float.floatToRawIntBits(step);
    code[words + SUM] = sum;
    code[words + SQUARES] = squares;
    if (metric == Metric.DOT) {
      code[words + SQUARED_LENGTH] = Float.floatToRawIntBits((float) Distances.dot(vector, vector));
    }
    return code;
  }

  private float largestDifference(float[] vector) {
    float largest = 0;
    for (int i = 0; i < centre.length; i++) {
      largest = Math.max(largest, Math.abs(vector[i] - centre[i]));
    }
    return largest;
  }

  private void round(float[] vector, float stepsPerUnit, int[] steps) {
    for (int i = 0; i < centre.length; i++) {
      steps[i] = (int) ((vector[i] - centre[i]) * stepsPerUnit + (ZERO + 0.5f)) - ZERO;
    }
  }
}
