package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Chooses the algorithm of a join, and plans outer, semi and anti joins.
final class JoinPlanner {
  private static final double BUILD_COST = 1.5;
  private static final double PROBE_COST = 0.4;
  private static final int MAX_PROBED_SOURCES = 5;
  private static final int MAX_PROBED_JOIN = 3;
  private static final int MANY_MATCHES = 32;
  private static final Scalar NO_MATCH = new Scalar.Constant(null, SqlType.BOOLEAN);

  private final Optimizer optimizer;
  private final Estimates estimates;

  JoinPlanner(Optimizer optimizer, Estimates estimates) {
    this.optimizer = optimizer;
    this.estimates = estimates;
  }

  Candidate plan(Rel.Join join, List<Scalar> filters, Goal goal) {
    estimates.gatherBelow(join);
    JoinType type = join.type();
    Set<Var> rightColumns = Rels.columns(join.right());
    if (type == JoinType.FULL
        && rejectNulls(filters, Rels.columns(join.left()))
        && estimates.tuning.allows(Shortcut.NARROWED_JOINS)) {
      return plan(
          new Rel.Join(JoinType.LEFT, join.left(), join.right(), join.conditions()), filters, goal);
    }
    if (type == JoinType.FULL
        && rejectNulls(filters, rightColumns)
        && estimates.tuning.allows(Shortcut.NARROWED_JOINS)) {
      return plan(
          new Rel.Join(JoinType.LEFT, join.right(), join.left(), join.conditions()), filters, goal);
    }
    List<Scalar> on = optimizer.simplify(join.conditions());
    if (type == JoinType.INNER || (type == JoinType.LEFT && rejectNulls(filters, rightColumns))) {
      return new JoinOrder(optimizer, this, estimates)
          .plan(join.left(), join.right(), Rels.concat(on, filters), goal);
    }
    Set<Var> leftColumns = Rels.columns(join.left());
    List<Scalar> after = new ArrayList<>(filters);
    boolean full = type == JoinType.FULL;
    List<Scalar> leftFilters =
        Conditions.take(after, f -> !full && !Scalars.reads(f, rightColumns));
    Candidate loopSide = full ? null : probe(join.right(), on, leftColumns);
    List<Scalar> rightFilters =
        Conditions.take(
            on,
            c ->
                !full
                    && !Scalars.reads(c, leftColumns)
                    && !Scalars.isVolatile(c)
                    && (type.returnsPairs() || !Preconditions.mayFail(c, rightColumns)));
    for (int i = 0; !full && (loopSide == null || !isPlain(join.right())) && i < on.size(); i++) {
      rightFilters.addAll(Conditions.carriedOver(on.get(i), leftFilters, rightColumns));
    }
    Goal leftGoal = loopSide != null && goal.isLimited() ? goal.within(leftColumns) : Goal.NONE;
    Candidate left = optimizer.plan(join.left(), leftFilters, leftGoal);
    Candidate right = optimizer.plan(join.right(), rightFilters, Goal.NONE);
    double rows =
        left.rows()
            * (type.returnsPairs() ? Math.max(1, right.rows() * estimates.selectivity(on)) : 0.5);
    Conditions.Keys keys = Conditions.keys(on, leftColumns, rightColumns);
    double cost = hashCost(left, right, !keys.left().isEmpty(), rows);
    guard(keys.rest(), rightColumns, keys.left(), keys.right());
    guard(keys.rest(), leftColumns, keys.right(), keys.left());
    Candidate best =
        estimates.candidate(hash(type, left, right, keys, rows).plan(), rows, cost, false);
    if (loopSide != null) {
      Candidate loop = loop(type, left, loopSide, rows);
      best =
          leftGoal.isLimited()
                  && goal.order().isEmpty()
                  && after.isEmpty()
                  && goal.limit() * loopSide.cost() < right.cost()
              ? loop
              : goal.cheaper(best, loop);
    }
    return estimates.filter(best, after);
  }

  private static boolean rejectNulls(List<Scalar> filters, Set<Var> columns) {
    return filters.stream().anyMatch(filter -> Scalars.rejectsNulls(filter, columns));
  }

  /// Turns the conditions on one side alone into a key that is null if they fail. They are then
  /// tested once for each row, and not for each pair.
  private static void guard(
      List<Scalar> conditions, Set<Var> other, List<Scalar> ownKeys, List<Scalar> otherKeys) {
    List<Scalar> own =
        Conditions.take(conditions, c -> !Scalars.reads(c, other) && Scalars.cannotFail(c));
    if (!own.isEmpty()) {
      ownKeys.add(Scalars.when(Scalars.join(Op.AND, own), Scalars.TRUE, NO_MATCH));
      otherKeys.add(Scalars.TRUE);
    }
  }

  /// A semi or anti join stops at the first match only if it probes with its left rows.
  private boolean needsEarlyExit(JoinType type, Candidate right, Conditions.Keys keys) {
    double groups =
        keys.right().stream().mapToDouble(estimates::distinct).reduce(1, (a, b) -> a * b);
    return !type.returnsPairs() && !keys.rest().isEmpty() && right.rows() > MANY_MATCHES * groups;
  }

  static double hashCost(Candidate left, Candidate right, boolean keyed, double rows) {
    double work =
        BUILD_COST * Math.min(left.rows(), right.rows())
            + PROBE_COST * Math.max(left.rows(), right.rows());
    return left.cost()
        + right.cost()
        + work
        + PROBE_COST * (keyed ? rows : left.rows() * right.rows());
  }

