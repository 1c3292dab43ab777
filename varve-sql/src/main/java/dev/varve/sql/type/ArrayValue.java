package dev.varve.sql.type;

import java.util.AbstractList;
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

  /// All elements fit `type`, apart from those at the positions `from` to `to - 1`.
  private record Fitted(SqlType type, int from, int to) {
    Fitted except(int first, int end) {
      return from == to
          ? new Fitted(type, first, end)
          : new Fitted(type, Math.min(from, first), Math.max(to, end));
    }
  }

  private final SqlType type;
  final int[] lengths;
  final int[] lowerBounds;
  private final List<@Nullable Object> elements;

  /// The elements that are known to fit a type, or null.
  private final @Nullable Fitted fitted;

  /// 0 until first needed.
  private long memoryBytes;

  /// Creates an array, which takes over the Java arrays.
  ///
  /// @param type the array's type
  public ArrayValue(SqlType type, int[] lengths, int[] lowerBounds, @Nullable Object[] elements) {
    this(type, lengths, lowerBounds, Arrays.asList(elements), null);
  }

  private ArrayValue(
      SqlType type,
      int[] lengths,
      int[] lowerBounds,
      List<@Nullable Object> elements,
      @Nullable Fitted fitted) {
    if (count(lengths) != elements.size() || lengths.length != lowerBounds.length) {
      throw new IllegalArgumentException("the dimensions do not match the elements");
    }
    for (int i = 0; i < lengths.length; i++) {
      if ((long) lowerBounds[i] + lengths[i] > Integer.MAX_VALUE) {
        throw new SqlException(
            SqlState.PROGRAM_LIMIT_EXCEEDED, "array lower bound is too large: " + lowerBounds[i]);
      }
    }
    this.type = type.unconstrained();
    this.lengths = elements.isEmpty() ? NONE : lengths;
    this.lowerBounds = elements.isEmpty() ? NONE : lowerBounds;
    this.elements = elements;
    this.fitted = fitted;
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

  /// Creates an array of `real` or `double precision` without an object for each element. It takes
  /// over `values`.
  public static ArrayValue ofFloats(SqlType elementType, double[] values) {
    List<@Nullable Object> boxed =
        new AbstractList<>() {
          @Override
          public Object get(int index) {
            return values[index];
          }

          @Override
          public int size() {
            return values.length;
          }
        };
    ArrayValue array =
        new ArrayValue(elementType.array(), new int[] {values.length}, ONE, boxed, null);
    array.memoryBytes = 64 + values.length * (4 + Values.memoryBytes(0.0));
    return array;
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
    return elements.size();
  }

  /// Returns an element by its position in row-major order, counted from 0.
  public @Nullable Object get(int position) {
    return elements.get(position);
  }

  /// Returns the elements in row-major order.
  public List<@Nullable Object> elements() {
    return Collections.unmodifiableList(elements);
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

  /// Returns the array with the elements from a position on replaced by `values`. An array of one
  /// dimension grows if they reach beyond its end. The result shares its storage with this array,
  /// so a series of small changes takes time in proportion to their number.
  ///
  /// @param position at most the size
  public ArrayValue withAt(int position, List<@Nullable Object> values) {
    int end = checkCount((long) position + values.size());
    return changed(position, values, fitted == null ? null : fitted.except(position, end));
  }

  private ArrayValue changed(int position, List<@Nullable Object> values, @Nullable Fitted known) {
    ElementTree tree = ElementTree.of(elements);
    long bytes = memoryBytes();
    for (int i = 0; i < values.size(); i++) {
      int at = position + i;
      bytes += Values.memoryBytes(values.get(i)) - (at < size() ? Values.memoryBytes(get(at)) : -4);
      tree = tree.with(at, values.get(i));
    }
    int[] shape = tree.size() == size() ? lengths : new int[] {tree.size()};
    ArrayValue result = new ArrayValue(type, shape, lowerBounds, tree, known);
    result.memoryBytes = bytes;
    return result;
  }

  /// Returns an array of `arrayType` whose elements are converted to `target`. After [#withAt], the
  /// same conversion is applied only to the elements that changed.
  ArrayValue fit(SqlType arrayType, SqlType target, Converter converter) {
    boolean partly = fitted != null && fitted.type.equals(target) && type.equals(arrayType);
    int from = fitted != null && partly ? fitted.from : 0;
    int to = fitted != null && partly ? fitted.to : size();
    if (partly && from == to) {
      return this;
    }
    @Nullable Object[] converted = new Object[to - from];
    for (int i = 0; i < converted.length; i++) {
      converted[i] = converter.apply(get(from + i));
    }
    Fitted all = new Fitted(target, 0, 0);
    return converted.length < size()
        ? changed(from, Arrays.asList(converted), all)
        : new ArrayValue(arrayType, lengths, lowerBounds, Arrays.asList(converted), all);
  }

  /// Converts one element.
  interface Converter {
    @Nullable Object apply(@Nullable Object element);
  }

  @Override
  public long steps() {
    // Measuring is a pass of its own, which only a short array is worth.
    return size() < WorkMeter.INTERVAL ? memoryBytes() : size();
  }

  long memoryBytes() {
    if (memoryBytes == 0) {
      memoryBytes = Members.memoryBytes(elements.toArray());
    }
    return memoryBytes;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ArrayValue that
        && type.equals(that.type)
        && Arrays.equals(lengths, that.lengths)
        && Arrays.equals(lowerBounds, that.lowerBounds)
        && Arrays.deepEquals(elements.toArray(), that.elements.toArray());
  }

  @Override
  public int hashCode() {
    return Arrays.deepHashCode(elements.toArray());
  }

  @Override
  public String toString() {
    return Values.toText(this);
  }
}
