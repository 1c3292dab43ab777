package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Orders a group of inner joins: exhaustively for a few tables, and greedily for more.
final class JoinOrder {

  private record Leaf(Rel plan, Set<Var> columns, List<Scalar> filters) {}

  /// A condition on several leaves, which are the bits of `leaves`.
  ///
  /// @param wide the leaf of a key with [Estimates#reachedKeys], or 0
  private record Edge(
      Scalar condition, long leaves, double selectivity, long wide, double reached) {
    /// If filters leave few rows of a wide key, they are taken to be ones that the other side
    /// refers to. Both counts are rough, so they may differ by a factor of two.
    double selectivity(Part a, Part b) {
      double rows = ((a.leaves & wide) != 0 ? a : b).candidate.rows();
      return rows <= 2 * reached ? Math.max(selectivity, 1 / Math.max(rows, reached)) : selectivity;
    }
  }

  private record Part(long leaves, Set<Var> columns, Candidate candidate) {}

  private final Optimizer optimizer;
  private final JoinPlanner joins;
  private final Estimates estimates;
  private final List<Leaf> leaves = new ArrayList<>();
  private final List<Scalar> conditions = new ArrayList<>();
  private final List<Rel.Join> postponed = new ArrayList<>();
  private final List<Edge> edges = new ArrayList<>();
  private final List<Part> singles = new ArrayList<>();

  /// The conditions whose selectivity is already in the filters of the leaves.
  private final Set<Scalar> carried = new HashSet<>();

  private int inputs = 2;

  JoinOrder(Optimizer optimizer, JoinPlanner joins, Estimates estimates) {
    this.optimizer = optimizer;
    this.joins = joins;
    this.estimates = estimates;
  }

  Candidate plan(Rel left, Rel right, List<Scalar> filters, Goal goal) {
    conditions.addAll(filters);
    flatten(left);
    flatten(right);
    if (!postponed.isEmpty()) {
      return optimizer.plan(withOuterJoinsLast(), List.of(), goal);
    }
    List<Scalar> last =
        Conditions.take(
            conditions,
            c ->
                Scalars.isVolatile(c)
                    || (Scalars.isCorrelated(c) && Long.bitCount(leavesOf(c)) == 1));
    List<Scalar> joining = Conditions.take(conditions, c -> Long.bitCount(leavesOf(c)) > 1);
    conditions.forEach(
        c -> leaves.get(Long.numberOfTrailingZeros(leavesOf(c)) % Long.SIZE).filters.add(c));
    joining.forEach(this::deriveFilters);
    joining.forEach(this::carryOver);
    for (Leaf leaf : leaves) {
      singles.add(
          new Part(
              1L << singles.size(),
              leaf.columns,
              optimizer.input(leaf.plan, leaf.filters, Goal.NONE)));
    }
    joining.forEach(this::addEdge);
    Part connected =
        estimates.tuning.reaches(Threshold.GREEDY_JOIN_TABLES, leaves.size()) ? null : exhaustive();
    Candidate best = (connected == null ? greedy() : connected).candidate;
    return estimates.filter(goal.limit() < best.rows() ? pipelined(goal, best) : best, last);
  }

  private void flatten(Rel rel) {
    switch (rel) {
      case Rel.Join join when join.type() == JoinType.INNER && inputs < Long.SIZE -> {
        inputs++;
        conditions.addAll(optimizer.simplify(join.conditions()));
        flatten(join.left());
        flatten(join.right());
      }
      case Rel.Join join when inputs < Long.SIZE && losesUnmatchedRows(join) -> {
        inputs++;
        conditions.addAll(0, optimizer.simplify(join.conditions()));
        flatten(join.left());
        flatten(join.right());
      }
      case Rel.Join join
          when join.type() == JoinType.LEFT
              && Collections.disjoint(Scalars.columns(conditions), Rels.columns(join.right())) -> {
        flatten(join.left());
        postponed.add(join);
      }
      case Rel.Filter filter
          when Scalars.subqueries(filter.conditions()).isEmpty()
              && filter.conditions().stream().noneMatch(Scalars::isVolatile) -> {
        conditions.addAll(0, optimizer.simplify(filter.conditions()));
        flatten(filter.input());
      }
      case Rel.CommonScan scan when scan.table().canInline() ->
          flatten(scan.table().query().logical());
      default -> leaves.add(new Leaf(rel, Rels.columns(rel), new ArrayList<>()));
    }
  }

  /// Returns whether the conditions above a left join make it an inner one.
  private boolean losesUnmatchedRows(Rel.Join join) {
    return join.type() == JoinType.LEFT
        && JoinPlanner.rejectNulls(conditions, Rels.columns(join.right()))
        && estimates.tuning.allows(Shortcut.NARROWED_JOINS);
  }

  private Rel withOuterJoinsLast() {
    Rel plan = leaves.getFirst().plan;
    for (int i = 1; i < leaves.size(); i++) {
      plan =
          new Rel.Join(
              JoinType.INNER,
              plan,
              leaves.get(i).plan,
              i == leaves.size() - 1 ? conditions : List.of());
    }
    for (Rel.Join join : postponed) {
      plan = new Rel.Join(JoinType.LEFT, plan, join.right(), join.conditions());
    }
    return plan;
  }

