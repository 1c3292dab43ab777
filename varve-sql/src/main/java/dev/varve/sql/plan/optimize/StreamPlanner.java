package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.tuning.Shortcut;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plans sorts, groupings and windows that read their input in the order of an index, so that a
/// limit above them ends the scan. Each method receives the general plan, and returns a better one
/// or that.
final class StreamPlanner {
  /// A stream must promise this much less work, since it uses one thread and may not end early.
  private static final double MARGIN = 2;

  /// Each attempt plans a whole input again, and attempts nest.
  private static final int MAX_ATTEMPTS = 64;

  private static final int MAX_ORDERS = 4;

  private final Optimizer optimizer;
  private final Estimates estimates;
  private int attempts;

  StreamPlanner(Optimizer optimizer, Estimates estimates) {
    this.optimizer = optimizer;
    this.estimates = estimates;
  }

  /// Plans an incremental sort of an input that an index orders by the goal's leading keys.
  Candidate sort(Rel input, List<Scalar> filters, Goal goal, Candidate general) {
    Candidate ranked = general.ordered() ? null : ranked(input, filters, goal);
    if (ranked != null) {
      return ranked;
    }
    if (general.ordered() || goal.limit() >= general.rows()) {
      return general;
    }
    List<SortKey> keys = goal.order();
    int indexed =
        (int)
            keys.stream()
                .takeWhile(
                    key -> isIndexed(key.column()) || estimates.computed.defines(key.column()))
                .count();
    for (int count = Math.min(indexed, keys.size() - 1); count > 0; count--) {
      List<SortKey> prefix = keys.subList(0, count);
      Goal partial = new Goal(prefix, goal.limit() + rowsPerKey(prefix, general.rows()));
      Candidate rows = attempt(input, filters, partial, general.rows());
      if (rows != null && rows.ordered()) {
        Candidate sorted =
            estimates.candidate(new Rel.Sort(rows.plan(), keys, count), rows.rows(), 0, true);
        return choose(general, sorted, spent(rows, partial), goal, Shortcut.INCREMENTAL_SORT);
      }
    }
    return general;
  }

  /// Plans a ranked scan for the first key, whose ties the other keys order, or returns null.
  private @Nullable Candidate ranked(Rel input, List<Scalar> filters, Goal goal) {
    if (goal.order().size() < 2 || !mayRank(input, goal)) {
      return null;
    }
    Candidate rows =
        attempt(input, filters, new Goal(goal.order().subList(0, 1), goal.limit() + 1), 0);
    return rows == null || !rows.ordered() || !SearchPlanner.isRanked(rows.plan())
        ? null
        : estimates.like(rows, new Rel.Sort(rows.plan(), goal.order(), 1));
  }

  private static boolean mayRank(Rel input, Goal goal) {
    return goal.isLimited()
        && !goal.order().isEmpty()
        && goal.order().getFirst().column().table() == null
        && goal.order().getFirst().column().type().isFloat()
        && SearchPlanner.mayRank(input);
  }

  /// Plans a grouping whose input is ordered by some of its keys.
  ///
  /// @param before the filters on the rows
  /// @param after the filters on the groups
  /// @param inputRows the estimate for the grouping's input
  Candidate aggregate(
      Rel.Aggregate aggregate,
      List<Scalar> before,
      List<Scalar> after,
      Goal goal,
      Candidate general,
      double inputRows) {
    if (goal.limit() >= general.rows() || goal.within(aggregate.keys()) != goal) {
      return general;
    }
    List<List<SortKey>> orders =
        goal.order().isEmpty() ? indexOrders(aggregate.keys()) : List.of(goal.order());
    Candidate best = general;
    for (List<SortKey> order : orders) {
      if (best != general
          || !(aggregate.input() instanceof Rel.Union
              || order.stream().allMatch(key -> isIndexed(key.column())))) {
        break;
      }
      double groups = goal.limit() / estimates.selectivity(after) + 1;
      Goal partial = new Goal(order, groups * rowsPerKey(order, inputRows));
      Candidate rows = attempt(aggregate.input(), before, partial, inputRows);
      if (rows != null && rows.ordered()) {
        Rel plan = new Rel.Aggregate(rows.plan(), aggregate.keys(), aggregate.calls(), order);
        Candidate grouped =
            estimates.candidate(plan, general.rows() / estimates.selectivity(after), 0, true);
        best =
            choose(
                general,
                estimates.filter(grouped, after, general.rows()),
                spent(rows, partial),
                goal,
                Shortcut.ORDERED_GROUPING);
      }
    }
    return best;
  }

