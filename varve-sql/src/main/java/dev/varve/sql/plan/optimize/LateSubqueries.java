package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.SqlType;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Moves computed columns with correlated subqueries above the operators that drop rows and do not
/// read them.
@NullMarked
record LateSubqueries(Estimates estimates) {
  /// A plan that lacks some columns, and their values.
  private record Split(Rel plan, Map<Var, Scalar> late) {}

  Candidate apply(Candidate candidate) {
    Split split = split(candidate.plan());
    return split.plan == candidate.plan() || !estimates.tuning.allows(Shortcut.LATE_SUBQUERIES)
        ? candidate
        : estimates.like(candidate, compute(split.plan, split.late));
  }

  private Split split(Rel rel) {
    Map<Var, Scalar> late = new LinkedHashMap<>();
    Rel plan =
        switch (rel) {
          case Rel.Compute r -> withoutSubqueries(r, late);
          case Rel.Filter r ->
              new Rel.Filter(pass(r, r.input(), r.conditions(), late), r.conditions());
          case Rel.Sort r ->
              new Rel.Sort(
                  pass(r, r.input(), SortKey.columns(r.keys()), late), r.keys(), r.presorted());
          case Rel.Limit r ->
              new Rel.Limit(pass(r, r.input(), List.of(), late), r.count(), r.offset());
          case Rel.LoopJoin r ->
              new Rel.LoopJoin(
                  r.type(), pass(r, r.left(), Rels.correlation(r.right()), late), r.right());
          case Rel.HashJoin r ->
              new Rel.HashJoin(
                  r.type(),
                  side(r, r.left(), r.type(), late),
                  side(r, r.right(), r.type().mirrored(), late),
                  r.leftKeys(),
                  r.rightKeys(),
                  r.conditions());
          default -> rel;
        };
    // Expressions with effects keep their order.
    return late.isEmpty() || Effect.of(Rels.expressions(rel)) != Effect.NONE
        ? new Split(rel, Map.of())
        : new Split(estimates.like(estimates.of(rel), plan).plan(), late);
  }

  private Rel withoutSubqueries(Rel.Compute compute, Map<Var, Scalar> late) {
    Rel input = pass(compute, compute.input(), compute.values(), late);
    Map<Var, Scalar> early = new LinkedHashMap<>();
    for (int i = 0; i < compute.columns().size(); i++) {
      Scalar value = compute.values().get(i);
      (Scalars.isCorrelated(value) ? late : early).put(compute.columns().get(i), value);
    }
    return compute(input, early);
  }

  /// @param type of the join, as seen from this side
  private Rel side(Rel.HashJoin join, Rel input, JoinType type, Map<Var, Scalar> late) {
    if (type == JoinType.RIGHT_SEMI || type == JoinType.RIGHT_ANTI) {
      return input;
    }
    Map<Var, Scalar> own = new LinkedHashMap<>();
    Rel plan = pass(join, input, Rels.expressions(join), own);
    Rel result = type.mirrored().keepsLeft(false) ? padded(plan, own) : plan;
    late.putAll(own);
    return result;
  }

  /// Makes values null for the rows that an outer join adds in place of an input's, and returns the
  /// input that they need.
  Rel padded(Rel input, Map<Var, Scalar> values) {
    Var present = new Var("present", SqlType.BOOLEAN);
    values.replaceAll(
        (_, value) -> Scalars.when(present, value, new Scalar.Constant(null, value.type())));
    return values.isEmpty() ? input : compute(input, Map.of(present, Scalars.TRUE));
  }

  /// Returns an operator's input without the columns that can follow the operator.
  private Rel pass(
      Rel operator, Rel input, Collection<? extends Scalar> read, Map<Var, Scalar> late) {
    Split split = split(input);
    if (split.late.isEmpty() || estimates.of(operator).rows() > estimates.of(input).rows()) {
      return input;
    }
    Set<Var> needed = Scalars.columns(List.copyOf(read));
    Map<Var, Scalar> early = new LinkedHashMap<>();
    split.late.forEach(
        (column, value) -> (needed.contains(column) ? early : late).put(column, value));
    return compute(split.plan, early);
  }

  /// Adds columns to a finished plan.
  Rel compute(Rel input, Map<Var, Scalar> values) {
    return values.isEmpty()
        ? input
        : estimates
            .like(
                estimates.of(input),
                new Rel.Compute(input, List.copyOf(values.keySet()), List.copyOf(values.values())))
            .plan();
  }
}
