package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads only the first rows of each group, for `LATEST BY`, `DISTINCT ON`, `DISTINCT` and a
/// grouped `min` or `max`. The operators above still choose among the rows, so extra ones do no
/// harm.
final class FirstsPlanner {
  private static final double GROUP_COST = 150;

  /// The share of a scan's cost that is charged for the remembered newest rows.
  private static final double NEWEST_SHARE = 0.05;

  private final Optimizer optimizer;
  private final Estimates estimates;
  private final List<Var> group;
  private final @Nullable SortKey order;
  private final List<Scalar> conditions = new ArrayList<>();

  private FirstsPlanner(
      Optimizer optimizer, Estimates estimates, List<Var> group, @Nullable SortKey order) {
    this.optimizer = optimizer;
    this.estimates = estimates;
    this.group = group;
    this.order = order;
  }

  /// Returns whether only the rows numbered 1 of each partition pass the filters above a window.
  static boolean keepsFirsts(Rel.Window window, List<Scalar> above) {
    SetCall call = window.calls().getFirst();
    return window.calls().size() == 1
        && call.is(AggregateFunction.Intrinsic.ROW_NUMBER)
        && !window.spec().partition().isEmpty()
        && above.stream()
            .anyMatch(
                f ->
                    (f.is(Op.EQ) || f.is(Op.LE))
                        && f.arg(0) == call.result()
                        && f.arg(1) instanceof Scalar.Constant(Long number, SqlType _)
                        && number == 1);
  }

  /// Plans the input of a window that [#keepsFirsts].
  ///
  /// @param pushed the filters on the partition columns
  /// @param all the plan for all rows of the input
  static Candidate ofWindow(
      Optimizer optimizer,
      Estimates estimates,
      Rel.Window window,
      List<Scalar> pushed,
      Candidate all) {
    List<Var> group = window.spec().partition();
    List<SortKey> order =
        window.spec().order().stream().filter(key -> !group.contains(key.column())).toList();
    Candidate few =
        order.size() > 1
            ? null
            : new FirstsPlanner(
                    optimizer, estimates, group, order.isEmpty() ? null : order.getFirst())
                .plan(window.input(), pushed);
    if (few != null && few.cost() < all.cost()) {
      return few;
    }
    if (!(all.plan() instanceof Rel.Sort sort)) {
      return all;
    }
    double groups = group.stream().mapToDouble(estimates::distinct).reduce(1, (a, b) -> a * b);
    double rows = Math.min(groups, all.rows());
    Rel best = new Rel.BestOfGroups(sort.input(), group.stream().distinct().toList(), order);
    return estimates.candidate(
        new Rel.Sort(estimates.candidate(best, rows, all.cost(), false).plan(), sort.keys()),
        rows,
        all.cost(),
        false);
  }

  /// Shrinks the sort below a window of which only the lowest ranks pass the filters.
  static Candidate ofRanks(
      Estimates estimates, Rel.Window window, List<Scalar> above, Candidate input) {
    Rel.Cutoff cutoff = StreamPlanner.cutoff(window, above);
    List<Var> group = window.spec().partition().stream().distinct().toList();
    SortKey order =
        window.spec().order().stream()
            .filter(key -> !group.contains(key.column()))
            .findFirst()
            .orElse(null);
    if (cutoff == null
        || order == null
        || !(input.plan() instanceof Rel.Sort sort)
        || sort.presorted() > 0
        || (order.column().type().layout() == SqlType.Layout.OBJECT
            && !order.column().type().isNumeric())
        || !window.calls().stream()
            .allMatch(
                call ->
                    call.is(AggregateFunction.Intrinsic.ROW_NUMBER)
                        || call.is(AggregateFunction.Intrinsic.RANK))) {
      return input;
    }
    Candidate all =
        estimates.of(sort.input() instanceof Rel.BestOfGroups best ? best.input() : sort.input());
    if (!estimates.tuning.reaches(Threshold.TOP_OF_GROUPS_ROWS, (long) all.rows())) {
      return input;
    }
    Rel top =
        estimates.like(all, new Rel.TopOfGroups(all.plan(), group, order, cutoff.last())).plan();
    if (sort.input() instanceof Rel.BestOfGroups best) {
      top =
          estimates
              .like(estimates.of(best), new Rel.BestOfGroups(top, best.keys(), best.order()))
              .plan();
    }
    return estimates.like(input, new Rel.Sort(top, sort.keys()));
  }

  /// Plans the input of a grouping without aggregates, or with one `min` or `max`.
  static @Nullable Candidate ofAggregate(
      Optimizer optimizer, Estimates estimates, Rel.Aggregate aggregate, List<Scalar> pushed) {
    SetCall call = aggregate.calls().isEmpty() ? null : aggregate.calls().getFirst();
    boolean max = call != null && call.is(AggregateFunction.Intrinsic.MAX);
    if (aggregate.calls().size() > 1
        || (call != null && !max && !call.is(AggregateFunction.Intrinsic.MIN))) {
      return null;
    }
    SortKey order = call == null ? null : new SortKey(call.args().getFirst(), max, false);
    return new FirstsPlanner(optimizer, estimates, aggregate.keys(), order)
        .plan(aggregate.input(), pushed);
  }