  private long leavesOf(Scalar scalar) {
    long mask = 0;
    for (Var column : Scalars.columns(List.of(scalar))) {
      for (int i = 0; i < leaves.size(); i++) {
        mask |= leaves.get(i).columns.contains(column) ? 1L << i : 0;
      }
    }
    return mask;
  }

  /// Gives each table the part of an `OR` that concerns it alone.
  private void deriveFilters(Scalar condition) {
    for (int i = 0; condition.is(Op.OR) && i < leaves.size(); i++) {
      long leaf = 1L << i;
      Scalar implied =
          Conditions.keepTerms(
              condition,
              term ->
                  leavesOf(term) == leaf
                      && !Preconditions.mayFail(term)
                      && Effect.of(term) == Effect.NONE
                      && Scalars.subqueries(List.of(term)).isEmpty()
                      && optimizer.hasHarmlessValues(term));
      leaves.get(i).filters.addAll(Conditions.simplify(List.of(implied)));
    }
  }

  /// Gives a view or subquery the values that the other side of an equality is limited to.
  private void carryOver(Scalar condition) {
    for (Leaf leaf : leaves) {
      if (!JoinPlanner.isPlain(leaf.plan)
          && leaf.filters.addAll(Conditions.carriedOver(condition, conditions, leaf.columns))) {
        carried.add(condition);
      }
    }
  }

  /// Several equalities between two tables usually form one key, so together they leave at least
  /// one match for each row of the larger table.
  private void addEdge(Scalar condition) {
    long mask = leavesOf(condition);
    double selectivity =
        condition.is(Op.OR)
                && !condition.args().stream()
                    .allMatch(branch -> branch.is(Op.EQ) && leavesOf(branch) == mask)
            ? 0.5
            : estimates.selectivity(condition);

    double earlier =
        edges.stream()
            .filter(e -> e.leaves == mask)
            .mapToDouble(e -> e.selectivity)
            .reduce(1, (a, b) -> a * b);
    if (condition.is(Op.EQ) && earlier < 1) {
      double smaller = Math.min(size(Long.lowestOneBit(mask)), size(Long.highestOneBit(mask)));
      selectivity = Math.min(1, Math.max(selectivity, 1 / (smaller * earlier)));
    }
    long wide = 0;
    double reached = 0;
    for (int side = 0; condition.is(Op.EQ) && side < 2 && reached == 0; side++) {
      reached = estimates.reachedKeys(condition.arg(side), condition.arg(1 - side));
      wide = reached > 0 ? leavesOf(condition.arg(side)) : 0;
    }
    edges.add(
        new Edge(condition, mask, carried.contains(condition) ? 1 : selectivity, wide, reached));
  }

  private double size(long leaf) {
    int index = Long.numberOfTrailingZeros(leaf);
    return leaves.get(index).plan instanceof Rel.Scan scan
        ? estimates.rows(scan.table())
        : singles.get(index).candidate.rows();
  }

  /// Finds the cheapest tree without cross products, if there is one.
  private @Nullable Part exhaustive() {
    @Nullable Part[] best = new Part[1 << leaves.size()];
    singles.forEach(single -> best[(int) single.leaves] = single);
    for (int set = 3; set < best.length; set++) {
      for (int half = (set - 1) & set; half > (set ^ half); half = (half - 1) & set) {
        Part a = best[half];
        Part b = best[set ^ half];
        if (a != null && b != null && !between(a, b).isEmpty()) {
          Candidate joined = join(a, b);
          Part known = best[set];
          if (known == null) {
            best[set] = merge(a, b, joined);
          } else if (joined.cost() < known.candidate.cost()) {
            best[set] = new Part(set, known.columns, joined);
          }
        }
      }
    }
    return best[best.length - 1];
  }

  /// Repeatedly joins the two connected parts with the smallest result.
  private Part greedy() {
    List<Part> parts = new ArrayList<>(singles);
    while (parts.size() > 1) {
      parts.sort(Comparator.comparingDouble(part -> part.candidate.rows()));
      List<Part> pair = List.of(parts.get(0), parts.get(1));
      double fewest = Double.POSITIVE_INFINITY;
      for (Edge edge : edges) {
        List<Part> ends = parts.stream().filter(part -> (part.leaves & edge.leaves) != 0).toList();
        double rows = ends.size() == 2 ? rows(ends.get(0), ends.get(1), List.of(edge)) : fewest;
        if (rows < fewest) {
          fewest = rows;
          pair = ends;
        }
      }
      Part joined = merge(pair.get(0), pair.get(1), join(pair.get(0), pair.get(1)));
      parts.removeIf(part -> (part.leaves & joined.leaves) != 0);
      parts.add(joined);
    }
    return parts.getFirst();
  }

