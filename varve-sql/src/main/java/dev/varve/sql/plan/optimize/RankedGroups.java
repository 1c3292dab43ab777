package dev.varve.sql.plan.optimize;

import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Plans the best row of each group, such as a document's nearest chunk, where the groups are
/// wanted best first. The first row of a group in a ranked scan is its best, so a limit ends the
/// scan.
record RankedGroups(Optimizer optimizer, Estimates estimates, Goal goal) {
  /// The assumed number of a group's rows that come before the last wanted group's first.
  private static final double ROWS_PER_GROUP = 2;

  /// Plans a window of which only the first row of each partition passes, or returns null.
  @Nullable Candidate window(Rel.Window window, List<Scalar> before, List<Scalar> after) {
    if (!isWanted(window)
        || !FirstsPlanner.keepsFirsts(window, after)
        || !(window.input() instanceof Rel.Sort sort)) {
      return null;
    }
    List<Var> group = window.spec().partition().stream().distinct().toList();
    List<SortKey> order =
        window.spec().order().stream().filter(key -> !group.contains(key.column())).toList();
    SortKey wanted = goal.order().getFirst();
    // The window and the select list each compute their own column.
    RankOrder own = order.isEmpty() ? null : orderOf(order.getFirst(), sort.input());
    if (own == null
        || !own.equals(orderOf(wanted, sort.input()))
        || order.getFirst().nullsFirst() != wanted.nullsFirst()
        || order.getFirst().descending() != wanted.descending()) {
      return null;
    }
    return firsts(
        sort.input(), before, order, group, window.calls().getFirst().result(), Scalars.ONE, after);
  }

  private @Nullable RankOrder orderOf(SortKey key, Rel input) {
    if (input instanceof Rel.Compute compute) {
      var _ = estimates.computed.mayOrder(compute);
    }
    return RankOrder.of(estimates.computed.definition(key.column()));
  }

  /// Plans a grouping whose only aggregate is the `min` or `max` that orders it, or returns null.
  @Nullable Candidate aggregate(Rel.Aggregate aggregate, List<Scalar> before, List<Scalar> after) {
    if (!isWanted(aggregate) || aggregate.keys().isEmpty() || aggregate.calls().size() != 1) {
      return null;
    }
    SetCall call = aggregate.calls().getFirst();
    SortKey wanted = goal.order().getFirst();
    if (call.result() != wanted.column()
        || !call.is(wanted.descending() ? Intrinsic.MAX : Intrinsic.MIN)) {
      return null;
    }
    // An aggregate passes over nulls, so a group's place is not that of its first row if they lead.
    Var value = call.args().getFirst();
    List<SortKey> order = List.of(new SortKey(value, wanted.descending(), false));
    Candidate found =
        firsts(aggregate.input(), before, order, aggregate.keys(), call.result(), value, after);
    return found == null || (wanted.nullsFirst() && mayBeNull(found.plan())) ? null : found;
  }

  private static boolean mayBeNull(Rel plan) {
    return (plan instanceof Rel.Scan scan
            && !(scan.access() instanceof Access.Ranked ranked && !ranked.ranking().mayBeNull())
            && SearchPlanner.mayRank(scan))
        || Rels.inputs(plan).stream().anyMatch(RankedGroups::mayBeNull);
  }

  private boolean isWanted(Rel rel) {
    return goal.isLimited()
        && goal.order().size() == 1
        && SearchPlanner.mayRank(rel)
        && optimizer.mayExplore()
        && !Rels.isVolatile(rel);
  }

  private @Nullable Candidate firsts(
      Rel input,
      List<Scalar> before,
      List<SortKey> order,
      List<Var> group,
      Var result,
      Scalar value,
      List<Scalar> after) {
    Goal partial = new Goal(order, goal.limit() * ROWS_PER_GROUP);
    Candidate rows = optimizer.plan(input, before, partial);
    rows = optimizer.streams.sort(input, before, partial, rows);
    if (!rows.ordered() || !SearchPlanner.isRanked(rows.plan())) {
      return null;
    }
    Rel firsts =
        estimates
            .candidate(
                new Rel.FirstOfGroups(rows.plan(), group), rows.rows() / ROWS_PER_GROUP, 0, true)
            .plan();
    return estimates.filter(
        estimates.candidate(
            new Rel.Compute(firsts, List.of(result), List.of(value)),
            rows.rows() / ROWS_PER_GROUP,
            rows.cost(),
            rows.startup(),
            true),
        after);
  }
}
