package dev.varve.sql.function;

import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Builds arrays, and reads and replaces their elements and slices. In a slice, a null bound stands
/// for the array's own.
public final class ArrayAccess {
  private ArrayAccess() {}

  /// Returns the element at these subscripts, or null if there is none.
  public static @Nullable Object element(ArrayValue array, int[] subscripts) {
    int position = position(array, subscripts);
    return position < 0 ? null : array.get(position);
  }

  private static int position(ArrayValue array, int[] subscripts) {
    if (subscripts.length != array.dimensions()) {
      return -1;
    }
    int position = 0;
    for (int i = 0; i < subscripts.length; i++) {
      if (subscripts[i] < array.lower(i) || subscripts[i] > array.upper(i)) {
        return -1;
      }
      position = position * array.length(i) + (subscripts[i] - array.lower(i));
    }
    return position;
  }

  /// Returns the part of the array within the bounds, numbered from 1.
  public static ArrayValue slice(
      ArrayValue array, @Nullable Integer[] lower, @Nullable Integer[] upper) {
    if (lower.length > array.dimensions()) {
      return empty(array.type());
    }
    int[] first = new int[array.dimensions()];
    int[] lengths = new int[first.length];
    for (int i = 0; i < first.length; i++) {
      first[i] = Math.max(array.lower(i), bound(lower, i, array.lower(i)));
      int last = Math.min(array.upper(i), bound(upper, i, array.upper(i)));
      if (last < first[i]) {
        return empty(array.type());
      }
      lengths[i] = last - first[i] + 1;
    }
    @Nullable Object[] elements = new Object[ArrayValue.count(lengths)];
    for (int i = 0; i < elements.length; i++) {
      elements[i] = element(array, subscripts(i, first, lengths));
    }
    return new ArrayValue(array.type(), lengths, ones(lengths.length), elements);
  }

  private static int bound(@Nullable Integer[] bounds, int dimension, int absent) {
    Integer bound = dimension < bounds.length ? bounds[dimension] : null;
    return bound == null ? absent : bound;
  }

  /// Returns the arguments after the first and before `end`.
  public static int[] subscripts(Arguments a, int end) {
    int[] subscripts = new int[end - 1];
    for (int i = 1; i < end; i++) {
      subscripts[i - 1] = (int) a.integer(i);
    }
    return subscripts;
  }

  /// Returns the subscripts of a position in a box.
  private static int[] subscripts(int position, int[] first, int[] lengths) {
    int[] subscripts = new int[first.length];
    for (int i = first.length - 1, rest = position; i >= 0; rest /= lengths[i--]) {
      subscripts[i] = first[i] + rest % lengths[i];
    }
    return subscripts;
  }

  /// Returns a copy with one element replaced. An array of one dimension grows as needed.
  public static ArrayValue withElement(
      ArrayValue array, int[] subscripts, @Nullable Object value, FunctionContext context) {
    if (array.size() > 0 && subscripts.length != array.dimensions()) {
      throw subscriptError("wrong number of array subscripts");
    }
    long position =
        array.dimensions() == 1
            ? (long) subscripts[0] - array.lower(0)
            : position(array, subscripts);
    long gap = Math.max(0, position - array.size());
    if (position >= 0 && isSmallChange(array, gap + 1)) {
      context.chargeScratch(8L * array.size());
      @Nullable Object[] values = new Object[(int) gap + 1];
      values[(int) gap] = value;
      return array.withAt((int) (position - gap), Arrays.asList(values));
    }
    return overwrite(
        array, subscripts, ones(subscripts.length), Collections.singletonList(value), context);
  }

  /// Returns whether [ArrayValue#withAt] changes this many elements faster than a copy of the array
  /// would.
  static boolean isSmallChange(ArrayValue array, long count) {
    return array.size() > 0 && count <= 1 + array.size() / 64;
  }

