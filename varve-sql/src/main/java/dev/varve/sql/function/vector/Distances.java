package dev.varve.sql.function.vector;

import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;

/// Exact distances between vectors, in double precision.
///
/// The JIT compiler may not reorder floating-point additions, so it cannot use SIMD instructions
/// for a loop with one sum. The loops for long vectors instead add each term to the running sum
/// that lies `LANES` places earlier in an array, which it does vectorize. They need no JVM option,
/// and give the same result on every processor. The compiler vectorizes only very small loop
/// bodies, so measure any change to them.
public final class Distances {
  private static final int LANES = 32;
  private static final int CHUNK = 1024;

  /// A shorter vector is quicker with two plain sums, whose additions overlap.
  private static final int LONG = 2 * LANES;

  /// The first [#LANES] elements stay zero.
  private static final ThreadLocal<double[]> SUMS =
      ThreadLocal.withInitial(() -> new double[LANES + CHUNK]);

  private Distances() {}

  /// Returns the inner product.
  public static double dot(float[] a, float[] b) {
    Arithmetic.requireSameDimensions(a, b);
    if (a.length < LONG) {
      return shortDot(a, b);
    }
    double[] sums = SUMS.get();
    double total = 0;
    for (int from = 0; from < a.length; from += CHUNK) {
      total += dot(a, b, from, Math.min(CHUNK, a.length - from), sums);
    }
    return total;
  }

  private static double dot(float[] a, float[] b, int from, int count, double[] sums) {
    for (int i = 0; i < count; i++) {
      sums[i + LANES] = sums[i] + (double) a[from + i] * b[from + i];
    }
    return total(sums, count);
  }

  private static double shortDot(float[] a, float[] b) {
    int first = a.length % 2;
    double even = first == 0 ? 0 : (double) a[0] * b[0];
    double odd = 0;
    for (int i = first; i < a.length - 1; i += 2) {
      odd += (double) a[i] * b[i];
      even += (double) a[i + 1] * b[i + 1];
    }
    return even + odd;
  }

  /// Returns the square of the L2 distance.
  public static double squaredEuclidean(float[] a, float[] b) {
    Arithmetic.requireSameDimensions(a, b);
    if (a.length < LONG) {
      return shortSquares(a, b);
    }
    double[] sums = SUMS.get();
    double total = 0;
    for (int from = 0; from < a.length; from += CHUNK) {
      total += squares(a, b, from, Math.min(CHUNK, a.length - from), sums);
    }
    return total;
  }

  private static double squares(float[] a, float[] b, int from, int count, double[] sums) {
    for (int i = 0; i < count; i++) {
      double difference = (double) a[from + i] - b[from + i];
      sums[i + LANES] = sums[i] + difference * difference;
    }
    return total(sums, count);
  }

  private static double shortSquares(float[] a, float[] b) {
    int first = a.length % 2;
    double even = first == 0 ? 0 : squaredDifference(a[0], b[0]);
    double odd = 0;
    for (int i = first; i < a.length - 1; i += 2) {
      odd += squaredDifference(a[i], b[i]);
      even += squaredDifference(a[i + 1], b[i + 1]);
    }
    return even + odd;
  }

  private static double squaredDifference(double a, double b) {
    return (a - b) * (a - b);
  }

  static double cosine(float[] a, float[] b) {
    return 1 - Math.clamp(dot(a, b) / Math.sqrt(dot(a, a) * dot(b, b)), -1.0, 1.0);
  }

  /// Returns the L1 distance.
  public static double taxicab(float[] a, float[] b) {
    Arithmetic.requireSameDimensions(a, b);
    double total = 0;
    if (a.length < LONG) {
      for (int i = 0; i < a.length; i++) {
        total += Math.abs((double) a[i] - b[i]);
      }
      return total;
    }
    double[] sums = SUMS.get();
    for (int from = 0; from < a.length; from += CHUNK) {
      total += taxicab(a, b, from, Math.min(CHUNK, a.length - from), sums);
    }
    return total;
  }

  private static double taxicab(float[] a, float[] b, int from, int count, double[] sums) {
    for (int i = 0; i < count; i++) {
      sums[i + LANES] = sums[i] + Math.abs((double) a[from + i] - b[from + i]);
    }
    return total(sums, count);
  }

  /// Adds up the latest running sum of each lane.
  private static double total(double[] sums, int count) {
    double total = 0;
    for (int i = 0; i < LANES; i += 4) {
      int at = count + i;
      total += (sums[at] + sums[at + 1]) + (sums[at + 2] + sums[at + 3]);
    }
    return total;
  }

  /// Counts the positions at which two strings of binary digits differ.
  static double hamming(String a, String b) {
    if (a.length() != b.length()) {
      throw new SqlException(
          SqlState.DATA_EXCEPTION, "different bit lengths " + a.length() + " and " + b.length());
    }
    int different = 0;
    for (int i = 0; i < a.length(); i++) {
      different += a.charAt(i) ^ b.charAt(i);
    }
    return different;
  }

  static double jaccard(String a, String b) {
    double different = hamming(a, b);
    int both = 0;
    for (int i = 0; i < a.length(); i++) {
      both += a.charAt(i) & b.charAt(i) & 1;
    }
    return both == 0 ? 1 : 1 - both / (both + different);
  }
}