  /// Plans a hash join that builds on the smaller input.
  Candidate hash(
      JoinType type, Candidate first, Candidate second, Conditions.Keys keys, double rows) {
    Rel plan =
        first.rows() < second.rows()
                && !(first.rows() > MANY_MATCHES && needsEarlyExit(type, second, keys))
            ? new Rel.HashJoin(
                type.mirrored(),
                second.plan(),
                first.plan(),
                /* leftKeys= */ keys.right(),
                /* rightKeys= */ keys.left(),
                keys.rest())
            : new Rel.HashJoin(
                type, first.plan(), second.plan(), keys.left(), keys.right(), keys.rest());
    return estimates.candidate(
        plan, rows, hashCost(first, second, !keys.left().isEmpty(), rows), false);
  }

  Candidate loop(JoinType type, Candidate left, Candidate right, double rows) {
    return estimates.candidate(
        new Rel.LoopJoin(type, left.plan(), right.plan()),
        rows,
        left.cost() + left.rows() * right.cost(),
        left.ordered());
  }

  /// Plans the inner side of an index join, or returns null if no index applies.
  @Nullable Candidate probe(Rel inner, List<Scalar> conditions, Set<Var> outer) {
    if (inner instanceof Rel.CommonScan scan && scan.table().canInline()) {
      return probe(scan.table().query().logical(), conditions, outer);
    }
    if (!(canProbe(inner)
            || (estimates.tuning.reaches(Threshold.PROBED_SYSTEM_ROWS, largestSystemTable(inner))
                && isSmall(inner)))
        || Rels.isVolatile(inner)
        || conditions.stream().anyMatch(Scalars::isVolatile)) {
      return null;
    }
    Candidate candidate = optimizer.repeatedly(() -> optimizer.plan(inner, conditions, Goal.NONE));
    return seeksBy(candidate.plan(), outer) && estimates.tuning.allows(Shortcut.INDEX_JOIN)
        ? candidate
        : null;
  }

  /// Returns whether a join key can reach a scan: directly, or through the keys of a grouping or a
  /// window, or in each branch of a union.
  static boolean canProbe(Rel inner) {
    return isPlain(inner) || (isSmall(inner) && passesKeys(inner, false));
  }

  private static boolean passesKeys(Rel rel, boolean nested) {
    if (!Scalars.subqueries(Rels.expressions(rel)).isEmpty()) {
      return false;
    }
    return switch (rel) {
      case Rel.Scan scan -> !scan.table().isVirtual();
      case Rel.Filter _, Rel.Compute _, Rel.Sort _ -> passesKeys(((Rel.Unary) rel).input(), nested);
      case Rel.Aggregate r -> !r.keys().isEmpty() && passesKeys(r.input(), true);
      case Rel.Window r -> !r.spec().partition().isEmpty() && passesKeys(r.input(), true);
      case Rel.Union _ -> Rels.inputs(rel).stream().allMatch(input -> passesKeys(input, true));
      case Rel.Join _ ->
          nested
              && sources(rel) <= MAX_PROBED_JOIN
              && Rels.inputs(rel).stream().allMatch(JoinPlanner::isPlain);
      default -> false;
    };
  }

  /// Returns whether a plan only reads a table or a small view that hides rows.
  static boolean isPlain(Rel inner) {
    Rel base = inner;
    while ((base instanceof Rel.Filter || base instanceof Rel.Compute)
        && Scalars.subqueries(Rels.expressions(base)).isEmpty()) {
      base = ((Rel.Unary) base).input();
    }
    return base instanceof Rel.Scan
        || base instanceof Rel.Gather
        || (base instanceof Rel.Barrier && isSmall(base));
  }

  private long largestSystemTable(Rel rel) {
    long rows =
        rel instanceof Rel.Scan scan && scan.table().isVirtual()
            ? estimates.storedRows(scan.table())
            : 0;
    if (rel instanceof Rel.Join || rel instanceof Rel.Filter || rel instanceof Rel.Compute) {
      for (Rel input : Rels.inputs(rel)) {
        rows = Math.max(rows, largestSystemTable(input));
      }
    }
    return rows;
  }

  /// A view is planned again for each join order, so it must be quick to plan.
  private static boolean isSmall(Rel view) {
    return sources(view) <= MAX_PROBED_SOURCES;
  }

  private static int sources(Rel rel) {
    int count = Rels.inputs(rel).isEmpty() ? 1 : 0;
    for (Rel input : Rels.inputs(rel)) {
      count += sources(input);
    }
    for (Subquery subquery : Scalars.subqueries(Rels.expressions(rel))) {
      count += count > MAX_PROBED_SOURCES ? 0 : sources(subquery.logical());
    }
    return count;
  }

  /// Returns whether a plan uses any of the columns as an index key.
  static boolean seeksBy(Rel plan, Set<Var> columns) {
    if (plan instanceof Rel.Gather gather) {
      return gather.route().isPinned() && Scalars.reads(gather.route().pins().getFirst(), columns);
    }
    return plan instanceof Rel.Scan scan
        ? scan.access().operands().stream().anyMatch(operand -> Scalars.reads(operand, columns))
        : Rels.inputs(plan).stream().anyMatch(input -> seeksBy(input, columns));
  }
}
