package dev.varve.sql.plan.optimize;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Replaces subqueries that aggregate or test for rows, and are correlated by equalities alone,
/// with outer joins to their rows grouped by those equalities.
///
/// The join also aggregates groups that no row asks for, so nothing below the grouping may be able
/// to fail, and a sum reports its overflow only when a row reads it. What the subquery computes
/// from its aggregates takes its place in the expression.
final class Decorrelation {
  private static final int MAX_JOINS = 8;

  private final Map<Scalar, Scalar> values = new HashMap<>();
  private final Set<Var> outer;
  private Rel input;

  private Decorrelation(Rel input) {
    this.input = input;
    outer = Rels.columns(input);
  }

  /// Rewrites the expressions in place, and returns the input that they then need.
  static Rel apply(Rel input, List<Scalar> expressions, Predicate<Subquery> worthwhile) {
    Decorrelation rewrite = new Decorrelation(input);
    for (Subquery subquery : Scalars.subqueries(expressions)) {
      if (rewrite.values.size() < MAX_JOINS
          && !rewrite.values.containsKey(subquery)
          && !subquery.isVolatile()
          && !subquery.correlation().isEmpty()
          && rewrite.outer.containsAll(subquery.correlation())
          && !isGuarded(subquery, expressions)
          && worthwhile.test(subquery)) {
        Scalar value =
            switch (subquery.kind()) {
              case VALUE -> rewrite.value(subquery.logical(), subquery.columns().getFirst());
              case EXISTS -> rewrite.exists(subquery.logical());
              default -> null;
            };
        if (value != null) {
          rewrite.values.put(subquery, value);
        }
      }
    }
    if (!rewrite.values.isEmpty()) {
      expressions.replaceAll(expression -> Scalars.replace(expression, rewrite.values));
    }
    return rewrite.input;
  }

  /// A branch that is never taken must not raise the errors of its subquery.
  private static boolean isGuarded(Subquery subquery, List<Scalar> expressions) {
    Predicate<Scalar> guards =
        part ->
            (part.is(Op.CASE) || part.is(Op.COALESCE))
                && Scalars.subqueries(part.args().subList(1, part.args().size()))
                    .contains(subquery);
    return expressions.stream().anyMatch(each -> Scalars.any(each, guards));
  }

  private @Nullable Scalar value(Rel plan, Scalar result) {
    if (plan instanceof Rel.Compute compute && Scalars.subqueries(compute.values()).isEmpty()) {
      Map<Scalar, Scalar> computed = new HashMap<>();
      for (int i = 0; i < compute.columns().size(); i++) {
        computed.put(compute.columns().get(i), compute.values().get(i));
      }
      return value(compute.input(), Scalars.replace(result, computed));
    }
    if (!(plan instanceof Rel.Aggregate aggregate) || !aggregate.keys().isEmpty()) {
      return null;
    }
    Map<Scalar, Scalar> results = new HashMap<>();
    List<SetCall> calls = new ArrayList<>();
    for (SetCall call : aggregate.calls()) {
      if (!(call.function().method() instanceof Intrinsic function)
          || function.compareTo(Intrinsic.MAX) > 0
          || !Collections.disjoint(call.inputs(), outer)) {
        return null;
      }
      if (function == Intrinsic.COUNT) {
        results.put(
            call.result(),
            new Scalar.Apply(Op.COALESCE, List.of(call.result(), Scalars.ZERO), SqlType.BIGINT));
      }
      if (mayOverflow(call)) {
        results.put(call.result(), deferOverflow(call, calls));
      } else {
        calls.add(call);
      }
    }
    return join(aggregate.input(), calls) ? Scalars.replace(result, results) : null;
  }

  private static boolean mayOverflow(SetCall call) {
    if (!call.is(Intrinsic.SUM) && !call.is(Intrinsic.AVG)) {
      return false;
    }
    SqlType type = call.args().getFirst().type();
    return !type.isInteger() && !(type.kind() == SqlType.Kind.DECIMAL && type.precision() > 0);
  }

  /// Adds the calls that replace a sum or average, and returns its value. A group that has values
  /// but no result has overflowed.
  private static Scalar deferOverflow(SetCall call, List<SetCall> calls) {
    AggregateFunction.Form form = call.function().form();
    Intrinsic lenient = call.is(Intrinsic.SUM) ? Intrinsic.SUM_OR_NULL : Intrinsic.AVG_OR_NULL;
    calls.add(
        new SetCall(
            call.result(),
            new AggregateFunction(form, lenient),
            call.args(),
            call.marked(),
            call.distinct(),
            call.order()));
    Var summed = call.args().getFirst();
    Var count = new Var("count(" + summed + ")", SqlType.BIGINT);
    calls.add(new SetCall(count, form, Intrinsic.COUNT, List.of(summed)));
    SqlType type = call.result().type();
    BoundFunction check =
        BoundFunction.of(
            type,
            List.of(SqlType.BIGINT),
            arguments -> {
              if (arguments.integer(0) > 0) {
                throw Arithmetic.overflow(type);
              }
              return null;
            });
    Scalar failure = new Scalar.Call("overflow", check, List.of(count));
    return new Scalar.Apply(Op.COALESCE, List.of(call.result(), failure), type);
  }

  private @Nullable Scalar exists(Rel plan) {
    if (plan instanceof Rel.Compute compute) {
      return exists(compute.input());
    }
    Var count = new Var("count(*)", SqlType.BIGINT);
    SetCall call = new SetCall(count, AggregateFunction.Form.PLAIN, Intrinsic.COUNT, List.of());
    return join(plan, List.of(call)) ? Scalars.not(Scalars.test(Op.IS_NULL, count)) : null;
  }

  private boolean join(Rel rows, List<SetCall> calls) {
    Rel.Compute arguments = rows instanceof Rel.Compute compute ? compute : null;
    if (!((arguments == null ? rows : arguments.input()) instanceof Rel.Filter filter)
        || (arguments != null && !arguments.values().stream().allMatch(Scalars::cannotFail))) {
      return false;
    }
    List<Scalar> own = Conditions.simplify(filter.conditions());
    List<Scalar> on = Conditions.take(own, condition -> Scalars.reads(condition, outer));
    Rel grouped = Rels.filter(filter.input(), own);
    if (arguments != null) {
      grouped = new Rel.Compute(grouped, arguments.columns(), arguments.values());
    }
    Conditions.Keys equalities = Conditions.keys(on, outer, Rels.columns(filter.input()));
    List<Var> keys = new ArrayList<>();
    for (Scalar key : equalities.right()) {
      // A conversion could make two groups match one row.
      if (!(key instanceof Var column)) {
        return false;
      }
      keys.add(column);
    }
    if (keys.isEmpty()
        || !equalities.rest().isEmpty()
        || Preconditions.mayFail(grouped)
        || !equalities.left().stream().allMatch(key -> key instanceof Var)
        || !Collections.disjoint(Rels.correlation(grouped), outer)) {
      return false;
    }
    Rel groups = new Rel.Aggregate(grouped, keys.stream().distinct().toList(), calls);
    input = new Rel.Join(JoinType.LEFT, input, groups, on);
    return true;
  }
}
