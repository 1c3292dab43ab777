package dev.varve.search.vector;

import dev.varve.sql.function.vector.Distances;
import dev.varve.sql.type.BitType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.vector.HalfVectorType;
import dev.varve.sql.type.vector.SparseVector;
import dev.varve.sql.type.vector.SparseVectorType;
import org.jspecify.annotations.Nullable;

/// The values of a vector index as it compares them. Every type becomes an array of floats, in
/// which bit strings and the indexes of long sparse vectors are kept as raw bits.
public final class VectorSpace {
  /// The relative error that a sum in single precision may have.
  static final double ROUNDING = 4e-6;

  /// Larger elements could overflow single-precision sums.
  private static final float ELEMENT_MAX = 1e15f;

  /// With the two highest bits clear, any pattern is a finite float.
  private static final int BITS_PER_FLOAT = 30;

  private static final int BITS_MAX = 64_000;

  /// The most elements of a sparse vector that is stored as pairs of index and value.
  private static final int PAIRS_MAX = 1000;

  final Metric metric;
  private final int dimensions;
  private final boolean pairs;

  VectorSpace(SqlType type, Metric metric) {
    boolean sparse = type.isSame(SparseVectorType.SPARSEVEC);
    boolean numeric = sparse || type.isSame(SqlType.VECTOR) || type.isSame(HalfVectorType.HALFVEC);
    if (type.precision() < 1 || !(metric.isBinary() ? type.isSame(BitType.BIT) : numeric)) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          "a vector index needs one column with a fixed number of dimensions, such as "
              + (metric.isBinary() ? "BIT(384)" : "VECTOR(384)"));
    }
    if (metric.isBinary() && type.precision() > BITS_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED, "a vector index accepts at most " + BITS_MAX + " bits");
    }
    this.metric = metric;
    dimensions = type.precision();
    pairs = sparse && dimensions > 2 * PAIRS_MAX;
  }

  /// Returns the length of a stored vector.
  int width() {
    return metric.isBinary()
        ? Math.ceilDiv(dimensions, BITS_PER_FLOAT)
        : pairs ? 2 * PAIRS_MAX : dimensions;
  }

  /// Returns whether distances follow from inner products, so that the vectors can be quantized.
  boolean isNative() {
    return !pairs && !metric.isBinary() && metric != Metric.L1;
  }

  private static float[] elements(Object value) {
    return switch (value) {
      case HalfVectorType.Halves halves -> halves.elements();
      case SparseVector sparse -> sparse.values();
      case float[] vector -> vector;
      default -> new float[0];
    };
  }

  /// Throws unless a value can be indexed.
  static void check(Object value) {
    for (float element : elements(value)) {
      if (!(Math.abs(element) <= ELEMENT_MAX)) {
        throw new SqlException(
            SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
            "a vector index accepts elements from -1e15 to 1e15, not " + element);
      }
    }
    if (value instanceof SparseVector sparse && sparse.values().length > PAIRS_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a vector index accepts a sparsevec with at most " + PAIRS_MAX + " non-zero elements");
    }
  }

  /// Returns a value as the index stores it, or null for a zero vector, which has no cosine.
  float @Nullable [] prepare(Object value) {
    if (value instanceof BitType.Bits bits) {
      return pack(bits.digits());
    }
    check(value);
    float[] elements = elements(value);
    requireDimensions(value instanceof SparseVector sparse ? sparse.dimensions() : elements.length);
    float[] scaled = metric == Metric.COSINE ? unit(elements) : elements;
    return scaled != null && value instanceof SparseVector sparse
        ? spread(sparse.indexes(), scaled)
        : scaled;
  }

  private void requireDimensions(int given) {
    if (given != dimensions) {
      throw new SqlException(
          SqlState.DATA_EXCEPTION, "expected " + dimensions + " dimensions, not " + given);
    }
  }

  private static float @Nullable [] unit(float[] vector) {
    double squares = 0;
    for (float element : vector) {
      squares += (double) element * element;
    }
    if (squares == 0) {
      return null;
    }
    double scale = 1 / Math.sqrt(squares);
    float[] unit = new float[vector.length];
    for (int i = 0; i < unit.length; i++) {
      unit[i] = (float) (vector[i] * scale);
    }
    return unit;
  }

  private float[] pack(String digits) {
    requireDimensions(digits.length());
    float[] packed = new float[width()];
    for (int i = 0; i < packed.length; i++) {
      int from = i * BITS_PER_FLOAT;
      packed[i] =
          Float.intBitsToFloat(
              Integer.parseInt(digits, from, Math.min(dimensions, from + BITS_PER_FLOAT), 2));
    }
    return packed;
  }

  /// A pair's index counts from 1, so that zeros end the list.
  private float[] spread(int[] indexes, float[] values) {
    float[] stored = new float[width()];
    for (int i = 0; i < indexes.length; i++) {
      if (pairs) {
        stored[2 * i] = Float.intBitsToFloat(indexes[i] + 1);
      }
      stored[pairs ? 2 * i + 1 : indexes[i]] = values[i];
    }
    return stored;
  }

  /// Returns a number that rises with the distance: its square for L2, twice the distance for the
  /// cosine, and otherwise the distance itself.
  float cost(float[] a, float[] b) {
    if (metric.isBinary()) {
      return bitDistance(a, b);
    }
    if (pairs) {
      return sumOfPairs(a, b);
    }
    return (float)
        switch (metric) {
          case L1 -> Distances.taxicab(a, b);
          case DOT -> -Distances.dot(a, b);
          default -> Distances.squaredEuclidean(a, b);
        };
  }

  /// Returns the least distance that SQL may compute for a cost.
  ///
  /// @param scale for the inner product, at least the product of the two lengths
  float floor(double cost, double scale) {
    return Math.nextDown(
        (float)
            switch (metric) {
              case L2 -> Math.sqrt(Math.max(0, cost)) * (1 - ROUNDING);
              case COSINE -> cost / 2 - ROUNDING;
              case DOT -> cost - ROUNDING * scale;
              default -> cost * (1 - ROUNDING);
            });
  }

  /// Returns a vector's length, if the metric is not that of bit strings. The raw bits of indexes
  /// are too small to count.
  double length(float[] vector) {
    return Math.sqrt(Distances.dot(vector, vector));
  }

  private float bitDistance(float[] a, float[] b) {
    int different = 0;
    int either = 0;
    for (int i = 0; i < a.length; i++) {
      int x = Float.floatToRawIntBits(a[i]);
      int y = Float.floatToRawIntBits(b[i]);
      different += Integer.bitCount(x ^ y);
      either += Integer.bitCount(x | y);
    }
    return metric == Metric.HAMMING ? different : either == 0 ? 1 : (float) different / either;
  }

  private float sumOfPairs(float[] a, float[] b) {
    float sum = 0;
    for (int i = 0, j = 0; ; ) {
      int left = index(a, i);
      int right = index(b, j);
      if (Math.min(left, right) == Integer.MAX_VALUE) {
        return sum;
      }
      float x = left <= right ? a[2 * i++ + 1] : 0;
      float y = right <= left ? b[2 * j++ + 1] : 0;
      sum +=
          metric == Metric.DOT ? -x * y : metric == Metric.L1 ? Math.abs(x - y) : (x - y) * (x - y);
    }
  }

  private static int index(float[] stored, int pair) {
    int index = pair < PAIRS_MAX ? Float.floatToRawIntBits(stored[2 * pair]) : 0;
    return index == 0 ? Integer.MAX_VALUE : index;
  }

  /// Returns a hash by which equal stored vectors are recognized.
  static long fingerprint(float[] vector) {
    // Two hashes let the processor overlap the multiplications.
    long even = vector.length % 2 == 0 ? 0 : mix(0, Float.floatToRawIntBits(vector[0]));
    long odd = 0;
    for (int i = vector.length % 2; i < vector.length - 1; i += 2) {
      even = mix(even, Float.floatToRawIntBits(vector[i]));
      odd = mix(odd, Float.floatToRawIntBits(vector[i + 1]));
    }
    return mix(even, 0) + odd;
  }

  static long mix(long hash, int next) {
    long mixed = (hash + next + 1) * 0x9e37_79b9_7f4a_7c15L;
    return mixed ^ mixed >>> 29;
  }
}
