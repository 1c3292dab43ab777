package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.WorkMeter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions, operators and aggregates on arrays.
final class ArrayFunctions {
  private ArrayFunctions() {}

  static void addTo(Builtins table) {
    table.add(
        "array_cat ||(anyarray, anyarray) anyarray", ArrayFunctions::concatenate, ACCEPTS_NULL);
    table.add("array_append ||(anyarray, anyelement) anyarray", a -> insert(a, 0), ACCEPTS_NULL);
    table.add("array_prepend ||(anyelement, anyarray) anyarray", a -> insert(a, 1), ACCEPTS_NULL);
    table.add("@>(anyarray, anyarray) boolean", a -> containsAll(a.array(0), a.array(1)));
    table.add("<@(anyarray, anyarray) boolean", a -> containsAll(a.array(1), a.array(0)));
    table.add("&&(anyarray, anyarray) boolean", a -> hasAny(a.array(0), keySet(a.array(1)), true));
    table.add("cardinality(anyarray) integer", a -> (long) a.array(0).size());
    table.add(
        "array_ndims(anyarray) integer",
        a -> a.array(0).size() == 0 ? null : (long) a.array(0).dimensions());
    table.add(
        "array_dims(anyarray) text", a -> a.array(0).size() == 0 ? null : a.array(0).boundsText());
    table.add("array_length(anyarray, integer) integer", a -> measure(a, ArrayValue::length));
    table.add("array_lower(anyarray, integer) integer", a -> measure(a, ArrayValue::lower));
    table.add("array_upper(anyarray, integer) integer", a -> measure(a, ArrayValue::upper));
    table.add(
        "array_position(anyarray, anyelement, integer?) integer",
        ArrayFunctions::position,
        ACCEPTS_NULL);
    table.add(
        "array_positions(anyarray, anyelement) integer[]",
        a -> a.values()[0] == null ? null : ArrayValue.of(SqlType.INTEGER, positions(a).toArray()),
        ACCEPTS_NULL);
    table.add("array_remove(anyarray, anyelement) anyarray", ArrayFunctions::remove, ACCEPTS_NULL);
    table.add(
        "array_replace(anyarray, anyelement, anyelement) anyarray",
        ArrayFunctions::replace,
        ACCEPTS_NULL);
    table.add(
        "array_fill(anyelement, integer[], integer[]?) anyarray",
        ArrayFunctions::fill,
        ACCEPTS_NULL);
    table.add("array_to_string(anyarray, text, text?) text", ArrayFunctions::join, ACCEPTS_NULL);
    table.add("trim_array(anyarray, integer) anyarray", ArrayFunctions::trim);
    table.add("array_reverse(anyarray) anyarray", a -> reordered(a.array(0), List::reversed));
    table.add("array_sort(anyarray, boolean?, boolean?) anyarray", ArrayFunctions::sort);
    table.add(
        "array_shuffle(anyarray) anyarray",
        a -> reordered(a.array(0), ArrayFunctions::shuffled),
        VOLATILE);
    table.add("array_sample(anyarray, integer) anyarray", ArrayFunctions::sample, VOLATILE);
    table.add("width_bucket(anyelement, anyarray) integer", ArrayFunctions::bucket);
    table.add(
        "unnest(anyarray) anyelement",
        TableFunction.values(a -> a.array(0).elements().iterator())
            .estimating(values -> values[0] instanceof ArrayValue array ? array.size() : 10));
    table.add(
        "generate_subscripts(anyarray, integer, boolean?) integer",
        TableFunction.values(ArrayFunctions::subscripts));
    table.add(
        "array_agg(anynonarray) anyarray",
        AggregateFunction.of(group -> ArrayValue.of(group.resultType().element(), collect(group))),
        ACCEPTS_NULL);
    table.add(
        "array_agg(anyarray) anyarray", AggregateFunction.of(ArrayFunctions::stack), ACCEPTS_NULL);
  }

  private static List<@Nullable Object> collect(AggregateFunction.Group group) {
    List<@Nullable Object> values = new ArrayList<>();
    for (@Nullable Object[] row : group) {
      ArrayValue.checkCount(values.size() + 1L);
      values.add(row[0]);
    }
    return values;
  }

