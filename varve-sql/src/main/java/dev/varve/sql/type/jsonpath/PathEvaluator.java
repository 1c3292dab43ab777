package dev.varve.sql.type.jsonpath;

import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.JsonValue.Shape;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.WorkMeter;
import dev.varve.sql.type.json.JsonbBuilder;
import dev.varve.sql.type.jsonpath.PathExpr.Descendants;
import dev.varve.sql.type.jsonpath.PathExpr.Step;
import dev.varve.sql.type.regex.Regex;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Evaluates a path depth first. An item is a [Jsonb], or a [Temporal] from a date-time method.
final class PathEvaluator {
  /// Receives items, and returns whether it wants more.
  interface Sink {
    boolean accept(Object item);
  }

  private enum Truth {
    FALSE,
    UNKNOWN,
    TRUE;

    static Truth of(boolean value) {
      return value ? TRUE : FALSE;
    }
  }

  /// @param current the value of `@`
  /// @param last the value of `last`
  /// @param lenient whether a missing part selects nothing, instead of failing
  private record Scope(Object current, int last, boolean lenient) {}

  /// The work of visiting one item.
  private static final int STEPS = 32;

  private final Jsonb document;
  private final Jsonb variables;
  private final boolean strict;
  private final JsonPath.Host host;

  private long foreignObjects;

  PathEvaluator(Jsonb document, Jsonb variables, boolean strict, JsonPath.Host host) {
    this.document = document;
    this.variables = variables;
    this.strict = strict;
    this.host = host;
  }

  void run(PathExpr root, Sink sink) {
    evaluate(root, new Scope(document, 0, !strict), sink);
  }

  static @Nullable Jsonb as(Shape shape, Object item) {
    return (item instanceof Jsonb json && json.shape() == shape) ? json : null;
  }

  private boolean evaluate(PathExpr expr, Scope scope, Sink sink) {
    WorkMeter.spend(STEPS);
    return switch (expr) {
      case PathExpr.Literal(Jsonb value) -> sink.accept(value);
      case PathExpr.Symbol(String name) ->
          sink.accept(
              switch (name) {
                case "$" -> document;
                case "@" -> scope.current;
                default -> Jsonb.of(BigDecimal.valueOf(scope.last));
              });
      case PathExpr.Variable(String name) -> sink.accept(variable(name));
      case PathExpr.Chain(PathExpr head, List<Step> steps) ->
          evaluate(head, scope, item -> follow(steps, 0, item, scope, sink));
      case PathExpr.Sign sign -> sign(sign, scope, sink);
      case PathExpr.Calculation calculation -> sink.accept(calculate(calculation, scope));
      case PathExpr.Predicate predicate -> {
        Truth truth = test(predicate, scope);
        yield sink.accept(truth == Truth.UNKNOWN ? Jsonb.NULL : Jsonb.of(truth == Truth.TRUE));
      }
    };
  }