  /// Looks for a chain of index joins that starts in the goal's order and so can stop at its limit.
  private Candidate pipelined(Goal goal, Candidate general) {
    Candidate best = general;
    for (int i = 0; i < leaves.size() && optimizer.mayExplore(); i++) {
      Leaf leaf = leaves.get(i);
      Goal own = inTermsOf(leaf, goal).scaled(general.rows() / singles.get(i).candidate.rows());
      Candidate first = joins.leading(leaf.plan, leaf.filters, leaf.columns, own);
      if (first != null) {
        Candidate chain =
            own.cost(first) < goal.cost(best) || SearchPlanner.isRanked(first.plan())
                ? extend(new Part(1L << i, leaf.columns, first))
                : null;
        if (chain != null && SearchPlanner.isWorthRanking(estimates, chain, general, goal)) {
          return chain;
        }
        if (chain != null && goal.cost(chain) < goal.cost(general) / 2) {
          best = goal.cheaper(best, chain);
        }
      }
    }
    return best;
  }

  /// Replaces the sort columns that the joins equate with a leaf's.
  private Goal inTermsOf(Leaf leaf, Goal goal) {
    return new Goal(
        goal.order().stream()
            .map(key ->
                new SortKey(equalColumn(key.column(), leaf), key.descending(), key.nullsFirst()))
            .toList(),
        goal.limit());
  }

  private Var equalColumn(Var column, Leaf leaf) {
    for (Edge edge : edges) {
      int side = edge.condition.is(Op.EQ) ? edge.condition.args().indexOf(column) : -1;
      if (side >= 0
          && edge.condition.arg(1 - side) instanceof Var other
          && leaf.columns.contains(other)
          && Scalars.hashable(other, column.type()) == other
          && Scalars.hashable(column, other.type()) == column) {
        return other;
      }
    }
    return column;
  }

  private @Nullable Candidate extend(Part chain) {
    for (Part next :
        singles.stream()
            .sorted(Comparator.comparingDouble(part -> rows(chain, part, between(chain, part))))
            .toList()) {
      Candidate joined = (next.leaves & chain.leaves) == 0 ? ordered(chain, next) : null;
      if (joined != null) {
        return extend(merge(chain, next, joined));
      }
    }
    return Long.bitCount(chain.leaves) == leaves.size() ? chain.candidate : null;
  }

  /// A ranked scan may also be joined to a single row, which often holds its query.
  private @Nullable Candidate ordered(Part chain, Part next) {
    List<Edge> on = between(chain, next);
    return on.isEmpty()
            && next.candidate.rows() <= 1
            && next.candidate.cost() <= ScanPlanner.SEEK_COST
            && !Rels.isVolatile(next.candidate.plan())
            && SearchPlanner.isRanked(chain.candidate.plan())
        ? joins.loop(JoinType.INNER, chain.candidate, next.candidate, chain.candidate.rows())
        : loop(chain, next, on, Double.POSITIVE_INFINITY);
  }

  private List<Edge> between(Part a, Part b) {
    return edges.stream()
        .filter(e ->
            (e.leaves & a.leaves) != 0
                && (e.leaves & b.leaves) != 0
                && (e.leaves & ~(a.leaves | b.leaves)) == 0)
        .toList();
  }

  private static double rows(Part a, Part b, List<Edge> on) {
    double rows = a.candidate.rows() * b.candidate.rows();
    for (Edge edge : on) {
      rows *= edge.selectivity(a, b);
    }
    return rows;
  }

  private Candidate join(Part a, Part b) {
    List<Edge> on = between(a, b);
    Conditions.Keys keys =
        Conditions.keys(on.stream().map(Edge::condition).toList(), a.columns, b.columns);
    Candidate best = joins.hash(JoinType.INNER, a.candidate, b.candidate, keys, rows(a, b, on));
    best =
        new SortedJoins(optimizer, estimates)
            .ranged(JoinType.INNER, a.candidate, b.candidate, keys, best);
    best = Goal.NONE.cheaper(best, loop(a, b, on, best.cost()));
    return Goal.NONE.cheaper(best, loop(b, a, on, best.cost()));
  }

  /// @param costLimit infinite if the join must be a loop
  private @Nullable Candidate loop(Part outer, Part inner, List<Edge> on, double costLimit) {
    if (on.isEmpty()
        || Long.bitCount(inner.leaves) > 1
        || outer.candidate.cost() + outer.candidate.rows() * ScanPlanner.GET_COST > costLimit) {
      return null;
    }
    Leaf leaf = leaves.get(Long.numberOfTrailingZeros(inner.leaves));
    List<Scalar> all = Rels.concat(leaf.filters, on.stream().map(Edge::condition).toList());
    Candidate probe =
        Double.isFinite(costLimit)
            ? joins.probe(leaf.plan, all, outer.columns, Goal.NONE)
            : joins.orderedProbe(leaf.plan, all, outer.columns, Goal.NONE);
    return probe == null
        ? null
        : joins.loop(JoinType.INNER, outer.candidate, probe, rows(outer, inner, on));
  }

  private static Part merge(Part a, Part b, Candidate candidate) {
    return new Part(
        a.leaves | b.leaves, new HashSet<>(Rels.concat(a.columns, b.columns)), candidate);
  }
}
