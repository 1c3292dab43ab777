package dev.varve.search.vector;

import java.lang.foreign.MemorySegment;

/// Compares one query with the codes of a [Codebook]. An *estimate* is that of [VectorSpace#cost].
///
/// The terms of a code and of the query remove the part of the rounding error that lies along
/// themselves. The rest is proportional to the distance, so near vectors have small errors.
///
/// @threads one at a time
public final class Estimator {
  /// How many standard deviations of its error a [#floor] lies below the estimate.
  private static final double DEVIATIONS = 3.3;

  private final Codebook book;
  private final CodeWidth width;
  private final boolean products;
  private final float[] target;
  private final int words;
  private final long[] query;
  private final float[] scratch;
  private final double length;
  private double low;
  private double step;

  /// The sum of the query's rounded elements.
  private double total;

  private double constant;
  private double error;

  Estimator(Codebook book, float[] target) {
    this.book = book;
    this.target = target;
    width = book.width();
    words = book.words();
    products = book.space().metric == Metric.DOT;
    length = products ? book.space().length(target) : 0;
    query = new long[words * width.fields];
    scratch = new float[width == CodeWidth.FLOAT ? target.length : 0];
    if (width != CodeWidth.FLOAT) {
      quantize();
    }
  }

  private void quantize() {
    float[] centre = book.centre();
    float[] moved = target.clone();
    float least = Float.POSITIVE_INFINITY;
    float most = Float.NEGATIVE_INFINITY;
    for (int i = 0; i < moved.length; i++) {
      moved[i] -= products ? 0 : centre[i];
      least = Math.min(least, moved[i]);
      most = Math.max(most, moved[i]);
    }
    low = least;
    step = (most - low) / width.queryLevels;
    double perStep = step == 0 ? 0 : 1 / step;
    double errors = 0;
    for (int i = 0; i < moved.length; i++) {
      int level = (int) ((moved[i] - low) * perStep + 0.5);
      double rounding = moved[i] - (low + step * level);
      CodeWidth.putInQuery(query, i, level);
      total += low + step * level;
      errors += rounding * rounding;
      constant += moved[i] * (products ? centre[i] : moved[i] - 2 * rounding);
    }
    error = Math.sqrt(errors / moved.length);
  }

  float estimate(long[] code) {
    if (width == CodeWidth.FLOAT) {
      MemorySegment.copy(
          MemorySegment.ofArray(code), 0, MemorySegment.ofArray(scratch), 0, 4L * scratch.length);
      return book.space().cost(target, scratch);
    }
    double codeLow = Float.intBitsToFloat((int) code[words]);
    double codeStep = stepOf(code);
    long sum = code[words + 1] >>> 32 & 0xff_ffff;
    double product = codeLow * total + codeStep * (low * sum + step * width.dot(code, query));
    return (float) (products ? -(constant + product) : constant + constantOf(code) - 2 * product);
  }

  private double stepOf(long[] code) {
    return Float.intBitsToFloat((int) (code[words] >>> 32));
  }

  private double constantOf(long[] code) {
    return Float.intBitsToFloat((int) code[words + 1]);
  }

  private double errorOf(long[] code) {
    return stepOf(code) * (code[words + 1] >>> 56) / Codebook.ERROR_UNITS;
  }

  /// Returns the standard deviation that rounding gives the error of an estimate.
  double deviation(long[] code, double cost) {
    double own = errorOf(code);
    return products
        ? Math.sqrt(length * length * own * own + error * error * constantOf(code))
        : 2 * Math.sqrt(Math.max(0, cost) * (own * own + error * error));
  }

  /// Returns a distance, as SQL computes it, that the true one is very unlikely to be below.
  float floor(long[] code, float estimate) {
    double cost = estimate;
    double margin = DEVIATIONS * book.spread();
    if (width != CodeWidth.FLOAT && products) {
      cost -= margin * deviation(code, cost);
    } else if (width != CodeWidth.FLOAT) {
      // The error grows with the distance itself, so this solves a quadratic equation.
      double half = margin * deviation(code, 1) / 2;
      double rest =
          cost
              - 2 * margin * Math.sqrt(target.length) * errorOf(code) * error
              - VectorSpace.ROUNDING * Math.abs(constantOf(code));
      double distance = Math.sqrt(Math.max(0, rest) + half * half) - half;
      cost = distance * distance;
    }
    return book.space().floor(cost, length * book.lengthMax());
  }

  /// Returns a distance that the true one cannot be below. By the triangle inequality, rounding
  /// changes a distance by at most the lengths of the two errors.
  float certainFloor(long[] code, float estimate) {
    if (width == CodeWidth.FLOAT) {
      return floor(code, estimate);
    }
    if (code[words + 1] >>> 56 == Codebook.ERROR_UNITS_MAX) {
      return Float.NEGATIVE_INFINITY;
    }
    double own = Math.sqrt(target.length) * errorOf(code);
    double other = Math.sqrt(target.length) * error;
    if (products) {
      double centred = Math.sqrt(constantOf(code)) + own;
      return book.space()
          .floor(estimate - length * own - other * centred, length * (book.lengthMax() + centred));
    }
    // The estimate is the rounded vectors' squared distance, less the squares of both errors.
    double rest =
        estimate - VectorSpace.ROUNDING * (Math.abs(constantOf(code)) + Math.abs(constant));
    double distance = Math.max(0, Math.sqrt(Math.max(0, rest)) - own - other);
    return book.space().floor(distance * distance, 0);
  }
}