  private static Object stack(AggregateFunction.Group group) {
    List<@Nullable Object> parts = collect(group);
    if (parts.contains(null)) {
      throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "cannot accumulate null arrays");
    }
    if (parts.getFirst() instanceof ArrayValue first && first.size() == 0) {
      throw ArrayAccess.subscriptError("cannot accumulate empty arrays");
    }
    return ArrayAccess.stack(group.resultType(), parts);
  }

  private static @Nullable Object concatenate(Arguments a) {
    if (a.values()[0] == null || a.values()[1] == null) {
      return a.values()[a.values()[0] == null ? 1 : 0];
    }
    ArrayValue left = a.array(0);
    ArrayValue right = a.array(1);
    if (left.size() == 0 || right.size() == 0) {
      return left.size() == 0 ? right : left;
    }
    if (left.dimensions() == 1
        && right.dimensions() == 1
        && left.type().equals(a.resultType())
        && ArrayAccess.isSmallChange(left, right.size())) {
      return left.withAt(left.size(), right.elements());
    }
    // One of the two can be a single entry of the other's first dimension.
    ArrayValue outer = right.dimensions() > left.dimensions() ? right : left;
    ArrayValue other = right.dimensions() > left.dimensions() ? left : right;
    int missing = outer.dimensions() - other.dimensions();
    boolean fits = missing <= 1;
    for (int i = 1; fits && i < outer.dimensions(); i++) {
      fits =
          outer.length(i) == other.length(i - missing)
              && outer.lower(i) == other.lower(i - missing);
    }
    if (!fits) {
      throw ArrayAccess.subscriptError(
          "cannot concatenate arrays of the dimensions "
              + left.boundsText()
              + " and "
              + right.boundsText());
    }
    int[] lengths = outer.lengths();
    lengths[0] += missing == 1 ? 1 : other.length(0);
    List<@Nullable Object> elements = new ArrayList<>(ArrayValue.count(lengths));
    elements.addAll(left.elements());
    elements.addAll(right.elements());
    return new ArrayValue(a.resultType(), lengths, outer.lowerBounds(), elements.toArray());
  }

  /// Adds the other argument at the end of the array, or at its start if the array comes second.
  private static Object insert(Arguments a, int arrayAt) {
    ArrayValue array =
        a.values()[arrayAt] == null ? ArrayAccess.empty(a.resultType()) : a.array(arrayAt);
    if (array.dimensions() > 1) {
      throw new SqlException(
          SqlState.DATA_EXCEPTION, "the array must be empty or have one dimension");
    }
    if (array.size() > 0
        && (arrayAt == 0
            ? array.upper(0) == Integer.MAX_VALUE
            : array.lower(0) == Integer.MIN_VALUE)) {
      throw Casts.outOfRange(SqlType.INTEGER);
    }
    if (arrayAt == 0 && array.size() > 0) {
      return array.withAt(array.size(), Collections.singletonList(a.values()[1]));
    }
    List<@Nullable Object> elements = new ArrayList<>(array.elements());
    elements.add(arrayAt == 0 ? elements.size() : 0, a.values()[1 - arrayAt]);
    return list(array, elements);
  }

  /// Returns an array of one dimension with the type and the lower bound of another.
  private static ArrayValue list(ArrayValue model, List<@Nullable Object> elements) {
    int lower = model.size() == 0 ? 1 : model.lower(0);
    return new ArrayValue(
        model.type(), new int[] {elements.size()}, new int[] {lower}, elements.toArray());
  }

  private static Object key(Object element) {
    WorkMeter.spend(WorkMeter.ITEM + WorkMeter.steps(element));
    return Values.hashKey(element);
  }

  /// Returns whether any element that is not null is in `keys` or, unless `among`, is missing
  /// there.
  private static boolean hasAny(ArrayValue array, Set<Object> keys, boolean among) {
    for (Object element : array.elements()) {
      if (element != null && keys.contains(key(element)) == among) {
        return true;
      }
    }
    return false;
  }

  private static Set<Object> keySet(ArrayValue array) {
    Set<Object> keys = new HashSet<>();
    for (Object element : array.elements()) {
      if (element != null) {
        keys.add(key(element));
      }
    }
    return keys;
  }

  private static boolean containsAll(ArrayValue whole, ArrayValue part) {
    return !part.elements().contains(null) && !hasAny(part, keySet(whole), false);
  }

  private static @Nullable Object measure(
      Arguments a, java.util.function.ToIntBiFunction<ArrayValue, Integer> property) {
    long dimension = a.integer(1);
    return dimension < 1 || dimension > a.array(0).dimensions()
        ? null
        : (long) property.applyAsInt(a.array(0), (int) dimension - 1);
  }

  private static boolean same(@Nullable Object a, @Nullable Object b) {
    return (a == null || b == null) ? a == b : Values.compare(a, b) == 0;
  }

  private static ArrayValue flat(Arguments a, String action) {
    if (a.array(0).dimensions() > 1) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, action + " a multidimensional array is not supported");
    }
    return a.array(0);
  }

  private static Stream<Long> positions(Arguments a) {
    ArrayValue array = flat(a, "searching in");
    return IntStream.range(0, array.size())
        .filter(i -> same(array.get(i), a.values()[1]))
        .mapToObj(i -> (long) array.lower(0) + i);
  }

  private static @Nullable Object position(Arguments a) {
    if (a.values()[0] == null) {
      return null;
    }
    if (a.count() > 2 && a.values()[2] == null) {
      throw new SqlException(
          SqlState.NULL_VALUE_NOT_ALLOWED, "the initial position must not be null");
    }
    return positions(a).filter(at -> a.count() == 2 || at >= a.integer(2)).findFirst().orElse(null);
  }

  private static @Nullable Object remove(Arguments a) {
    if (a.values()[0] == null) {
      return null;
    }
    List<@Nullable Object> elements = new ArrayList<>(flat(a, "removing from").elements());
    elements.removeIf(element -> same(element, a.values()[1]));
    return list(a.array(0), elements);
  }

  private static @Nullable Object replace(Arguments a) {
    if (a.values()[0] == null) {
      return null;
    }
    List<@Nullable Object> elements = new ArrayList<>(a.array(0).elements());
    elements.replaceAll(element -> same(element, a.values()[1]) ? a.values()[2] : element);
    return a.array(0).with(a.resultType(), elements.toArray());
  }

  private static Object fill(Arguments a) {
    int[] lengths = integers(a, 1);
    int[] lowerBounds = a.count() > 2 ? integers(a, 2) : ArrayAccess.ones(lengths.length);
    if (lowerBounds.length != lengths.length) {
      throw ArrayAccess.subscriptError("there must be one lower bound for each dimension");
    }
    int count = ArrayValue.count(lengths);
    Builtins.checkSize(a, count * (Integer.BYTES + Values.size(a.values()[0])));
    return new ArrayValue(
        a.resultType(), lengths, lowerBounds, Collections.nCopies(count, a.values()[0]).toArray());
  }

  private static int[] integers(Arguments a, int index) {
    if (a.values()[index] == null || a.array(index).elements().contains(null)) {
      throw new SqlException(
          SqlState.NULL_VALUE_NOT_ALLOWED, "dimensions and bounds must not be null");
    }
    if (a.array(index).dimensions() > 1) {
      throw ArrayAccess.subscriptError("dimensions and bounds must be lists");
    }
    return a.array(index).elements().stream()
        .mapToInt(each -> ((Long) requireNonNull(each)).intValue())
        .toArray();
  }

  private static @Nullable Object join(Arguments a) {
    if (a.values()[0] == null || a.values()[1] == null) {
      return null;
    }
    String forNull = a.count() > 2 ? (String) a.values()[2] : null;
    SqlType type = a.array(0).type().element();
    java.util.StringJoiner text = new java.util.StringJoiner(a.text(1));
    for (Object element : a.array(0).elements()) {
      WorkMeter.spend(WorkMeter.ITEM);
      String part = element == null ? forNull : Values.output(element, type, a.context());
      if (part != null) {
        Builtins.checkSize(a, text.add(part).length());
      }
    }
    return text.toString();
  }

  private static int firstLength(ArrayValue array) {
    return array.size() == 0 ? 0 : array.length(0);
  }

  private static Object trim(Arguments a) {
    ArrayValue array = a.array(0);
    if (a.integer(1) < 0 || a.integer(1) > firstLength(array)) {
      throw ArrayAccess.subscriptError(
          "the number of elements to trim must be between 0 and " + firstLength(array));
    }
    return array.size() == 0
        ? array
        : ArrayAccess.slice(
            array, new Integer[1], new Integer[] {array.upper(0) - (int) a.integer(1)});
  }

  /// Rearranges the entries of the first dimension, each of which is a list of elements.
  private static ArrayValue reordered(
      ArrayValue array, UnaryOperator<List<List<@Nullable Object>>> order) {
    if (array.size() == 0) {
      return array;
    }
    int width = array.size() / array.length(0);
    List<List<@Nullable Object>> entries = new ArrayList<>();
    for (int at = 0; at < array.size(); at += width) {
      entries.add(array.elements().subList(at, at + width));
    }
    entries = order.apply(entries);
    int[] lengths = array.lengths();
    lengths[0] = entries.size();
    return new ArrayValue(
        array.type(),
        lengths,
        array.lowerBounds(),
        entries.stream().flatMap(List::stream).toArray());
  }

  private static <T> List<T> shuffled(List<T> entries) {
    Collections.shuffle(entries, ThreadLocalRandom.current());
    return entries;
  }

  private static Object sample(Arguments a) {
    if (a.integer(1) < 0 || a.integer(1) > firstLength(a.array(0))) {
      throw Builtins.invalid("the sample size must be between 0 and " + firstLength(a.array(0)));
    }
    ArrayValue sample =
        reordered(a.array(0), entries -> shuffled(entries).subList(0, (int) a.integer(1)));
    int[] lowerBounds = sample.lowerBounds();
    Arrays.fill(lowerBounds, 0, Math.min(1, lowerBounds.length), 1);
    return new ArrayValue(
        sample.type(), sample.lengths(), lowerBounds, sample.elements().toArray());
  }

  private static Object sort(Arguments a) {
    boolean descending = a.count() > 1 && (Boolean) a.get(1);
    boolean nullsFirst = a.count() > 2 ? (Boolean) a.get(2) : descending;
    boolean flat = a.array(0).dimensions() == 1;
    Comparator<List<@Nullable Object>> order =
        (x, y) -> {
          WorkMeter.spend(WorkMeter.ITEM);
          for (int i = 0; i < x.size(); i++) {
            Object p = x.get(i);
            Object q = y.get(i);
            boolean anyNull = p == null || q == null;
            int sign =
                p == null || q == null
                    ? Boolean.compare(p == null, q == null)
                    : Values.compare(p, q);
            if (sign != 0) {
              return ((anyNull && flat) ? nullsFirst : descending) ? -sign : sign;
            }
          }
          return 0;
        };
    return reordered(a.array(0), entries -> entries.stream().sorted(order).toList());
  }

  private static Object bucket(Arguments a) {
    ArrayValue thresholds = a.array(1);
    if (thresholds.dimensions() > 1) {
      throw ArrayAccess.subscriptError("the thresholds must have one dimension");
    }
    if (thresholds.elements().contains(null)) {
      throw new SqlException(
          SqlState.NULL_VALUE_NOT_ALLOWED, "the thresholds must not contain null");
    }
    return thresholds.elements().stream()
        .takeWhile(each -> Values.compare(requireNonNull(each), a.get(0)) <= 0)
        .count();
  }

  private static Iterator<Long> subscripts(Arguments a) {
    ArrayValue array = a.array(0);
    long dimension = a.integer(1) - 1;
    if (dimension < 0 || dimension >= array.dimensions()) {
      return Collections.emptyIterator();
    }
    int at = (int) dimension;
    boolean reverse = a.count() > 2 && (Boolean) a.get(2);
    return IntStream.range(0, array.length(at))
        .mapToObj(i -> (long) (reverse ? array.upper(at) - i : array.lower(at) + i))
        .iterator();
  }
}
