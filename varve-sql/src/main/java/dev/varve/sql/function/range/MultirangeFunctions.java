package dev.varve.sql.function.range;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.function.aggregate.Aggregates;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.range.Multirange;
import dev.varve.sql.type.range.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions of multiranges that do not follow from the range around them, in the notation of
/// [RangeFunctions].
final class MultirangeFunctions {
  private MultirangeFunctions() {}

  static void addTo(BiConsumer<String, ScalarFunction.Body> add) {
    for (String operands : List.of("(M, M)", "(M, R)", "(R, M)")) {
      add.accept("@>" + operands + " bool", a -> set(a, 1).minus(set(a, 0)).ranges().isEmpty());
      add.accept("<@" + operands + " bool", a -> set(a, 0).minus(set(a, 1)).ranges().isEmpty());
      add.accept(
          "&&" + operands + " bool", a -> !set(a, 0).intersection(set(a, 1)).ranges().isEmpty());
    }
    add.accept("@>(M, E) bool", a -> contains(set(a, 0), a.get(1)));
    add.accept("<@(E, M) bool", a -> contains(set(a, 1), a.get(0)));
    add.accept("*(M, M) M", a -> set(a, 0).intersection(set(a, 1)));
    add.accept("-(M, M) M", a -> set(a, 0).minus(set(a, 1)));
    add.accept(
        "+(M, M) M",
        a ->
            set(a, 0)
                .definition()
                .of(
                    Stream.concat(set(a, 0).ranges().stream(), set(a, 1).ranges().stream())
                        .toList()));
    add.accept("range_merge(M) R", a -> set(a, 0).span());
    add.accept("multirange(R) M", a -> set(a, 0));
    add.accept("unnest(M) R", TableFunction.values(a -> set(a, 0).ranges().iterator()));
    add.accept("range_agg(R) M", AggregateFunction.of(MultirangeFunctions::union));
    add.accept("range_agg(M) M", AggregateFunction.of(MultirangeFunctions::union));
    add.accept(
        "range_intersect_agg(R) R",
        Aggregates.combining((a, b) -> ((Range) a).intersection((Range) b)));
    add.accept(
        "range_intersect_agg(M) M",
        Aggregates.combining((a, b) -> ((Multirange) a).intersection((Multirange) b)));
  }

  private static Multirange set(Arguments a, int index) {
    return set(a.get(index));
  }

  private static Multirange set(Object value) {
    return value instanceof Range range
        ? range.definition().multirange().of(List.of(range))
        : (Multirange) value;
  }

  private static boolean contains(Multirange set, Object value) {
    Range only = set.definition().range().only(value);
    return set.ranges().stream().anyMatch(range -> range.contains(only));
  }

  /// Joins the ranges whenever their number has doubled, so memory follows the result's size.
  private static @Nullable Object union(AggregateFunction.Group group) {
    List<Range> ranges = new ArrayList<>();
    Multirange next = null;
    long bytes = 0;
    int limit = 1024;
    for (@Nullable Object[] row : group) {
      next = set(requireNonNull(row[0]));
      ranges.addAll(next.ranges());
      bytes += Values.size(next);
      if (ranges.size() > limit) {
        Multirange joined = next.definition().of(ranges);
        ranges = new ArrayList<>(joined.ranges());
        bytes = Values.size(joined);
        limit = Math.max(limit, 2 * ranges.size());
      }
      group.context().chargeScratch(bytes);
    }
    return next == null ? null : next.definition().of(ranges);
  }
}
