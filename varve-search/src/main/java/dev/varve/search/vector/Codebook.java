package dev.varve.search.vector;

import java.util.Arrays;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.util.quantization.OptimizedScalarQuantizer;
import org.apache.lucene.util.quantization.OptimizedScalarQuantizer.QuantizationResult;

/// How one segment stores its vectors. A code holds a vector's difference from the centre, on
/// levels that Lucene's quantizer chooses for that vector, and then the terms that [Estimator]
/// needs.
///
/// @param spread how much larger the errors of estimates are than rounding alone would make them
/// @param lengthMax the length of the longest vector, if the metric is the inner product
public record Codebook(
    VectorSpace space, CodeWidth width, float[] centre, float spread, float lengthMax) {
  /// The error of a code is stored in this fraction of its step.
  static final int ERROR_UNITS = 16;

  /// Stands for this error and all larger ones.
  static final int ERROR_UNITS_MAX = 255;

  private static final OptimizedScalarQuantizer QUANTIZER =
      new OptimizedScalarQuantizer(VectorSimilarityFunction.EUCLIDEAN);

  int words() {
    return width.words(space.width());
  }

  /// Returns the longs in a code.
  int codeLength() {
    return words() + (width == CodeWidth.FLOAT ? 0 : 2);
  }

  Codebook withSpread(float value) {
    return new Codebook(space, width, centre, value, lengthMax);
  }

  long[] encode(float[] vector) {
    long[] code = new long[codeLength()];
    if (width == CodeWidth.FLOAT) {
      for (int i = 0; i < vector.length; i++) {
        code[i / 2] |= Integer.toUnsignedLong(Float.floatToRawIntBits(vector[i])) << (32 * (i % 2));
      }
      return code;
    }
    float[] centred = vector.clone();
    byte[] levels = new byte[vector.length];
    QuantizationResult interval =
        QUANTIZER.scalarQuantize(centred, levels, (byte) width.bits, centre);
    float low = interval.lowerInterval();
    float step = (interval.upperInterval() - low) / ((1 << width.bits) - 1);
    if (!(step > 0 && Float.isFinite(step))) {
      // The elements are equal, or too small for their squares.
      low = centred[0];
      step = 0;
      Arrays.fill(levels, (byte) 0);
    }
    double squares = 0;
    double aligned = 0;
    double errors = 0;
    int sum = 0;
    for (int i = 0; i < levels.length; i++) {
      double error = centred[i] - (low + (double) step * levels[i]);
      squares += (double) centred[i] * centred[i];
      aligned += centred[i] * error;
      errors += error * error;
      sum += levels[i];
      width.put(code, i, levels[i]);
    }
    double error = Math.sqrt(errors / levels.length);
    long units =
        step == 0 ? 0 : (long) Math.min(ERROR_UNITS_MAX, Math.ceil(ERROR_UNITS * error / step));
    float constant = (float) (space.metric == Metric.DOT ? squares : squares - 2 * aligned);
    code[words()] = pair(low, Float.floatToRawIntBits(step));
    code[words() + 1] = pair(constant, (int) (units << 24) | sum);
    return code;
  }

  private static long pair(float low, int high) {
    return Integer.toUnsignedLong(Float.floatToRawIntBits(low)) | (long) high << 32;
  }
}
