package dev.varve.search;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.jspecify.annotations.Nullable;

/// The distance by which a vector index orders rows.
enum Metric {
  L2,
  COSINE,
  DOT;

  /// Larger elements could overflow Lucene's single-precision sums.
  private static final float ELEMENT_MAX = 1e15f;

  static Metric of(Index index) {
    return switch (new IndexOptions(index).choice("metric", "l2", "euclidean", "cosine", "dot")) {
      case "cosine" -> COSINE;
      case "dot" -> DOT;
      default -> L2;
    };
  }

  static void requireInRange(float[] vector) {
    for (float element : vector) {
      if (!(Math.abs(element) <= ELEMENT_MAX)) {
        throw new SqlException(
            SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
            "a vector index accepts elements from -1e15 to 1e15, not " + element);
      }
    }
  }

  VectorSimilarityFunction similarity() {
    return switch (this) {
      case L2 -> VectorSimilarityFunction.EUCLIDEAN;
      case COSINE -> VectorSimilarityFunction.DOT_PRODUCT;
      case DOT -> VectorSimilarityFunction.MAXIMUM_INNER_PRODUCT;
    };
  }

  /// Returns the vector as the index stores it, or null for a zero vector, which has no cosine.
  float @Nullable [] prepare(float[] vector) {
    requireInRange(vector);
    if (this != COSINE) {
      return vector;
    }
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
}
