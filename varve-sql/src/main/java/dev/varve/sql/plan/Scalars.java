package dev.varve.sql.plan;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.Primitive;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Builds, inspects and rewrites expressions.
public final class Scalars {
  public static final Scalar TRUE = new Scalar.Constant(true, SqlType.BOOLEAN);
  public static final Scalar FALSE = new Scalar.Constant(false, SqlType.BOOLEAN);
  public static final Scalar NULL = new Scalar.Constant(null, SqlType.NULL);
  public static final Scalar ZERO = new Scalar.Constant(0L, SqlType.BIGINT);
  public static final Scalar ONE = new Scalar.Constant(1L, SqlType.BIGINT);

  /// Common functions that return null for a null.
  private static final Set<String> STRICT =
      Set.of(
          "->",
          "->>",
          "@>",
          "<@",
          "&&",
          "lower",
          "upper",
          "length",
          "btrim",
          "starts_with",
          "extract",
          "date_part",
          "date_trunc");

  /// Marks the rows of one side of `INTERSECT` or `EXCEPT`, and is recognized by its identity.
  public static final Scalar SET_MEMBER = new Scalar.Constant(true, SqlType.BOOLEAN);

  private Scalars() {}

  /// Applies an operator with a boolean result.
  public static Scalar test(Op op, Scalar... args) {
    return new Scalar.Apply(op, List.of(args), SqlType.BOOLEAN);
  }

  /// Returns `CASE WHEN condition THEN result ELSE otherwise END`.
  public static Scalar when(Scalar condition, Scalar result, Scalar otherwise) {
    return new Scalar.Apply(Op.CASE, List.of(TRUE, condition, result, otherwise), result.type());
  }

  /// Returns an [Op#PLACEHOLDER].
  public static Scalar placeholder(int index, SqlType type) {
    return new Scalar.Apply(Op.PLACEHOLDER, List.of(index == 0 ? ZERO : ONE), type);
  }

  /// Returns whether this is `value = ANY (array)` without a conversion of either side.
  public static boolean isMembership(Scalar scalar) {
    return scalar.is(Op.ANY)
        && scalar.arg(2).is(Op.EQ)
        && scalar.arg(2).args().stream().allMatch(side -> side.is(Op.PLACEHOLDER));
  }

  /// Joins conditions with `AND` or `OR`, flattening nested uses of the same operator.
  public static Scalar join(Op op, List<Scalar> conditions) {
    List<Scalar> flat = new ArrayList<>();
    conditions.forEach(condition -> flat.addAll(split(op, condition)));
    if (flat.isEmpty()) {
      return op == Op.AND ? TRUE : FALSE;
    }
    return flat.size() == 1 ? flat.getFirst() : new Scalar.Apply(op, flat, SqlType.BOOLEAN);
  }

  /// Reverses [#join].
  public static List<Scalar> split(Op op, Scalar condition) {
    return condition.is(op) ? condition.args() : List.of(condition);
  }

  /// Negates a condition, moving the negation inwards so that indexes can use the result.
  public static Scalar not(Scalar condition) {
    if (condition.is(Op.NOT)) {
      return condition.arg(0);
    }
    if (condition.is(Op.AND) || condition.is(Op.OR)) {
      return join(
          condition.is(Op.AND) ? Op.OR : Op.AND,
          condition.args().stream().map(Scalars::not).toList());
    }
    return condition instanceof Scalar.Apply apply && apply.op().isComparison()
        ? test(apply.op().negated(), apply.arg(0), apply.arg(1))
        : test(Op.NOT, condition);
  }

  /// Converts to a type.
  public static Scalar cast(Scalar value, SqlType type) {
    return value.type().equals(type) ? value : new Scalar.Apply(Op.CAST, List.of(value), type);
  }

  /// Converts one side of an equality so that equal values on both sides hash alike.
  public static Scalar hashable(Scalar value, SqlType other) {
    SqlType type = value.type();
    boolean alike =
        (type.isInteger() && other.isInteger())
            || (type.kind() == SqlType.Kind.TEXT && type.isSame(other))
            || (type.isSame(other)
                && type.layout() == other.layout()
                && type.scale() == other.scale());
    return alike ? value : cast(value, requireNonNull(SqlType.common(type, other)));
  }

  /// Returns whether the expression or any operand at any depth passes the test.
  public static boolean any(Scalar scalar, Predicate<Scalar> test) {
    if (test.test(scalar)) {
      return true;
    }
    for (Scalar arg : scalar.args()) {
      if (any(arg, test)) {
        return true;
      }
    }
    return false;
  }

  /// Visits the expression and its operands at every depth.
  public static void visit(Scalar scalar, Consumer<Scalar> visitor) {
    visitor.accept(scalar);
    for (Scalar arg : scalar.args()) {
      visit(arg, visitor);
    }
  }

  /// Returns the columns that the expressions read, also from within subqueries.
  public static Set<Var> columns(List<Scalar> scalars) {
    Set<Var> columns = new LinkedHashSet<>();
    for (Scalar scalar : scalars) {
      visit(
          scalar,
          part -> {
            if (part instanceof Var column) {
              columns.add(column);
            } else if (part instanceof Subquery subquery) {
              columns.addAll(subquery.correlation());
            }
          });
    }
    return columns;
  }

