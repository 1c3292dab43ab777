package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Turns `IN` and `EXISTS` conditions into joins.
final class Unnesting {
  private Unnesting() {}

  /// Returns a join that applies the condition to the input, or null if there is none.
  static @Nullable Rel join(Rel input, Scalar condition, Folding folding) {
    boolean negated = condition.is(Op.NOT);
    if (!((negated ? condition.arg(0) : condition) instanceof Subquery subquery)
        || subquery.kind() == Subquery.Kind.VALUE
        || subquery.op() != Op.EQ
        || subquery.isVolatile()
        || Scalars.isVolatile(subquery)) {
      return null;
    }
    Set<Var> outer = Rels.columns(input);
    boolean correlated = !Collections.disjoint(subquery.correlation(), outer);
    if (!Scalars.reads(subquery, outer)) {
      return null;
    }
    List<Scalar> on = new ArrayList<>();
    for (int i = 0; i < subquery.args().size(); i++) {
      on.add(Scalars.test(Op.EQ, subquery.arg(i), subquery.columns().get(i)));
    }
    if (negated
        && !Rels.<Scalar>concat(subquery.args(), subquery.columns()).stream()
            .allMatch(value -> value instanceof Var column && !column.nullable())) {
      return correlated || on.size() > 1 ? null : notIn(input, subquery, on);
    }
    if (!correlated && !negated) {
      return new Rel.Join(
          JoinType.INNER,
          input,
          new Rel.Aggregate(
              subquery.logical(), subquery.columns().stream().distinct().toList(), List.of()),
          on);
    }
    Rel inner =
        liftCorrelation(
            subquery.kind() == Subquery.Kind.EXISTS
                ? unlimited(subquery.logical(), folding)
                : subquery.logical(),
            outer,
            on);
    if (!Collections.disjoint(Rels.correlation(inner), outer)) {
      return null;
    }
    // A condition on the outer row alone is tested once for that row, not for each pair.
    Set<Var> own = Rels.columns(inner);
    List<Scalar> outerOnly =
        Conditions.take(on, c -> !negated && !Scalars.reads(c, own) && Scalars.cannotFail(c));
    return new Rel.Join(
        negated ? JoinType.ANTI : JoinType.SEMI, Rels.filter(input, outerOnly), inner, on);
  }

  /// `x NOT IN (rows)` holds if there are no rows, or if there is no match and nothing is null. The
  /// rows are read twice, so a subquery with subqueries of its own is left alone.
  private static @Nullable Rel notIn(Rel input, Subquery subquery, List<Scalar> on) {
    Rel rows = subquery.logical();
    List<Subquery> nested = new ArrayList<>();
    Rels.visit(rows, rel -> nested.addAll(Scalars.subqueries(Rels.expressions(rel))));
    if (!nested.isEmpty()) {
      return null;
    }
    Scalar anyNull =
        Subquery.exists(
            Rels.filter(rows, List.of(Scalars.test(Op.IS_NULL, subquery.columns().getFirst()))));
    Scalar unknown =
        Scalars.when(Scalars.test(Op.IS_NULL, subquery.arg(0)), Subquery.exists(rows), anyNull);
    return new Rel.Join(JoinType.ANTI, Rels.filter(input, List.of(Scalars.not(unknown))), rows, on);
  }

  /// Removes the operators that do not change whether there is a row.
  private static Rel unlimited(Rel rel, Folding folding) {
    return switch (rel) {
      case Rel.Limit r
          when r.offset() == Scalars.NULL
              && Boolean.TRUE.equals(
                  folding.decide(Scalars.test(Op.GT, r.count(), Scalars.ZERO))) ->
          unlimited(r.input(), folding);
      case Rel.Aggregate r when r.calls().isEmpty() && !r.keys().isEmpty() ->
          unlimited(r.input(), folding);
      case Rel.Sort _, Rel.Compute _ -> unlimited(((Rel.Unary) rel).input(), folding);
      default -> rel;
    };
  }

  private static Rel liftCorrelation(Rel rel, Set<Var> outer, List<Scalar> lifted) {
    if (rel instanceof Rel.Compute compute
        && compute.columns().stream()
            .noneMatch(c -> c.used() || Scalars.columns(lifted).contains(c))) {
      return liftCorrelation(compute.input(), outer, lifted);
    }
    if (rel instanceof Rel.Filter filter) {
      List<Scalar> kept = Conditions.simplify(filter.conditions());
      List<Scalar> correlated = Conditions.take(kept, c -> Scalars.reads(c, outer));
      lifted.addAll(correlated);
      // What may fail is tested only for the rows that some outer row refers to.
      lifted.addAll(Conditions.take(kept, c -> !correlated.isEmpty() && Preconditions.mayFail(c)));
      return Rels.filter(filter.input(), kept);
    }
    return rel;
  }
}
