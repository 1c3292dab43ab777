package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.RowType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Plans `INTERSECT` and `EXCEPT` as joins, so that a small side can look up its rows in a large
/// one.
@NullMarked
record SetJoins(Optimizer optimizer, Estimates estimates) {
  /// Returns a better plan for a filter, or else the general one, which counts the rows of both
  /// sides.
  Candidate improve(Rel.Filter filter, List<Scalar> above, Goal goal, Candidate general) {
    if (!(filter.input() instanceof Rel.Aggregate counts
            && counts.input() instanceof Rel.Union both)
        || filter.conditions().size() != 2
        || both.branches().size() != 2
        || !(both.branches().getFirst().plan() instanceof Rel.Compute left
            && both.branches().getLast().plan() instanceof Rel.Compute right)
        || left.values().stream().noneMatch(value -> value == Scalars.SET_MEMBER)
        || !optimizer.mayExplore()
        || !JoinPlanner.canRepeat(both)
        || Effect.of(both) != Effect.NONE) {
      return general;
    }
    List<Scalar> values = new ArrayList<>();
    List<Scalar> on = new ArrayList<>();
    for (int i = 0; i < counts.keys().size(); i++) {
      Var a = both.branches().getFirst().columns().get(i);
      Var b = both.branches().getLast().columns().get(i);
      if (!a.type().equals(b.type())
          || !a.type().equals(counts.keys().get(i).type())
          || a.type().definition() instanceof RowType) {
        return general;
      }
      values.add(a);
      on.add(Scalars.test(a.nullable() && b.nullable() ? Op.SAME : Op.EQ, a, b));
    }
    if (on.stream().noneMatch(test -> test.is(Op.EQ))) {
      return general;
    }
    JoinType type = filter.conditions().getLast().is(Op.EQ) ? JoinType.ANTI : JoinType.SEMI;
    Rel rows =
        new Rel.Compute(new Rel.Join(type, left.input(), right.input(), on), counts.keys(), values);
    Candidate joined =
        optimizer.plan(new Rel.Aggregate(rows, counts.keys(), List.of()), above, goal);
    return estimates.tuning.reaches(
            Threshold.SET_JOIN_SAVING, (long) (goal.cost(general) / 2 - goal.cost(joined)))
        ? joined
        : general;
  }
}