  /// Returns the orders in which indexes may yield some of the keys.
  private static List<List<SortKey>> indexOrders(List<Var> keys) {
    Set<List<SortKey>> orders = new LinkedHashSet<>();
    for (Var key : keys) {
      for (Index index : indexes(key).toList()) {
        List<SortKey> order = new ArrayList<>();
        for (int i = index.columns().indexOf(key.ordinal()); i < index.columns().size(); i++) {
          int ordinal = index.columns().get(i);
          Var column =
              keys.stream()
                  .filter(each -> each.table() == key.table() && each.ordinal() == ordinal)
                  .findFirst()
                  .orElse(null);
          if (column == null) {
            break;
          }
          order.add(new SortKey(column, index.descending().get(i), index.nullsFirst(i)));
        }
        orders.add(order);
      }
    }
    return orders.stream().limit(MAX_ORDERS).toList();
  }

  /// Plans a window whose input needs no full sort. Its partitions come in the goal's order.
  ///
  /// @param before the filters on whole partitions
  /// @param after the other filters
  /// @param inputRows the estimate for the window's input
  Candidate window(
      Rel.Window window,
      List<Scalar> before,
      List<Scalar> after,
      Goal goal,
      Candidate general,
      double inputRows) {
    Rel.WindowSpec spec = window.spec();
    Rel.Cutoff cutoff = spec.partition().isEmpty() ? cutoff(window, after) : null;
    Rel input = unsorted(window);
    if (input == null || (cutoff == null && !goal.isLimited())) {
      return general;
    }
    List<SortKey> leading =
        goal.order().stream().takeWhile(key -> spec.partition().contains(key.column())).toList();
    List<SortKey> partition = SortKey.distinct(Rels.concat(leading, ascending(spec.partition())));
    List<SortKey> keys = SortKey.distinct(Rels.concat(partition, spec.order()));
    List<SortKey> wanted = SortKey.distinct(goal.order());
    boolean ordered = wanted.size() <= keys.size() && wanted.equals(keys.subList(0, wanted.size()));
    Var first = keys.getFirst().column();
    // The window and the select list each compute their own column for a distance or a score.
    boolean ranked =
        partition.isEmpty() && estimates.computed.defines(first) && SearchPlanner.mayRank(input);
    ordered |=
        ranked
            && wanted.size() <= keys.size()
            && IntStream.range(0, wanted.size())
                .allMatch(i -> isSameOrder(wanted.get(i), keys.get(i)));
    if (!(ranked || isIndexed(first)) || (cutoff == null && !ordered)) {
      return general;
    }
    double perPartition = partition.isEmpty() ? inputRows : rowsPerKey(partition, inputRows);
    double needed =
        cutoff != null
            ? estimates.number(cutoff.last(), Optimizer.UNKNOWN_LIMIT) + 1
            : FirstsPlanner.keepsFirsts(window, after)
                ? goal.limit() * perPartition
                : goal.limit() / estimates.selectivity(after);
    if (ranked && needsWholePartition(window)) {
      return general;
    }
    needed += needsWholePartition(window) ? perPartition : ranked ? 1 : rowsPerKey(keys, inputRows);
    Goal partial = new Goal(keys, Math.max(1, needed));
    Candidate rows = attempt(input, before, partial, inputRows);
    rows = rows == null ? null : sort(input, before, partial, rows);
    if (rows == null || !rows.ordered()) {
      return general;
    }
    Rel plan =
        new Rel.Window(SearchPlanner.inOrder(rows.plan(), keys), spec, window.calls(), cutoff);
    double passing = cutoff == null ? general.rows() : Math.min(general.rows(), needed);
    Candidate numbered =
        estimates.candidate(plan, cutoff == null ? rows.rows() : needed, 0, ordered);
    return choose(
        general,
        estimates.filter(numbered, after, passing),
        spent(rows, partial),
        goal,
        Shortcut.ORDERED_WINDOW);
  }

  private boolean isSameOrder(SortKey a, SortKey b) {
    Scalar value = estimates.computed.definition(a.column());
    return a.descending() == b.descending()
        && a.nullsFirst() == b.nullsFirst()
        && value.equals(estimates.computed.definition(b.column()))
        && !Scalars.isVolatile(value);
  }

