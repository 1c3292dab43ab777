package dev.varve.sql.plan.optimize;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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
    Candidate ranked = ranked(filters, goal);
    return ranked != null ? ranked : planBranches(filters, goal);
  }

  /// Computes a distance or a score in each branch, so that their ranked scans can be merged.
  private @Nullable Candidate ranked(List<Scalar> filters, Goal goal) {
    if (!goal.isLimited()
        || goal.order().size() != 1
        || !SearchPlanner.mayRank(union)
        || !optimizer.mayExplore()) {
      return null;
    }
    SortKey key = goal.order().getFirst();
    Scalar value = estimates.computed.definition(key.column());
    if (RankOrder.of(value) == null
        || Scalars.isVolatile(value)
        || Scalars.isCorrelated(value)
        || !Scalars.reads(value, union.columns())) {
      return null;
    }
    List<Rel.Branch> branches = new ArrayList<>();
    for (Rel.Branch branch : union.branches()) {
      Var own = new Var(key.column().toString(), value.type());
      Scalar computed = Scalars.replace(value, renaming(branch));
      estimates.read.add(List.of(computed));
      branches.add(
          new Rel.Branch(
              new Rel.Compute(branch.plan(), List.of(own), List.of(computed)),
              Rels.concat(branch.columns(), List.of(own))));
    }
    Var merged = new Var(key.column().toString(), value.type());
    Rel.Union wider =
        new Rel.Union(
            branches, Rels.concat(union.columns(), List.of(merged)), List.of(), union.pruning());
    Candidate found =
        new UnionPlanner(optimizer, estimates, wider, partitions)
            .planBranches(
                filters,
                new Goal(
                    List.of(new SortKey(merged, key.descending(), key.nullsFirst())),
                    goal.limit()));
    return found.ordered() && SearchPlanner.isRanked(found.plan()) ? found : null;
  }

  private IdentityHashMap<Scalar, Var> renaming(Rel.Branch branch) {
    IdentityHashMap<Scalar, Var> renamed = new IdentityHashMap<>();
    for (int i = 0; i < union.columns().size(); i++) {
      renamed.put(union.columns().get(i), branch.columns().get(i));
    }
    return renamed;
  }

  private Candidate planBranches(List<Scalar> filters, Goal goal) {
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
      IdentityHashMap<Scalar, Var> renamed = renaming(branch);
      Goal own = mayMerge ? renamed(goal, renamed) : goal.order().isEmpty() ? goal : Goal.NONE;
      Candidate part =
          optimizer.apart(() ->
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
            .map(key ->
                new SortKey(
                    requireNonNull(columns.get(key.column())), key.descending(), key.nullsFirst()))
            .toList(),
        goal.limit());
  }
}
