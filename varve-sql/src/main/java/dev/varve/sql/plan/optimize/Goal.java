package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The order that a consumer needs and the number of rows that it will read.
record Goal(List<SortKey> order, double limit) {
  static final Goal NONE = new Goal(List.of(), Double.POSITIVE_INFINITY);
  static final Goal FIRST = new Goal(List.of(), 1);
  private static final double SORT_COST = 4;

  boolean isLimited() {
    return Double.isFinite(limit);
  }

  /// Returns the goal for an input that has only these columns.
  Goal within(Collection<Var> columns) {
    return columns.containsAll(SortKey.columns(order)) ? this : NONE;
  }

  /// Returns the cost of reaching the goal: an ordered plan can stop early, and another needs a
  /// sort.
  double cost(Candidate candidate) {
    return order.isEmpty() || candidate.ordered()
        ? candidate.startup()
            + (candidate.cost() - candidate.startup()) * Math.min(1, limit / candidate.rows())
        : candidate.cost() + candidate.rows() * (isLimited() ? 0.5 : SORT_COST);
  }

  /// Returns the goal for an input of which each row yields this many.
  Goal scaled(double factor) {
    return new Goal(order, Math.max(1, limit / factor));
  }

  Candidate cheaper(Candidate first, @Nullable Candidate second) {
    return second != null && cost(second) < cost(first) ? second : first;
  }

  /// Returns the cost of a known plan in percent of another's.
  long percent(Candidate known, Candidate other) {
    return (long) (100 * cost(known) / cost(other));
  }
}