  private Jsonb variable(String name) {
    Jsonb value = variables.member(name);
    if (value == null) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT, "could not find jsonpath variable \"" + name + "\"");
    }
    return value;
  }

  /// In lax mode, passes on the elements of an array instead of the array.
  private boolean unwrapped(Object item, Sink sink) {
    return (!strict && item instanceof Jsonb array && array.shape() == Shape.ARRAY)
        ? children(array, sink)
        : sink.accept(item);
  }

  private boolean children(Jsonb container, Sink sink) {
    for (int i = 0; i < container.size(); i++) {
      WorkMeter.spend(STEPS);
      if (!sink.accept(container.value(i))) {
        return false;
      }
    }
    return true;
  }

  private List<Object> collect(PathExpr expr, Scope scope, boolean unwrap) {
    List<Object> items = new ArrayList<>();
    Sink keep =
        item -> {
          if ((items.size() & 0x3ff) == 0x3ff) {
            host.chargeScratch(64L * items.size());
          }
          return items.add(item);
        };
    evaluate(expr, scope, unwrap ? item -> unwrapped(item, keep) : keep);
    return items;
  }

  private boolean follow(List<Step> steps, int index, Object item, Scope scope, Sink sink) {
    WorkMeter.spend(STEPS);
    if (index == steps.size()) {
      return sink.accept(item);
    }
    Step step = steps.get(index);
    Scope after = step instanceof Descendants ? new Scope(scope.current, scope.last, true) : scope;
    Sink next = result -> follow(steps, index + 1, result, after, sink);
    return switch (step) {
      case PathExpr.Key(Jsonb name) -> unwrapped(item, each -> member(each, name, scope, next));
      case PathExpr.AnyKey _ ->
          unwrapped(
              item,
              each ->
                  (each instanceof Jsonb object && object.shape() == Shape.OBJECT)
                      ? children(object, next)
                      : missing(scope, SqlState.SQL_JSON_OBJECT_NOT_FOUND, ".* needs an object"));
      case PathExpr.AnyElement _ ->
          (item instanceof Jsonb array && array.shape() == Shape.ARRAY)
              ? children(array, next)
              : strict ? notAnArray(scope) : next.accept(item);
      case PathExpr.Elements elements -> elements(elements.ranges(), item, scope, next);
      case Descendants range -> descend(range, item, 0, next);
      case PathExpr.Filter(PathExpr.Predicate condition) ->
          unwrapped(
              item,
              each ->
                  test(condition, new Scope(each, scope.last, scope.lenient)) != Truth.TRUE
                      || next.accept(each));
      case PathExpr.Method method -> method(method, item, scope, next);
    };
  }

  private static boolean missing(Scope scope, SqlState state, String message) {
    if (!scope.lenient) {
      throw new PathFailure(state, "jsonpath: " + message);
    }
    return true;
  }

  private static boolean notAnArray(Scope scope) {
    return missing(scope, SqlState.SQL_JSON_ARRAY_NOT_FOUND, "the item is not an array");
  }

  private static boolean member(Object item, Jsonb name, Scope scope, Sink next) {
    Jsonb value = item instanceof Jsonb json ? json.member(name) : null;
    return value != null
        ? next.accept(value)
        : scope.lenient
            || missing(scope, SqlState.SQL_JSON_MEMBER_NOT_FOUND, "the item has no key " + name);
  }

  private boolean elements(List<PathExpr.Range> ranges, Object item, Scope scope, Sink next) {
    Jsonb array = as(Shape.ARRAY, item);
    if (array == null && strict) {
      return notAnArray(scope);
    }
    int last = array == null ? 0 : array.size() - 1;
    Scope inner = new Scope(scope.current, last, scope.lenient);
    for (PathExpr.Range range : ranges) {
      int from = subscript(range.from(), inner);
      int to = range.to() == null ? from : subscript(range.to(), inner);
      if (from < 0 || from > to || to > last) {
        missing(scope, SqlState.INVALID_SQL_JSON_SUBSCRIPT, "the subscript is out of bounds");
      }
      for (int i = Math.max(from, 0); i <= Math.min(to, last); i++) {
        if (!next.accept(array == null ? item : array.value(i))) {
          return false;
        }
      }
    }
    return true;
  }

  private int subscript(PathExpr expr, Scope scope) {
    SqlState state = SqlState.INVALID_SQL_JSON_SUBSCRIPT;
    BigInteger index = single(collect(expr, scope, false), state, "a subscript").toBigInteger();
    if (index.bitLength() >= Integer.SIZE) {
      throw new PathFailure(state, "jsonpath: the subscript is out of the range of integer");
    }
    return index.intValue();
  }

  private static BigDecimal single(List<Object> items, SqlState state, String role) {
    if (items.size() == 1
        && items.getFirst() instanceof Jsonb number
        && number.shape() == Shape.NUMBER) {
      return number.number();
    }
    throw new PathFailure(state, "jsonpath: " + role + " must be a single number");
  }

  private boolean descend(Descendants range, Object item, int level, Sink next) {
    boolean scalar = !(item instanceof Jsonb json) || json.shape().isScalar();
    boolean leaves = range.from() == Descendants.LAST && range.to() == Descendants.LAST;
    if ((level >= range.from() || (leaves && scalar && level > 0)) && !next.accept(item)) {
      return false;
    }
    return scalar
        || level >= range.to()
        || children((Jsonb) item, child -> descend(range, child, level + 1, next));
  }

  private boolean method(PathExpr.Method method, Object item, Scope scope, Sink next) {
    return switch (method.name()) {
      case "type" -> next.accept(Jsonb.of(PathMethods.typeName(item)));
      case "size" ->
          (item instanceof Jsonb array && array.shape() == Shape.ARRAY)
              ? next.accept(Jsonb.of(BigDecimal.valueOf(array.size())))
              : strict ? notAnArray(scope) : next.accept(Jsonb.of(BigDecimal.ONE));
      case "keyvalue" -> unwrapped(item, each -> keyValues(each, next));
      default -> unwrapped(item, each -> next.accept(PathMethods.apply(method, each, host)));
    };
  }

  private boolean keyValues(Object item, Sink next) {
    Jsonb object = as(Shape.OBJECT, item);
    if (object == null) {
      throw new PathFailure(
          SqlState.SQL_JSON_OBJECT_NOT_FOUND, "jsonpath: .keyvalue() needs an object");
    }
    int offset = object.offsetIn(document);
    Jsonb id =
        Jsonb.of(BigDecimal.valueOf(offset >= 0 ? offset : ++foreignObjects * 10_000_000_000L));
    for (int i = 0; i < object.size(); i++) {
      JsonbBuilder pair = JsonbBuilder.object().put("id", id).put("key", object.key(i));
      if (!next.accept(pair.put("value", object.value(i)).build().checkDepth())) {
        return false;
      }
    }
    return true;
  }

  private boolean sign(PathExpr.Sign sign, Scope scope, Sink sink) {
    for (Object item : collect(sign.operand(), scope, true)) {
      Jsonb number = as(Shape.NUMBER, item);
      if (number == null) {
        throw new PathFailure(
            SqlState.SQL_JSON_NUMBER_NOT_FOUND, "jsonpath: a sign needs a number");
      }
      if (!sink.accept(sign.negative() ? Jsonb.of(number.number().negate()) : number)) {
        return false;
      }
    }
    return true;
  }

  private Jsonb calculate(PathExpr.Calculation expr, Scope scope) {
    List<Object> left = collect(expr.left(), scope, true);
    List<Object> right = collect(expr.right(), scope, true);
    String role = "an operand of " + expr.operator();
    BigDecimal a = single(left, SqlState.SINGLETON_SQL_JSON_ITEM_REQUIRED, role);
    BigDecimal b = single(right, SqlState.SINGLETON_SQL_JSON_ITEM_REQUIRED, role);
    return PathFailure.suppressible(
        () -> Jsonb.of(Decimals.apply(expr.operator().charAt(0), a, b)));
  }

  private Truth test(PathExpr.Predicate predicate, Scope scope) {
    try {
      return switch (predicate) {
        case PathExpr.Junction junction -> {
          Truth decisive = Truth.of(junction.operator().equals("||"));
          Truth left = test(junction.left(), scope);
          Truth right = left == decisive ? left : test(junction.right(), scope);
          yield right == decisive || left != Truth.UNKNOWN ? right : left;
        }
        case PathExpr.Not not -> {
          Truth truth = test(not.operand(), scope);
          yield truth == Truth.UNKNOWN ? truth : Truth.of(truth == Truth.FALSE);
        }
        case PathExpr.IsUnknown is -> Truth.of(test(is.operand(), scope) == Truth.UNKNOWN);
        case PathExpr.Exists(PathExpr operand) ->
            Truth.of(
                strict
                    ? !collect(operand, scope, false).isEmpty()
                    : !evaluate(operand, scope, _ -> false));
        case PathExpr.Comparison(String operator, PathExpr left, PathExpr right) ->
            anyPair(
                collect(left, scope, true),
                collect(right, scope, !operator.equals("starts with")),
                (a, b) -> compare(operator, a, b));
        case PathExpr.LikeRegex(PathExpr operand, String pattern, String flags) ->
            anyPair(
                collect(operand, scope, true),
                List.of(Regex.compile(pattern, PathParser.regexFlags(flags), host)),
                (item, regex) ->
                    (item instanceof Jsonb text && text.shape() == Shape.STRING)
                        ? Truth.of(regex.test(text.string(), host))
                        : Truth.UNKNOWN);
      };
    } catch (PathFailure _) {
      return Truth.UNKNOWN;
    }
  }

  /// In strict mode an unknown pair outweighs a true one; in lax mode the reverse.
  private <T> Truth anyPair(List<Object> left, List<T> right, BiFunction<Object, T, Truth> test) {
    Truth result = Truth.FALSE;
    for (Object a : left) {
      for (T b : right) {
        WorkMeter.spend(STEPS + WorkMeter.steps(a) + WorkMeter.steps(b));
        Truth truth = test.apply(a, b);
        if (truth == (strict ? Truth.UNKNOWN : Truth.TRUE)) {
          return truth;
        }
        result = truth == Truth.FALSE ? result : truth;
      }
    }
    return result;
  }

  private Truth compare(String operator, Object a, Object b) {
    if (operator.equals("starts with")) {
      return (a instanceof Jsonb text
              && text.shape() == Shape.STRING
              && b instanceof Jsonb start
              && start.shape() == Shape.STRING)
          ? Truth.of(text.string().startsWith(start.string()))
          : Truth.UNKNOWN;
    }
    if ((as(Shape.NULL, a) == null) != (as(Shape.NULL, b) == null)) {
      return Truth.of(operator.equals("!="));
    }
    Integer order = null;
    if (a instanceof Jsonb x
        && x.shape().isScalar()
        && b instanceof Jsonb y
        && y.shape() == x.shape()) {
      order = x.compareTo(y);
    } else if (a instanceof Temporal x && b instanceof Temporal y) {
      order = PathTimes.compare(x, y, host);
    }
    if (order == null) {
      return Truth.UNKNOWN;
    }
    return Truth.of(
        switch (operator) {
          case "==" -> order == 0;
          case "!=" -> order != 0;
          case "<" -> order < 0;
          case "<=" -> order <= 0;
          case ">" -> order > 0;
          default -> order >= 0;
        });
  }
}
