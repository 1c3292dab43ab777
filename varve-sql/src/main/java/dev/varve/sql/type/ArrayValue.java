package dev.varve.sql.type;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An array of up to six dimensions, each with its own lower bound. The elements are kept in
/// row-major order, and may be null. An empty array has no dimensions.
public final class ArrayValue implements Datum {
  /// The maximum number of dimensions.
  public static final int DIMENSIONS_MAX = 6;

  /// The maximum number of elements.
  public static final int ELEMENTS_MAX = 1 << 23;

  private static final int[] NONE = {};
  private static final int[] ONE = {1};

  private final SqlType type;
  final int[] lengths;
  final int[] lowerBounds;
  final @Nullable Object[] elements;

  /// 0 until first needed.
  private long memoryBytes;

  /// Creates an array, which takes over the Java arrays.
  ///
  /// @param type the array's type
  public ArrayValue(SqlType type, int[] lengths, int[] lowerBounds, @Nullable Object[] elements) {
    if (count(lengths) != elements.length || lengths.length != lowerBounds.length) {
      throw new IllegalArgumentException("the dimensions do not match the elements");
    }
    for (int i = 0; i < lengths.length; i++) {
      if ((long) lowerBounds[i] + lengths[i] > Integer.MAX_VALUE) {
        throw new SqlException(
            SqlState.PROGRAM_LIMIT_EXCEEDED, "array lower bound is too large: " + lowerBounds[i]);
      }
    }
    this.type = type.unconstrained();
    this.lengths = elements.length == 0 ? NONE : lengths;
    this.lowerBounds = elements.length == 0 ? NONE : lowerBounds;
    this.elements = elements;
  }

  /// Creates an array of one dimension that starts at 1. It takes over `elements`.
  public static ArrayValue of(SqlType elementType, @Nullable Object[] elements) {
    return new ArrayValue(elementType.array(), new int[] {elements.length}, ONE, elements);
  }

  /// Creates an array of one dimension that starts at 1.
  public static ArrayValue of(
      SqlType elementType, Collection<? extends @Nullable Object> elements) {
    return of(elementType, elements.toArray());
  }

  /// Returns the number of elements for these lengths, or throws if it exceeds the limits.
  public static int count(int[] lengths) {
    checkDimensions(lengths.length);
    long count = lengths.length == 0 ? 0 : 1;
    for (int length : lengths) {
      count = checkCount(count * length);
    }
    return (int) count;
  }

  /// Returns the number of elements unless it exceeds the limit.
  public static int checkCount(long count) {
    if (count < 0 || count > ELEMENTS_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "an array may have at most " + ELEMENTS_MAX + " elements");
    }
    return (int) count;
  }

  /// Throws if an array cannot have this many dimensions.
  public static void checkDimensions(int dimensions) {
    if (dimensions > DIMENSIONS_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "an array may have at most " + DIMENSIONS_MAX + " dimensions");
    }
  }

  @Override
  public SqlType type() {
    return type;
  }

  /// Returns the number of dimensions.
  public int dimensions() {
    return lengths.length;
  }

  /// Returns the length of a dimension, counted from 0.
  public int length(int dimension) {
    return lengths[dimension];
  }

  /// Returns the first subscript of a dimension, counted from 0.
  public int lower(int dimension) {
    return lowerBounds[dimension];
  }

  /// Returns the last subscript of a dimension, counted from 0.
  public int upper(int dimension) {
    return lowerBounds[dimension] + lengths[dimension] - 1;
  }

  /// Returns a copy of the lengths.
  public int[] lengths() {
    return lengths.clone();
  }

  /// Returns a copy of the lower bounds.
  public int[] lowerBounds() {
    return lowerBounds.clone();
  }

  /// Returns the number of elements in all dimensions.
  public int size() {
    return elements.length;
  }

  /// Returns an element by its position in row-major order, counted from 0.
  public @Nullable Object get(int position) {
    return elements[position];
  }

  /// Returns the elements in row-major order.
  public List<@Nullable Object> elements() {
    return Collections.unmodifiableList(Arrays.asList(elements));
  }

  /// Returns an array of the same shape with other elements, which it takes over.
  public ArrayValue with(SqlType arrayType, @Nullable Object[] newElements) {
    return new ArrayValue(arrayType, lengths, lowerBounds, newElements);
  }

  /// Returns the bounds as in `[1:2][0:3]`.
  public String boundsText() {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < lengths.length; i++) {
      text.append('[').append(lower(i)).append(':').append(upper(i)).append(']');
    }
    return text.toString();
  }

  /// Returns a copy of a one-dimensional array with the element at a position replaced, or at its
  /// size appended. A loop does this often, so the copy's size is derived and not measured.
  public ArrayValue withAt(int position, @Nullable Object value) {
    @Nullable Object[] copy =
        Arrays.copyOf(elements, checkCount(Math.max(elements.length, position + 1L)));
    long removed = position < elements.length ? 4 + Values.memoryBytes(elements[position]) : 0;
    copy[position] = value;
    ArrayValue result = new ArrayValue(type, new int[] {copy.length}, lowerBounds, copy);
    result.memoryBytes = memoryBytes() - removed + 4 + Values.memoryBytes(value);
    return result;
  }

  @Override
  public long steps() {
    // Measuring is a pass of its own, which only a short array is worth.
    return elements.length < WorkMeter.INTERVAL ? memoryBytes() : elements.length;
  }

  long memoryBytes() {
    if (memoryBytes == 0) {
      memoryBytes = Members.memoryBytes(elements);
    }
    return memoryBytes;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ArrayValue that
        && type.equals(that.type)
        && Arrays.equals(lengths, that.lengths)
        && Arrays.equals(lowerBounds, that.lowerBounds)
        && Arrays.deepEquals(elements, that.elements);
  }

  @Override
  public int hashCode() {
    return Arrays.deepHashCode(elements);
  }

  @Override
  public String toString() {
    return Values.toText(this);
  }
}