  private @Nullable Candidate plan(Rel input, List<Scalar> pushed) {
    Rel filtered = input;
    while (filtered instanceof Rel.Sort || filtered instanceof Rel.Compute) {
      filtered = ((Rel.Unary) filtered).input();
    }
    Rel base = filtered;
    for (; base instanceof Rel.Filter filter; base = filter.input()) {
      conditions.addAll(0, optimizer.simplify(filter.conditions()));
    }
    conditions.addAll(pushed);
    if (group.isEmpty()
        || !(base instanceof Rel.Scan scan)
        || scan.table().spansTables()
        || scan.table().isVirtual()
        || !estimates.isSampled(scan.table())
        || !scan.columns().containsAll(group)
        || group.stream().anyMatch(column -> column.ordinal() < 0)
        || Rels.isVolatile(input)
        || !Scalars.subqueries(conditions).isEmpty()) {
      return null;
    }
    Candidate best = newest(scan);
    for (Index index : scan.table().readableIndexes()) {
      Candidate skipping = index.isOrdered() ? skipping(scan, index) : null;
      best = best == null ? skipping : Goal.NONE.cheaper(best, skipping);
    }
    return best == null
        ? null
        : optimizer.plan(Rels.replace(input, filtered, optimizer.pin(best)), List.of(), Goal.NONE);
  }

  private @Nullable Candidate newest(Rel.Scan scan) {
    Table table = scan.table();
    if (table.series() == null
        || order == null
        || !order.descending()
        || order.column() != scan.columns().get(table.timeColumn())
        || !group.stream()
            .allMatch(
                key ->
                    key.type().layout() != SqlType.Layout.OBJECT
                        || key.type().isString()
                        || key.type().isSame(SqlType.UUID))) {
      return null;
    }
    // If a group's newest row fails a lower bound on the time, so do all others.
    List<Scalar> earliest = List.of();
    for (Scalar condition : conditions) {
      Restriction low =
          find(Restriction.of(condition, scan.columns()), order.column(), Op.GT, Op.GE);
      if (low != null && low.values().getFirst().type().isSame(order.column().type())) {
        earliest = low.values();
      } else if (!Preconditions.isOnGroups(condition, scan.columns(), group)) {
        return null;
      }
    }
    Access access = new Access.Newest(group.stream().map(Var::ordinal).toList(), earliest);
    return finish(scan, access, groups(group, table), NEWEST_SHARE * estimates.rows(table));
  }

  private @Nullable Candidate skipping(Rel.Scan scan, Index index) {
    List<Var> key = index.columns().stream().map(scan.columns()::get).toList();
    int width =
        order != null
            ? key.indexOf(order.column())
            : 1 + group.stream().mapToInt(key::indexOf).max().orElse(0);
    if (width < 1 || !key.subList(0, width).containsAll(group)) {
      return null;
    }
    List<Var> grouped = key.subList(0, width);
    List<Restriction> restrictions = new ArrayList<>();
    conditions.forEach(c -> restrictions.addAll(Restriction.of(c, scan.columns())));
    restrictions.removeIf(r -> r.source() == null || r.values().size() != 1);
    List<List<Scalar>> prefix = new ArrayList<>();
    for (Restriction next;
        prefix.size() < width
            && (next = find(restrictions, key.get(prefix.size()), Op.EQ, Op.EQ)) != null; ) {
      prefix.add(next.values());
    }
    Restriction low = order == null ? null : find(restrictions, order.column(), Op.GT, Op.GE);
    Restriction high = order == null ? null : find(restrictions, order.column(), Op.LT, Op.LE);
    List<Scalar> onRows = new ArrayList<>(conditions);
    List<Scalar> onGroups =
        Conditions.take(
            onRows,
            c -> Scalars.cannotFail(c) && Preconditions.isOnGroups(c, scan.columns(), grouped));
    Access.Range range =
        new Access.Range(
            index,
            prefix,
            low == null ? null : new Access.Bound(low.values().getFirst(), low.op() == Op.GE),
            high == null ? null : new Access.Bound(high.values().getFirst(), high.op() == Op.LE),
            order != null && order.descending() != index.descending().get(width),
            false);
    Access access =
        new Access.Firsts(
            range,
            width,
            order != null,
            Scalars.join(Op.AND, onGroups),
            Scalars.join(Op.AND, onRows));
    estimates.gather(scan.table());
    onRows.removeIf(
        c -> (low != null && c == low.source()) || (high != null && c == high.source()));
    double groups = groups(grouped.subList(prefix.size(), width), scan.table());
    double tried = Math.min(groups / estimates.selectivity(onRows), estimates.rows(scan.table()));
    return finish(scan, access, groups, groups * GROUP_COST + tried * ScanPlanner.GET_COST);
  }

  private static @Nullable Restriction find(List<Restriction> all, Var column, Op one, Op other) {
    return all.stream()
        .filter(r -> r.column() == column && (r.op() == one || r.op() == other))
        .findFirst()
        .orElse(null);
  }

  private double groups(List<Var> keys, Table table) {
    double product = keys.stream().mapToDouble(estimates::distinct).reduce(1, (a, b) -> a * b);
    return Math.min(product, estimates.rows(table));
  }

  private Candidate finish(Rel.Scan scan, Access access, double rows, double cost) {
    Rel plan = new Rel.Scan(scan.table(), scan.alias(), scan.columns(), access);
    return estimates.filter(estimates.candidate(plan, rows, cost, false), conditions, rows);
  }
}