  /// Returns the input of a window without the sort that the window needs, or null if it has none.
  private static @Nullable Rel unsorted(Rel.Window window) {
    List<SortKey> keys = keys(window.spec());
    if (keys.isEmpty()) {
      return null;
    }
    return switch (window.input()) {
      case Rel.Sort sort when sort.keys().equals(keys) -> sort.input();
      case Rel.Window below when keys(below.spec()).equals(keys) -> below;
      default -> null;
    };
  }

  private static List<SortKey> keys(Rel.WindowSpec spec) {
    return Rels.concat(ascending(spec.partition()), spec.order());
  }

  private static List<SortKey> ascending(List<Var> columns) {
    return columns.stream().map(SortKey::ascending).toList();
  }

  /// Finds an upper bound on a rank among the filters of a window.
  static Rel.@Nullable Cutoff cutoff(Rel.Window window, List<Scalar> filters) {
    for (SetCall call : window.calls()) {
      for (Scalar filter : isRank(call) ? filters : List.<Scalar>of()) {
        if ((filter.is(Op.LE) || filter.is(Op.LT) || filter.is(Op.EQ))
            && filter.arg(0) == call.result()
            && filter.arg(1).type().isInteger()
            && Conditions.isFixed(filter.arg(1))
            && Effect.of(filter.arg(1)) == Effect.NONE) {
          return new Rel.Cutoff(call.result(), filter.arg(1));
        }
      }
    }
    return null;
  }

  private static boolean isRank(SetCall call) {
    return call.is(Intrinsic.ROW_NUMBER)
        || call.is(Intrinsic.RANK)
        || call.is(Intrinsic.DENSE_RANK);
  }

  private static boolean needsWholePartition(Rel.Window window) {
    Rel.WindowSpec spec = window.spec();
    boolean toEnd =
        (spec.end().direction() > 0 && spec.end().offset() == null)
            || (spec.order().isEmpty() && spec.unit() != Expr.FrameUnit.ROWS);
    return window.calls().stream()
        .anyMatch(call ->
            call.is(Intrinsic.NTILE)
                || call.is(Intrinsic.PERCENT_RANK)
                || call.is(Intrinsic.CUME_DIST)
                || (toEnd && !isRank(call) && !call.is(Intrinsic.LAG) && !call.is(Intrinsic.LEAD)));
  }

  /// Plans an input for a goal, unless the goal needs most of its rows. A volatile input is read to
  /// its end, so that its effects do not depend on the plan.
  private @Nullable Candidate attempt(Rel input, List<Scalar> filters, Goal goal, double rows) {
    return (MARGIN * goal.limit() >= rows && !mayRank(input, goal))
            || Rels.isVolatile(input)
            || ++attempts > MAX_ATTEMPTS
        ? null
        : optimizer.plan(input, filters, goal);
  }

  /// Returns the cost of reading and processing the rows that a goal needs.
  private static double spent(Candidate input, Goal goal) {
    return goal.cost(input) + Math.min(input.rows(), goal.limit());
  }

  private Candidate choose(
      Candidate general, Candidate stream, double spent, Goal goal, Shortcut shortcut) {
    // The goal charges an ordered plan only for its share of the rows.
    double share =
        !goal.order().isEmpty() && !stream.ordered()
            ? 1
            : Math.min(1, goal.limit() / stream.rows());
    Candidate priced =
        estimates.candidate(stream.plan(), stream.rows(), spent / share, 0, stream.ordered());
    boolean ranked =
        SearchPlanner.isRanked(stream.plan()) && !SearchPlanner.isRanked(general.plan());
    return (ranked || MARGIN * goal.cost(priced) < goal.cost(general))
            && estimates.tuning.allows(shortcut)
        ? priced
        : general;
  }

  /// Estimates how many of some rows have equal keys. Their filters may have kept whole groups.
  private double rowsPerKey(List<SortKey> keys, double rows) {
    double values = 1;
    double stored = 0;
    for (Var column : SortKey.columns(keys)) {
      Table table = column.table();
      if (table != null) {
        estimates.gather(table);
        stored = Math.max(stored, estimates.rows(table));
      }
      values *= estimates.distinct(column);
    }
    return Math.clamp(Math.max(rows, stored) / Math.max(1, values), 1, Math.max(1, rows));
  }

  private static boolean isIndexed(Var column) {
    return indexes(column).findAny().isPresent();
  }

  private static Stream<Index> indexes(Var column) {
    Table table = column.table();
    return table == null || table.isVirtual()
        ? Stream.empty()
        : table.accessPaths().stream()
            .filter(index -> index.isOrdered() && index.columns().contains(column.ordinal()));
  }
}
