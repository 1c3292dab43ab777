package dev.varve.sql.function.aggregate;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Form;
import dev.varve.sql.function.AggregateFunction.Group;
import dev.varve.sql.function.AggregateFunction.Reduction;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The aggregates that are called with `WITHIN GROUP`.
final class OrderedSets {
  private OrderedSets() {}

  static void addTo(Builtins table) {
    for (String type : List.of("double", "interval")) {
      ordered(table, "percentile_cont(double, " + type + ") " + type, g -> percentile(g, true));
      ordered(
          table,
          "percentile_cont(double[], " + type + ") " + type + "[]",
          g -> percentile(g, true));
      ordered(table, "median(" + type + ") " + type, g -> percentile(g, true));
    }
    ordered(table, "percentile_disc(double, any) any", g -> percentile(g, false));
    ordered(table, "percentile_disc(double[], anyelement) anyarray", g -> percentile(g, false));
    ordered(table, "mode(any) any", OrderedSets::mode);
    hypothetical(table, "rank(any) bigint", g -> 1 + rowsBefore(g, false, false));
    hypothetical(table, "dense_rank(any) bigint", g -> 1 + rowsBefore(g, false, true));
    hypothetical(
        table,
        "percent_rank(any) double",
        g -> (double) rowsBefore(g, false, false) / Math.max(1, g.size()));
    hypothetical(
        table, "cume_dist(any) double", g -> (1.0 + rowsBefore(g, true, false)) / (g.size() + 1));
  }

  private static void ordered(Builtins table, String declaration, Reduction body) {
    table.add(declaration, new AggregateFunction(Form.ORDERED_SET, body));
  }

  private static void hypothetical(Builtins table, String declaration, Reduction body) {
    table.add(declaration, new AggregateFunction(Form.HYPOTHETICAL, body), VARIADIC, ACCEPTS_NULL);
  }

  private static @Nullable Object percentile(Group group, boolean continuous) {
    Iterator<@Nullable Object[]> rows = group.iterator();
    @Nullable Object[] row = rows.next();
    int last = row.length - 1;
    Object wanted = last == 0 ? (Object) 0.5 : row[0];
    List<@Nullable Object> fractions =
        wanted instanceof ArrayValue array ? array.elements() : Collections.singletonList(wanted);
    double[] positions =
        fractions.stream()
            .mapToDouble(f -> f == null ? -1 : position((Double) f, group.size(), continuous))
            .toArray();
    @Nullable Object[] results = new Object[positions.length];
    @Nullable Object[] previous = row;
    long at = 0;
    for (int i :
        IntStream.range(0, positions.length)
            .filter(i -> positions[i] >= 0)
            .boxed()
            .sorted(Comparator.comparingDouble(i -> positions[i]))
            .toList()) {
      long unread = (long) Math.ceil(positions[i]) - 2 - at;
      if (unread > 0 && rows instanceof AggregateFunction.Skipping source) {
        source.skip(unread);
        at += unread;
      }
      for (; at < (long) Math.ceil(positions[i]); at++) {
        previous = row;
        row = rows.next();
      }
      double share = positions[i] - Math.floor(positions[i]);
      results[i] =
          share == 0
              ? row[last]
              : between(requireNonNull(previous[last]), requireNonNull(row[last]), share);
    }
    return wanted instanceof ArrayValue array
        ? array.with(group.resultType(), results)
        : results[0];
  }

  private static double position(double fraction, long count, boolean continuous) {
    if (!(fraction >= 0 && fraction <= 1)) {
      throw new SqlException(
          SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
          "a percentile must be between 0 and 1, not " + fraction);
    }
    return continuous ? fraction * (count - 1) : Math.max(0, Math.ceil(fraction * count) - 1);
  }

  private static Object between(Object low, Object high, double share) {
    if (low instanceof Double number) {
      return number + share * ((Double) high - number);
    }
    Object distance = Arithmetic.apply('-', high, low, SqlType.INTERVAL);
    return Arithmetic.apply(
        '+', low, Arithmetic.apply('*', distance, share, SqlType.INTERVAL), SqlType.INTERVAL);
  }

  /// Returns the first of the most frequent values.
  private static @Nullable Object mode(Group group) {
    Object best = null;
    Object current = null;
    long most = 0;
    long count = 0;
    for (@Nullable Object[] row : group) {
      if (current == null || Values.compare(current, requireNonNull(row[0])) != 0) {
        current = row[0];
        count = 0;
      }
      if (++count > most) {
        most = count;
        best = current;
      }
    }
    return best;
  }

  /// Counts the rows that sort before the hypothetical one, which is the first half of each row.
  private static long rowsBefore(Group group, boolean withPeers, boolean distinct) {
    int width = group.order().size();
    long count = 0;
    @Nullable Object[] previous = null;
    for (@Nullable Object[] row : group) {
      if (compare(group, row, row, 0) >= (withPeers ? 1 : 0)) {
        break;
      }
      count += distinct && previous != null && compare(group, row, previous, width) == 0 ? 0 : 1;
      previous = row;
    }
    return count;
  }

  /// Compares the sort values of `row` with the values of `other` from `start` on.
  private static int compare(
      Group group, @Nullable Object[] row, @Nullable Object[] other, int start) {
    int width = group.order().size();
    int result = 0;
    for (int i = 0; result == 0 && i < width; i++) {
      AggregateFunction.Order order = group.order().get(i);
      Object a = row[width + i];
      Object b = other[start + i];
      if (a == null || b == null) {
        result = (order.nullsFirst() ? -1 : 1) * Boolean.compare(a == null, b == null);
      } else {
        result = order.descending() ? Values.compare(b, a) : Values.compare(a, b);
      }
    }
    return result;
  }
}
