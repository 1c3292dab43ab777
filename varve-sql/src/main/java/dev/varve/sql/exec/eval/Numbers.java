package dev.varve.sql.exec.eval;

import dev.varve.sql.type.ColumnVector;

/// Loops over the first `size` elements of arrays, in the form that the JIT compiler turns into
/// vector instructions. They check nothing, so callers first rule out overflow with [#bits].
final class Numbers {
  private Numbers() {}

  /// Returns the least `n` such that all values lie in `[-2^n, 2^n)`.
  static int bits(long[] values, int size) {
    long all = 0;
    for (int i = 0; i < size; i++) {
      all |= values[i] ^ (values[i] >> 63);
    }
    return Long.SIZE - Long.numberOfLeadingZeros(all);
  }

  static long sum(long[] values, int size) {
    long sum = 0;
    for (int i = 0; i < size; i++) {
      sum += values[i];
    }
    return sum;
  }

  static long min(long[] values, int size) {
    long min = Long.MAX_VALUE;
    for (int i = 0; i < size; i++) {
      min = Math.min(min, values[i]);
    }
    return min;
  }

  static long max(long[] values, int size) {
    long max = Long.MIN_VALUE;
    for (int i = 0; i < size; i++) {
      max = Math.max(max, values[i]);
    }
    return max;
  }

  /// Applies `+`, `-` or `*`.
  static void apply(char op, long[] a, long[] b, long[] out, int size) {
    if (op == '+') {
      for (int i = 0; i < size; i++) {
        out[i] = a[i] + b[i];
      }
    } else if (op == '-') {
      for (int i = 0; i < size; i++) {
        out[i] = a[i] - b[i];
      }
    } else {
      for (int i = 0; i < size; i++) {
        out[i] = a[i] * b[i];
      }
    }
  }

  /// Applies `/` or `%`, unless the divisor could make that fail.
  static boolean divide(char op, long[] a, long divisor, long[] out, int size) {
    for (int i = 0; divisor > 0 && i < size; i++) {
      out[i] = op == '/' ? a[i] / divisor : a[i] % divisor;
    }
    return divisor > 0;
  }

  static void addScaled(long[] a, long aFactor, long[] b, long bFactor, long[] out, int size) {
    for (int i = 0; i < size; i++) {
      out[i] = a[i] * aFactor + b[i] * bFactor;
    }
  }

  /// Applies `+`, `-`, `*` or `/`, and returns whether all results are finite.
  static boolean apply(char op, double[] a, double[] b, double[] out, int size) {
    switch (op) {
      case '+' -> {
        for (int i = 0; i < size; i++) {
          out[i] = a[i] + b[i];
        }
      }
      case '-' -> {
        for (int i = 0; i < size; i++) {
          out[i] = a[i] - b[i];
        }
      }
      case '*' -> {
        for (int i = 0; i < size; i++) {
          out[i] = a[i] * b[i];
        }
      }
      default -> {
        for (int i = 0; i < size; i++) {
          out[i] = a[i] / b[i];
        }
      }
    }
    // Adding to an exponent of all ones carries into the sign.
    long carries = 0;
    long zeros = 0;
    for (int i = 0; i < size; i++) {
      long magnitude = Double.doubleToRawLongBits(out[i]) & Long.MAX_VALUE;
      carries |= magnitude + (1L << 52);
      zeros |= magnitude - 1;
    }
    return carries >= 0 && (zeros >= 0 || op == '+' || op == '-' || !underflows(a, b, out, size));
  }

  private static boolean underflows(double[] a, double[] b, double[] out, int size) {
    boolean found = false;
    for (int i = 0; i < size; i++) {
      found |= out[i] == 0 && a[i] != 0 && b[i] != 0;
    }
    return found;
  }

  /// Marks the rows of `out` that are null in `from`.
  static void addNulls(ColumnVector from, ColumnVector out, int size) {
    if (from.hasNulls) {
      boolean[] nulls = from.nulls;
      boolean[] marks = out.nulls;
      for (int i = 0; i < size; i++) {
        marks[i] |= nulls[i];
      }
      out.hasNulls = true;
    }
  }
}
