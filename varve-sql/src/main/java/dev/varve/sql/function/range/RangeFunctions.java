package dev.varve.sql.function.range;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.range.Multirange;
import dev.varve.sql.type.range.MultirangeType;
import dev.varve.sql.type.range.Range;
import dev.varve.sql.type.range.RangeType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;

/// The functions and operators of ranges and multiranges. They are declared once, with `R`, `M` and
/// `E` for a range type, its multirange type and the type of its limits.
public final class RangeFunctions {
  /// Stand for the names of the two types.
  private static final String RANGE = "range constructor";

  private static final String MULTIRANGE = "multirange constructor";

  private static final Map<String, List<ScalarFunction>> TEMPLATES = templates();

  private static final Set<String> BRACKETS = Set.of("[)", "[]", "(]", "()");

  private RangeFunctions() {}

  static void addTo(Builtins f) {
    for (RangeType type : RangeType.ALL) {
      for (String name : TEMPLATES.keySet()) {
        String own =
            name.equals(RANGE)
                ? type.identity().name()
                : name.equals(MULTIRANGE) ? type.multirange().identity().name() : name;
        f.table.computeIfAbsent(own, _ -> new ArrayList<>()).addAll(of(type, name));
      }
    }
  }

  /// Returns the functions that a range type has under a name.
  public static List<ScalarFunction> of(RangeType type, String name) {
    UnaryOperator<SqlType> actual =
        each ->
            each == PseudoType.ANY_RANGE
                ? type.type()
                : each == PseudoType.ANY_MULTIRANGE
                    ? type.multirange().type()
                    : each == PseudoType.ANY_ELEMENT ? type.element() : each;
    return TEMPLATES.getOrDefault(name, List.of()).stream()
        .map(f ->
            new ScalarFunction(
                actual.apply(f.result()),
                f.parameters().stream().map(actual).toList(),
                f.required(),
                f.traits(),
                f.body()))
        .toList();
  }

  /// Returns the functions that have the name of a range or multirange type.
  public static List<ScalarFunction> constructors(SqlType type) {
    return of(
        requireNonNull(RangeType.of(type)),
        type.definition() instanceof RangeType ? RANGE : MULTIRANGE);
  }

  private static Map<String, List<ScalarFunction>> templates() {
    Builtins f = new Builtins(false);
    BiConsumer<String, ScalarFunction.Body> add =
        (declaration, body) ->
            f.add(
                declaration
                    .replace("R", "anyrange")
                    .replace("M", "anymultirange")
                    .replace("E", "anyelement"),
                body);
    add.accept("@>(R, R) bool", a -> range(a, 0).contains(range(a, 1)));
    add.accept("<@(R, R) bool", a -> range(a, 1).contains(range(a, 0)));
    add.accept("@>(R, E) bool", a -> range(a, 0).contains(range(a, 0).definition().only(a.get(1))));
    add.accept("<@(E, R) bool", a -> range(a, 1).contains(range(a, 1).definition().only(a.get(0))));
    add.accept("&&(R, R) bool", test((x, y) -> !x.intersection(y).isEmpty()));
    add.accept("*(R, R) R", a -> range(a, 0).intersection(range(a, 1)));
    add.accept("+(R, R) R", a -> union(range(a, 0), range(a, 1)));
    add.accept("-(R, R) R", a -> difference(range(a, 0), range(a, 1)));
    add.accept("range_merge(R, R) R", a -> around(range(a, 0), range(a, 1)));
    List.of("(R)", "(M)").forEach(operand -> addLimits(add, operand));
    List.of("(R, R)", "(M, M)", "(M, R)", "(R, M)")
        .forEach(operands -> addPositions(add, operands));
    MultirangeFunctions.addTo(add);
    f.add("r(anyelement, anyelement, text?) anyrange", RangeFunctions::create, ACCEPTS_NULL);
    f.add("m(anyrange?) anymultirange", RangeFunctions::collect);
    f.add("m(anyrange, anyrange) anymultirange", RangeFunctions::collect, ACCEPTS_NULL, VARIADIC);
    f.table.put(RANGE, requireNonNull(f.table.remove("r")));
    f.table.put(MULTIRANGE, requireNonNull(f.table.remove("m")));
    return f.table;
  }

  private static void addLimits(BiConsumer<String, ScalarFunction.Body> add, String operand) {
    add.accept(
        "lower" + operand + " E", a -> range(a, 0).isEmpty() ? null : range(a, 0).from().value());
    add.accept(
        "upper" + operand + " E", a -> range(a, 0).isEmpty() ? null : range(a, 0).to().value());
    add.accept("isempty" + operand + " bool", a -> range(a, 0).isEmpty());
    add.accept("lower_inc" + operand + " bool", a -> range(a, 0).includesLower());
    add.accept("upper_inc" + operand + " bool", a -> range(a, 0).includesUpper());
    add.accept(
        "lower_inf" + operand + " bool",
        a -> !range(a, 0).isEmpty() && range(a, 0).from().value() == null);
    add.accept(
        "upper_inf" + operand + " bool",
        a -> !range(a, 0).isEmpty() && range(a, 0).to().value() == null);
  }

  private static void addPositions(BiConsumer<String, ScalarFunction.Body> add, String operands) {
    String rest = operands + " bool";
    add.accept("<<" + rest, test((x, y) -> x.to().compareTo(y.from()) <= 0));
    add.accept(">>" + rest, test((x, y) -> y.to().compareTo(x.from()) <= 0));
    add.accept("&<" + rest, test((x, y) -> x.to().compareTo(y.to()) <= 0));
    add.accept("&>" + rest, test((x, y) -> x.from().compareTo(y.from()) >= 0));
    add.accept(
        "-|-" + rest,
        test((x, y) -> x.to().compareTo(y.from()) == 0 || y.to().compareTo(x.from()) == 0));
  }

  /// Returns a range, or the range around a multirange.
  private static Range range(Arguments a, int index) {
    return a.get(index) instanceof Multirange set ? set.span() : (Range) a.get(index);
  }

  private static Multirange collect(Arguments a) {
    List<Range> ranges = Builtins.present(a).map(Range.class::cast).toList();
    if (ranges.size() < a.count()) {
      throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "a multirange cannot contain a null");
    }
    return ((MultirangeType) a.resultType().definition()).of(ranges);
  }

  /// Returns a test that is false if either range is empty.
  private static ScalarFunction.Body test(BiPredicate<Range, Range> test) {
    return a ->
        !range(a, 0).isEmpty() && !range(a, 1).isEmpty() && test.test(range(a, 0), range(a, 1));
  }

  private static Range create(Arguments a) {
    RangeType type = (RangeType) a.resultType().definition();
    Object brackets = a.count() > 2 ? a.values()[2] : "[)";
    if (!(brackets instanceof String text && BRACKETS.contains(text))) {
      throw new SqlException(
          brackets == null ? SqlState.DATA_EXCEPTION : SqlState.SYNTAX_ERROR,
          "the bounds of a range must be '[)', '[]', '(]' or '()'");
    }
    return type.of(a.values()[0], a.values()[1], text.startsWith("["), text.endsWith("]"));
  }

  private static Range.End least(Range.End a, Range.End b) {
    return a.compareTo(b) <= 0 ? a : b;
  }

  private static Range.End greatest(Range.End a, Range.End b) {
    return a.compareTo(b) >= 0 ? a : b;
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
    if (x.intersection(y).isEmpty()) {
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
