package dev.varve.sql.plan.distribute;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Chooses how the coordinator runs an `ASOF JOIN`: it asks the shards for each left row, or
/// fetches the right rows once and sorts both sides. The sort spills, so it needs no size limit.
@NullMarked
record ClosestRows(Distributor planner) {
  /// A lookup on the shards takes as long as fetching this many rows.
  private static final double ROWS_PER_LOOKUP = 1000;

  /// Without an index, the shards scan this many rows in the time in which one is fetched.
  private static final double SCANNED_PER_FETCHED = 10;

  /// Returns whether a lateral input seeks the closest row, and fetching all is faster.
  boolean prefersOneFetch(Placed left, Rel right) {
    if (!(right instanceof Rel.Limit limit && limit.input() instanceof Rel.Sort sort)
        || !limit.count().equals(Scalars.ONE)
        || sort.keys().size() != 1
        || !((sort.input() instanceof Rel.Compute key ? key.input() : sort.input())
            instanceof Rel.Filter on)) {
      return false;
    }
    Set<Var> outer = Rels.columns(left.plan());
    List<Scalar> links =
        Scalars.split(Op.AND, Scalars.join(Op.AND, on.conditions())).stream()
            .filter(condition -> Scalars.reads(condition, outer))
            .toList();
    if (links.stream().noneMatch(ClosestRows::isInequality)
        || !Collections.disjoint(Rels.correlation(on.input()), outer)
        || !(planner.placeOnce(on.input()) instanceof Placed.Sharded rows)) {
      return false;
    }
    double lookups = planner.rows(left.plan());
    if (!hasIndex(rows.plan(), Scalars.columns(links))) {
      return left.isWide() || lookups > SCANNED_PER_FETCHED;
    }
    // A coordinator without slots cannot tell a small table from a huge one.
    return (planner.hasSample(rows.plan()) || planner.hasSample(left.plan()))
        && lookups * ROWS_PER_LOOKUP > Math.max(ROWS_PER_LOOKUP, planner.rows(rows.plan()));
  }

  private static boolean isInequality(Scalar test) {
    return test.is(Op.LT) || test.is(Op.LE) || test.is(Op.GT) || test.is(Op.GE);
  }

  /// Returns whether a table of a plan is a time series, or has an index that starts with one of
  /// some columns.
  private static boolean hasIndex(Rel plan, Set<Var> columns) {
    if (!(plan instanceof Rel.Scan scan)) {
      return Rels.inputs(plan).stream().anyMatch(input -> hasIndex(input, columns));
    }
    Table table = scan.table();
    return table.series() != null
        || table.readableIndexes().stream()
            .filter(index -> index.isOrdered() && !index.isComputed() && !index.columns().isEmpty())
            .anyMatch(index -> columns.contains(scan.columns().get(index.columns().getFirst())));
  }
}
