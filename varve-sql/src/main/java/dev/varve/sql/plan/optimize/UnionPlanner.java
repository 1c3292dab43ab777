package dev.varve.sql.plan.optimize;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/// Plans `UNION ALL`. Filters enter each branch, and so does the wanted order if merging sorted
/// branches is cheaper than sorting all rows.
///
/// @param partitions whether the branches are the partitions of one table
record UnionPlanner(Optimizer optimizer, Estimates estimates, Rel.Union union, boolean partitions) {
  private static final int MAX_PUSHED_SIZE = 32;

  /// A merge keeps all its branches open.
  private static final int MAX_MERGED = 64;

  private static final int MAX_MERGED_PARTITIONS = 1024;

  Candidate plan(List<Scalar> filters, Goal goal) {
    List<Scalar> after = new ArrayList<>(filters);
    List<Scalar> before =
        Conditions.take(
            after,
            f ->
                partitions
                    ? !Scalars.isCorrelated(f)
                    : !Scalars.any(
                        f,
                        part ->
                            (part instanceof Subquery subquery
                                    && (!subquery.args().isEmpty()
                                        || !subquery.correlation().isEmpty()))
                                || part.args().size() > MAX_PUSHED_SIZE));
    boolean mayMerge =
        !goal.order().isEmpty()
            && goal.within(union.columns()) == goal
            && union.branches().size() <= (partitions ? MAX_MERGED_PARTITIONS : MAX_MERGED);
    List<Rel.Branch> appended = new ArrayList<>();
    List<Rel.Branch> merged = new ArrayList<>();
    boolean anyOrdered = false;
    double rows = 0;
    double cost = 0;
    double mergeCost = 0;
    for (Rel.Branch branch : union.branches()) {
      IdentityHashMap<Scalar, Var> renamed = new IdentityHashMap<>();
      for (int i = 0; i < union.columns().size(); i++) {
        renamed.put(union.columns().get(i), branch.columns().get(i));
      }
      Goal own = mayMerge ? renamed(goal, renamed) : goal.order().isEmpty() ? goal : Goal.NONE;
      Candidate part =
          optimizer.apart(
              () ->
                  optimizer.plan(
                      branch.plan(),
                      before.stream().map(f -> Scalars.replace(f, renamed)).toList(),
                      own));
      appended.add(new Rel.Branch(part.plan(), branch.columns()));
      Rel sorted =
          part.ordered() || !mayMerge
              ? part.plan()
              : estimates
                  .candidate(new Rel.Sort(part.plan(), own.order()), part.rows(), part.cost(), true)
                  .plan();
      merged.add(new Rel.Branch(sorted, branch.columns()));
      anyOrdered |= part.ordered();
      if (part.rows() > rows) {
        estimates.derive(union.columns(), branch.columns());
      }
      rows += part.rows();
      cost += part.cost();
      mergeCost += part.ordered() ? own.cost(part) : part.cost() + 4 * part.rows();
    }
    Candidate best =
        estimates.candidate(
            new Rel.Union(appended, union.columns(), List.of(), union.pruning()),
            rows,
            cost,
            false);
    if (mayMerge && anyOrdered && mergeCost < goal.cost(best)) {
      best =
          estimates.candidate(
              new Rel.Union(merged, union.columns(), goal.order(), union.pruning()),
              rows,
              cost,
              true);
    }
    return estimates.filter(best, after);
  }

  private static Goal renamed(Goal goal, Map<Scalar, Var> columns) {
    return new Goal(
        goal.order().stream()
            .map(
                key ->
                    new SortKey(
                        requireNonNull(columns.get(key.column())),
                        key.descending(),
                        key.nullsFirst()))
            .toList(),
        goal.limit());
  }
}
