package dev.varve.sql.function;

import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;

/// Exact distances between vectors, in double precision.
final class Distances {
  private Distances() {}

  /// Here and below, two sums let the processor overlap the additions.
  static double dot(float[] a, float[] b) {
    Arithmetic.requireSameDimensions(a, b);
    int first = a.length % 2;
    double even = first == 0 ? 0 : (double) a[0] * b[0];
    double odd = 0;
    for (int i = first; i < a.length - 1; i += 2) {
      odd += (double) a[i] * b[i];
      even += (double) a[i + 1] * b[i + 1];
    }
    return even + odd;
  }

  static double squaredEuclidean(float[] a, float[] b) {
    Arithmetic.requireSameDimensions(a, b);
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

  static double taxicab(float[] a, float[] b) {
    Arithmetic.requireSameDimensions(a, b);
    double sum = 0;
    for (int i = 0; i < a.length; i++) {
      sum += Math.abs((double) a[i] - b[i]);
    }
    return sum;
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
