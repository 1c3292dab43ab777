package dev.varve.sql.type.vector;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Datum;
import dev.varve.sql.type.NumberText;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A `sparsevec`: the elements of a vector that are not zero, by ascending index from 0.
///
/// @threads safe
public final class SparseVector implements Datum {
  /// The most dimensions.
  public static final int DIMENSIONS_MAX = 1_000_000_000;

  /// The most elements that are not zero.
  public static final int ELEMENTS_MAX = 16_000;

  private final int dimensions;
  private final int[] indexes;
  private final float[] values;

  /// Creates a vector without the zeros among the values, or throws if it is not valid.
  public SparseVector(long dimensions, int[] indexes, float[] values) {
    if (dimensions < 1 || dimensions > DIMENSIONS_MAX) {
      throw new SqlException(
          dimensions < 1 ? SqlState.DATA_EXCEPTION : SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a sparsevec has 1 to " + DIMENSIONS_MAX + " dimensions");
    }
    int[] kept = new int[indexes.length];
    float[] nonZero = new float[indexes.length];
    int count = 0;
    for (int i = 0; i < indexes.length; i++) {
      require(indexes[i] >= 0 && indexes[i] < dimensions, "sparsevec index out of bounds");
      require(
          i == 0 || indexes[i] > indexes[i - 1], "sparsevec indices must be distinct and in order");
      require(Float.isFinite(values[i]), "a sparsevec cannot contain NaN or infinity");
      if (values[i] != 0) {
        kept[count] = indexes[i];
        nonZero[count++] = values[i];
      }
    }
    checkElements(count);
    this.dimensions = (int) dimensions;
    this.indexes = Arrays.copyOf(kept, count);
    this.values = Arrays.copyOf(nonZero, count);
  }

  /// Converts a dense vector.
  public static SparseVector of(float[] dense) {
    return new SparseVector(dense.length, IntStream.range(0, dense.length).toArray(), dense);
  }

  private static void require(boolean valid, String message) {
    if (!valid) {
      throw new SqlException(SqlState.DATA_EXCEPTION, message);
    }
  }

  static void checkElements(int count) {
    if (count > ELEMENTS_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "sparsevec cannot have more than " + ELEMENTS_MAX + " non-zero elements");
    }
  }

  /// Returns the number of dimensions.
  public int dimensions() {
    return dimensions;
  }

  /// Returns the indexes, which the caller must not change.
  public int[] indexes() {
    return indexes;
  }

  /// Returns the value at each index. The caller must not change them.
  public float[] values() {
    return values;
  }

  /// Returns two dense vectors with the distances of this one and another: their elements in the
  /// dimensions where either is not zero.
  public float[][] alignedWith(SparseVector other) {
    if (dimensions != other.dimensions) {
      throw new SqlException(
          SqlState.DATA_EXCEPTION,
          "different sparsevec dimensions " + dimensions + " and " + other.dimensions);
    }
    float[][] pair = new float[2][indexes.length + other.indexes.length];
    for (int i = 0, j = 0, at = 0; i < indexes.length || j < other.indexes.length; at++) {
      int own = i < indexes.length ? indexes[i] : dimensions;
      int theirs = j < other.indexes.length ? other.indexes[j] : dimensions;
      pair[0][at] = own <= theirs ? values[i++] : 0;
      pair[1][at] = theirs <= own ? other.values[j++] : 0;
    }
    return pair;
  }

  float[] toDense() {
    return Casts.vector(
        dimensions,
        index -> {
          int found = Arrays.binarySearch(indexes, index);
          return found < 0 ? 0 : values[found];
        });
  }

  @Override
  public SqlType type() {
    return SparseVectorType.SPARSEVEC;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SparseVector that
        && dimensions == that.dimensions
        && Arrays.equals(indexes, that.indexes)
        && Arrays.equals(values, that.values);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(indexes) + Arrays.hashCode(values);
  }

  @Override
  public String toString() {
    return IntStream.range(0, indexes.length)
        .mapToObj(i -> (indexes[i] + 1) + ":" + NumberText.ofFloat(values[i], true, 1))
        .collect(Collectors.joining(",", "{", "}/" + dimensions));
  }
}