  /// Returns a copy with a slice replaced by the first elements of `source`.
  public static ArrayValue withSlice(
      ArrayValue array,
      @Nullable Integer[] lower,
      @Nullable Integer[] upper,
      ArrayValue source,
      FunctionContext context) {
    if (array.size() == 0
        && (Arrays.asList(lower).contains(null) || Arrays.asList(upper).contains(null))) {
      throw subscriptError("a slice of an empty array must have both bounds");
    }
    if (array.size() > 0 && lower.length > array.dimensions()) {
      throw subscriptError("wrong number of array subscripts");
    }
    int[] first = new int[Math.max(lower.length, array.dimensions())];
    int[] lengths = new int[first.length];
    for (int i = 0; i < first.length; i++) {
      first[i] = bound(lower, i, array.size() == 0 ? 1 : array.lower(i));
      long last = bound(upper, i, array.size() == 0 ? 1 : array.upper(i));
      if (last < first[i]) {
        throw subscriptError("upper bound cannot be less than lower bound");
      }
      lengths[i] = ArrayValue.checkCount(last - first[i] + 1);
    }
    if (source.size() < ArrayValue.count(lengths)) {
      throw subscriptError("source array too small");
    }
    return overwrite(array, first, lengths, source.elements(), context);
  }

  private static ArrayValue overwrite(
      ArrayValue array,
      int[] first,
      int[] lengths,
      List<@Nullable Object> values,
      FunctionContext context) {
    int count = ArrayValue.count(lengths);
    if (array.size() == 0) {
      return new ArrayValue(array.type(), lengths, first, values.subList(0, count).toArray());
    }
    int[] lower = array.lowerBounds();
    int[] size = array.lengths();
    if (array.dimensions() == 1) {
      lower[0] = Math.min(lower[0], first[0]);
      size[0] =
          ArrayValue.checkCount(
              Math.max(array.upper(0) + 1L, (long) first[0] + lengths[0]) - lower[0]);
    }
    context.chargeScratch(8L * ArrayValue.count(size));
    @Nullable Object[] elements = new Object[ArrayValue.count(size)];
    System.arraycopy(
        array.elements().toArray(), 0, elements, array.lower(0) - lower[0], array.size());
    ArrayValue result = new ArrayValue(array.type(), size, lower, elements);
    for (int i = 0; i < count; i++) {
      int position = position(result, subscripts(i, first, lengths));
      if (position < 0) {
        throw subscriptError("array subscript out of range");
      }
      elements[position] = values.get(i);
    }
    return result;
  }

  /// Joins arrays of equal shape into one with another dimension. Null and empty arrays are allowed
  /// only if all are such.
  public static ArrayValue stack(SqlType type, List<@Nullable Object> parts) {
    ArrayValue first = parts.isEmpty() ? null : (ArrayValue) parts.getFirst();
    ArrayValue model = first == null ? empty(type) : first;
    List<@Nullable Object> elements =
        new ArrayList<>(ArrayValue.checkCount((long) parts.size() * model.size()));
    for (Object part : parts) {
      ArrayValue array = part == null ? empty(type) : (ArrayValue) part;
      if (!array.boundsText().equals(model.boundsText())) {
        throw subscriptError(
            "multidimensional arrays must have sub-arrays with matching dimensions");
      }
      elements.addAll(array.elements());
    }
    return elements.isEmpty()
        ? empty(type)
        : new ArrayValue(
            type,
            prepend(parts.size(), model.lengths()),
            prepend(1, model.lowerBounds()),
            elements.toArray());
  }

  private static int[] prepend(int first, int[] rest) {
    return IntStream.concat(IntStream.of(first), IntStream.of(rest)).toArray();
  }

  /// Returns the empty array of an array type.
  public static ArrayValue empty(SqlType type) {
    return new ArrayValue(type, new int[0], new int[0], new Object[0]);
  }

  static int[] ones(int count) {
    int[] ones = new int[count];
    Arrays.fill(ones, 1);
    return ones;
  }

  static SqlException subscriptError(String message) {
    return new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, message);
  }
}
