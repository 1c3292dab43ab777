package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.tuning.Threshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Plans a join whose right side reads the left rows.
@NullMarked
record LateralPlanner(Optimizer optimizer, JoinPlanner joins, Estimates estimates) {
  Candidate plan(Rel.LoopJoin join, List<Scalar> filters, Goal goal) {
    Set<Var> leftColumns = Rels.columns(join.left());
    Set<Var> rightColumns = Rels.columns(join.right());
    List<Scalar> after = new ArrayList<>(filters);
    Rel inner = withoutGuards(join, after);
    List<Scalar> leftFilters = Conditions.take(after, f -> !Scalars.reads(f, rightColumns));
    Candidate left = optimizer.input(join.left(), leftFilters, goal.within(leftColumns));
    Candidate right = optimizer.repeatedly(() -> optimizer.input(inner, List.of(), Goal.NONE));
    double rows = left.rows() * right.rows();
    Candidate best = joins.loop(join.type(), left, right, rows);
    if (Effect.of(join) != Effect.NONE) {
      return estimates.filter(best, after);
    }
    Candidate leading =
        !left.ordered() && !goal.order().isEmpty() && goal.limit() < rows
            ? joins.leading(join.left(), leftFilters, leftColumns, goal)
            : null;
    best =
        leading == null ? best : goal.cheaper(best, joins.loop(join.type(), leading, right, rows));
    best =
        estimates.filter(
            new SortedJoins(optimizer, estimates).closest(join.type(), left, inner, best, goal),
            after);
    Rel plain =
        optimizer.mayExplore() && !Optimizer.isSorted(join.left()) && JoinPlanner.canRepeat(join)
            ? plain(join, leftColumns)
            : null;
    Candidate joined = plain == null ? null : optimizer.plan(plain, filters, goal);
    return joined != null
            && estimates.tuning.reaches(
                Threshold.UNNESTED_LATERAL_SAVING, (long) (goal.cost(best) - goal.cost(joined)))
        ? joined
        : best;
  }

  /// A condition on the left rows may guard a function that would fail for the others, so it moves
  /// to `filters`.
  private static Rel withoutGuards(Rel.LoopJoin join, List<Scalar> filters) {
    if (join.type() != JoinType.INNER || !(join.right() instanceof Rel.Filter on)) {
      return join.right();
    }
    List<Scalar> rest = new ArrayList<>(on.conditions());
    Set<Var> own = Rels.columns(on.input());
    filters.addAll(Conditions.take(rest, f -> !Scalars.reads(f, own) && !Scalars.isVolatile(f)));
    return Rels.filter(on.input(), rest);
  }

  /// Returns the ordinary join, if only conditions read the left rows.
  private @Nullable Rel plain(Rel.LoopJoin join, Set<Var> leftColumns) {
    List<Scalar> on = new ArrayList<>();
    Rel rows = join.right();
    while (rows instanceof Rel.Filter filter
        && !Collections.disjoint(Rels.correlation(rows), leftColumns)) {
      on.addAll(0, filter.conditions());
      rows = filter.input();
    }
    return on.isEmpty()
            || !Collections.disjoint(Rels.correlation(rows), leftColumns)
            || Optimizer.isSorted(rows)
            || Preconditions.mayFail(join.right(), estimates.read::has)
        ? null
        : new Rel.Join(join.type(), join.left(), rows, on);
  }
}
