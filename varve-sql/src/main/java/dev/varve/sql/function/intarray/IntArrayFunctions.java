package dev.varve.sql.function.intarray;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.intarray.IntQuery;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The functions and operators of `intarray`. They read an array of any shape as a list without
/// nulls.
public final class IntArrayFunctions {
  private IntArrayFunctions() {}

  /// Declares the functions.
  public static void addTo(Builtins f) {
    f.add("# icount(int[]) int", a -> (long) a.array(0).size());
    f.add("# idx(int[], int) int", a -> list(a, 0).indexOf(a.integer(1)) + 1L);
    f.add("intset(int) int[]", a -> array(Stream.of(a.integer(0))));
    f.add("sort(int[], text?) int[]", a -> sorted(a, a.text(1, "asc")));
    f.add("sort_asc(int[]) int[]", a -> sorted(a, "asc"));
    f.add("sort_desc(int[]) int[]", a -> sorted(a, "desc"));
    f.add("uniq(int[]) int[]", a -> withoutRepeats(list(a, 0)));
    f.add(
        "subarray(int[], int, int?) int[]",
        a -> part(list(a, 0), a.integer(1), a.count() > 2 ? a.integer(2) : 0));
    for (String right : List.of("int[]", "int")) {
      f.add("+(int[], " + right + ") int[]", a -> array(both(a)));
      f.add("|(int[], " + right + ") int[]", a -> array(both(a).sorted().distinct()));
    }
    f.add(
        "-(int[], int[]) int[]",
        a ->
            array(
                list(a, 0).stream()
                    .filter(Predicate.not(new HashSet<>(list(a, 1))::contains))
                    .sorted()
                    .distinct()));
    f.add(
        "-(int[], int) int[]",
        a -> array(list(a, 0).stream().filter(each -> each != a.integer(1))));
    f.add(
        "&(int[], int[]) int[]",
        a ->
            array(
                list(a, 0).stream()
                    .filter(new HashSet<>(list(a, 1))::contains)
                    .sorted()
                    .distinct()));
    f.add(
        "@@(int[], query_int) bool",
        a -> {
          Set<Long> set = new HashSet<>(list(a, 0));
          return ((IntQuery) a.get(1)).matches(number -> set.contains((long) number));
        });
  }

  private static List<Long> list(Arguments a, int index) {
    if (!(a.get(index) instanceof ArrayValue array)) {
      return List.of(a.integer(index));
    }
    if (array.elements().contains(null)) {
      throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "array must not contain nulls");
    }
    a.context().chargeScratch(64L * array.size());
    return array.elements().stream().map(each -> (Long) requireNonNull(each)).toList();
  }

  private static Stream<Long> both(Arguments a) {
    return Stream.concat(list(a, 0).stream(), list(a, 1).stream());
  }

  private static ArrayValue array(Stream<Long> elements) {
    return ArrayValue.of(SqlType.INTEGER, elements.toList());
  }

  private static ArrayValue sorted(Arguments a, String direction) {
    if (!direction.matches("(?i)asc|desc")) {
      throw Builtins.invalid("second parameter must be \"ASC\" or \"DESC\"");
    }
    List<Long> sorted = list(a, 0).stream().sorted().toList();
    return a.array(0)
        .with(
            a.resultType(),
            (direction.equalsIgnoreCase("asc") ? sorted : sorted.reversed()).toArray());
  }

  private static ArrayValue withoutRepeats(List<Long> list) {
    return array(
        IntStream.range(0, list.size())
            .filter(i -> i == 0 || !list.get(i).equals(list.get(i - 1)))
            .mapToObj(list::get));
  }

  /// A negative start counts from the end, and a length below 1 leaves that many out at the end.
  private static ArrayValue part(List<Long> list, long start, long length) {
    long from = start < 0 ? list.size() + start : Math.max(0, start - 1);
    long to = length > 0 ? from + length : list.size() + length;
    return array(list.stream().limit(Math.max(0, to)).skip(Math.max(0, from)));
  }
}