  /// Returns the subqueries in the expressions.
  public static List<Subquery> subqueries(List<Scalar> scalars) {
    List<Subquery> found = new ArrayList<>();
    for (Scalar scalar : scalars) {
      visit(
          scalar,
          part -> {
            if (part instanceof Subquery subquery) {
              found.add(subquery);
            }
          });
    }
    return found;
  }

  /// Returns whether the expression reads any of the columns.
  public static boolean reads(Scalar scalar, Collection<Var> columns) {
    return any(
        scalar,
        part ->
            part instanceof Var column
                ? columns.contains(column)
                : part instanceof Subquery subquery
                    && !Collections.disjoint(columns, subquery.correlation()));
  }

  /// Returns whether the expression contains a correlated subquery.
  public static boolean isCorrelated(Scalar scalar) {
    return any(
        scalar, part -> part instanceof Subquery subquery && !subquery.correlation().isEmpty());
  }

  /// Returns whether two evaluations on the same row can differ. An uncorrelated subquery runs
  /// once.
  public static boolean isVolatile(Scalar scalar) {
    return any(
        scalar,
        part ->
            part instanceof Scalar.Call call
                ? !call.function().stable()
                : part instanceof Subquery subquery
                    && subquery.isVolatile()
                    && !subquery.correlation().isEmpty());
  }

  /// Returns whether a condition only compares values, also in its subqueries, so that it may be
  /// evaluated for rows that would not have reached it.
  public static boolean cannotFail(Scalar condition) {
    return !any(
        condition,
        part ->
            switch (part) {
              case Scalar.Call _ -> true;
              case Scalar.Apply apply -> apply.op().compareTo(Op.IN) > 0;
              case Subquery subquery ->
                  subquery.kind() == Subquery.Kind.VALUE
                      || subquery.kind() == Subquery.Kind.ROW
                      || !cannotFail(subquery.logical());
              default -> false;
            });
  }

  private static boolean cannotFail(Rel rel) {
    return Rels.expressions(rel).stream().allMatch(Scalars::cannotFail)
        && Rels.inputs(rel).stream().allMatch(Scalars::cannotFail);
  }

  /// Replaces subexpressions, outermost first. The plans of subqueries are not changed.
  public static Scalar replace(Scalar scalar, Map<Scalar, ? extends Scalar> replacements) {
    Scalar replacement = replacements.get(scalar);
    if (replacement != null) {
      return replacement;
    }
    if (scalar.args().isEmpty()) {
      return scalar;
    }
    List<Scalar> args = new ArrayList<>();
    for (Scalar arg : scalar.args()) {
      args.add(replace(arg, replacements));
    }
    return switch (scalar) {
      case Scalar.Apply s -> new Scalar.Apply(s.op(), args, s.type());
      case Scalar.Call s -> new Scalar.Call(s.name(), s.function(), args);
      case Subquery s when !args.equals(s.args()) ->
          new Subquery(s.kind(), s.logical(), s.columns(), s.op(), args);
      default -> scalar;
    };
  }

  /// Returns whether a condition cannot be true when all the columns are null.
  public static boolean rejectsNulls(Scalar condition, Set<Var> columns) {
    if (condition.is(Op.OR)) {
      return condition.args().stream().allMatch(branch -> rejectsNulls(branch, columns));
    }
    if (condition.is(Op.AND)) {
      return condition.args().stream().anyMatch(term -> rejectsNulls(term, columns));
    }
    if (condition.is(Op.NOT) && condition.arg(0).is(Op.IS_NULL)) {
      return isNull(condition.arg(0).arg(0), columns);
    }
    return isNull(isMembership(condition) ? condition.arg(0) : condition, columns);
  }

  private static boolean isNull(Scalar value, Set<Var> columns) {
    if (value.is(Op.IN) || value.is(Op.LIKE) || value.is(Op.ILIKE) || value.is(Op.NOT)) {
      return isNull(value.arg(0), columns);
    }
    boolean strict =
        value instanceof Scalar.Call call
            ? call.function().routine() == 0 && STRICT.contains(call.name())
            : value instanceof Scalar.Apply apply && apply.op().isStrict();
    return strict
        ? value.args().stream().anyMatch(arg -> isNull(arg, columns))
        : value instanceof Var && columns.contains(value);
  }

  /// Returns a call of a function that is not in the registry.
  public static Scalar call(
      String name,
      SqlType type,
      List<Scalar> args,
      ScalarFunction.Body body,
      ScalarFunction.Trait... traits) {
    return new Scalar.Call(
        name, BoundFunction.of(type, args.stream().map(Scalar::type).toList(), body, traits), args);
  }

  /// Returns an array of values that have its element type.
  public static Scalar array(SqlType element, List<Scalar> values) {
    return call(
        "ARRAY", element.array(), values, Primitive.ARRAY, ScalarFunction.Trait.ACCEPTS_NULL);
  }

  /// Returns a row of an anonymous type.
  public static Scalar row(List<String> names, List<Scalar> values) {
    RowType type = RowType.anonymous(names, values.stream().map(Scalar::type).toList());
    return call("ROW", type.type(), values, Primitive.ROW, ScalarFunction.Trait.ACCEPTS_NULL);
  }
}
