package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;

import dev.varve.sql.type.Range;
import dev.varve.sql.type.RangeType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/// The functions and operators of ranges.
final class RangeFunctions {
  private RangeFunctions() {}

  static void addTo(Builtins f) {
    for (RangeType type : RangeType.ALL) {
      String name = type.identity().name();
      String element = type.element().definition().identity().name();
      BiConsumer<String, ScalarFunction.Body> add =
          (declaration, body) -> f.add(declaration.replace("R", name).replace("E", element), body);
      f.add(
          "%1$s(%2$s, %2$s, text?) %1$s".formatted(name, element),
          a -> create(type, a),
          ACCEPTS_NULL);
      add.accept("lower(R) E", a -> range(a, 0).isEmpty() ? null : range(a, 0).from().value());
      add.accept("upper(R) E", a -> range(a, 0).isEmpty() ? null : range(a, 0).to().value());
      add.accept("isempty(R) bool", a -> range(a, 0).isEmpty());
      add.accept("lower_inc(R) bool", a -> range(a, 0).includesLower());
      add.accept("upper_inc(R) bool", a -> range(a, 0).includesUpper());
      add.accept(
          "lower_inf(R) bool", a -> !range(a, 0).isEmpty() && range(a, 0).from().value() == null);
      add.accept(
          "upper_inf(R) bool", a -> !range(a, 0).isEmpty() && range(a, 0).to().value() == null);
      add.accept("@>(R, R) bool", a -> contains(range(a, 0), range(a, 1)));
      add.accept("<@(R, R) bool", a -> contains(range(a, 1), range(a, 0)));
      add.accept("@>(R, E) bool", a -> contains(range(a, 0), only(type, a.get(1))));
      add.accept("<@(E, R) bool", a -> contains(range(a, 1), only(type, a.get(0))));
      add.accept("&&(R, R) bool", test((x, y) -> !intersection(x, y).isEmpty()));
      add.accept("<<(R, R) bool", test((x, y) -> x.to().compareTo(y.from()) <= 0));
      add.accept(">>(R, R) bool", test((x, y) -> y.to().compareTo(x.from()) <= 0));
      add.accept("&<(R, R) bool", test((x, y) -> x.to().compareTo(y.to()) <= 0));
      add.accept("&>(R, R) bool", test((x, y) -> x.from().compareTo(y.from()) >= 0));
      add.accept(
          "-|-(R, R) bool",
          test((x, y) -> x.to().compareTo(y.from()) == 0 || y.to().compareTo(x.from()) == 0));
      add.accept("*(R, R) R", a -> intersection(range(a, 0), range(a, 1)));
      add.accept("+(R, R) R", a -> union(range(a, 0), range(a, 1)));
      add.accept("-(R, R) R", a -> difference(range(a, 0), range(a, 1)));
      add.accept("range_merge(R, R) R", a -> around(range(a, 0), range(a, 1)));
    }
  }

  private static Range range(Arguments a, int index) {
    return (Range) a.get(index);
  }

  /// Returns a test that is false if either range is empty.
  private static ScalarFunction.Body test(BiPredicate<Range, Range> test) {
    return a ->
        !range(a, 0).isEmpty() && !range(a, 1).isEmpty() && test.test(range(a, 0), range(a, 1));
  }

  private static Range create(RangeType type, Arguments a) {
    Object brackets = a.count() > 2 ? a.values()[2] : "[)";
    if (!(brackets instanceof String text && text.matches("[\\[(][\\])]"))) {
      throw new SqlException(
          brackets == null ? SqlState.DATA_EXCEPTION : SqlState.SYNTAX_ERROR,
          "the bounds of a range must be '[)', '[]', '(]' or '()'");
    }
    return type.of(a.values()[0], a.values()[1], text.startsWith("["), text.endsWith("]"));
  }

  private static Range only(RangeType type, Object value) {
    return type.between(new Range.End(value, false), new Range.End(value, true));
  }

  private static boolean contains(Range whole, Range part) {
    return part.isEmpty()
        || (!whole.isEmpty()
            && whole.from().compareTo(part.from()) <= 0
            && whole.to().compareTo(part.to()) >= 0);
  }

  private static Range.End least(Range.End a, Range.End b) {
    return a.compareTo(b) <= 0 ? a : b;
  }

  private static Range.End greatest(Range.End a, Range.End b) {
    return a.compareTo(b) >= 0 ? a : b;
  }

  private static Range intersection(Range x, Range y) {
    return x.isEmpty() || y.isEmpty()
        ? x.definition().empty()
        : x.definition().between(greatest(x.from(), y.from()), least(x.to(), y.to()));
  }

  private static Range around(Range x, Range y) {
    if (x.isEmpty() || y.isEmpty()) {
      return x.isEmpty() ? y : x;
    }
    return x.definition().between(least(x.from(), y.from()), greatest(x.to(), y.to()));
  }

  private static Range union(Range x, Range y) {
    if (!x.isEmpty()
        && !y.isEmpty()
        && least(x.to(), y.to()).compareTo(greatest(x.from(), y.from())) < 0) {
      throw gap("union");
    }
    return around(x, y);
  }

  private static Range difference(Range x, Range y) {
    if (intersection(x, y).isEmpty()) {
      return x;
    }
    Range below = x.definition().between(x.from(), y.from());
    Range above = x.definition().between(y.to(), x.to());
    if (!below.isEmpty() && !above.isEmpty()) {
      throw gap("difference");
    }
    return below.isEmpty() ? above : below;
  }

  private static SqlException gap(String operation) {
    return new SqlException(
        SqlState.DATA_EXCEPTION, "result of range " + operation + " would not be contiguous");
  }
}
