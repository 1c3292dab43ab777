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
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/// Chooses the algorithm of a join, and plans outer, semi and anti joins.
final class JoinPlanner {
  private static final double BUILD_COST = 1.5;
  private static final double PROBE_COST = 0.4;
  private static final int MAX_PROBED_SOURCES = 5;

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
    return oneSided(join, on, filters, goal);
  }

  /// Plans an outer, semi or anti join.
  private Candidate oneSided(Rel.Join join, List<Scalar> all, List<Scalar> filters, Goal goal) {
    JoinType type = join.type();
    boolean full = type == JoinType.FULL;
    Set<Var> leftColumns = Rels.columns(join.left());
    Set<Var> rightColumns = Rels.columns(join.right());
    List<Scalar> after = new ArrayList<>(filters);
    List<Scalar> on = new ArrayList<>(all);
    List<Scalar> leftFilters =
        Conditions.take(after, f -> !full && !Scalars.reads(f, rightColumns));
    List<Scalar> rightFilters =
        Conditions.take(
            on,
            c ->
                !full
                    && !Scalars.reads(c, leftColumns)
                    && !Scalars.isVolatile(c)
                    && (type.returnsPairs() || !Preconditions.mayFail(c, rightColumns)));
    Candidate left = optimizer.input(join.left(), leftFilters, Goal.NONE);
    boolean onlyTests = !type.returnsPairs() || dropsMatches(after, join.right(), all);
    Candidate probe =
        full ? null : probe(join.right(), all, leftColumns, onlyTests ? Goal.FIRST : Goal.NONE);
    for (int i = 0; !full && (probe == null || !isPlain(join.right())) && i < on.size(); i++) {
      rightFilters.addAll(Conditions.carriedOver(on.get(i), leftFilters, rightColumns));
    }
    Candidate right = optimizer.input(join.right(), rightFilters, Goal.NONE);
    Conditions.Keys keys = Conditions.keys(on, leftColumns, rightColumns);
    double matches = right.rows() * estimates.selectivity(on);
    double factor =
        type.returnsPairs()
            ? Math.max(1, matches)
            : type == JoinType.SEMI ? Math.min(0.9, matches) : Math.max(0.5, 1 - matches);
    double rows = left.rows() * factor;
    Candidate best = unindexed(type, left, right, keys, leftColumns, rightColumns, rows);
    best =
        estimates.filter(
            type == JoinType.SEMI
                ? goal.cheaper(best, reversed(join.left(), leftFilters, right, on, best))
                : best,
            after);
    BinaryOperator<Candidate> loops =
        (outer, each) ->
            estimates.filter(
                loop(
                    type,
                    outer,
                    onlyTests && type.returnsPairs() ? first(each, Goal.FIRST) : each,
                    rows),
                after);
    best = probe == null ? best : goal.cheaper(best, loops.apply(left, probe));
    Candidate each =
        !full && goal.limit() < best.rows()
            ? orderedProbe(join.right(), all, leftColumns, onlyTests ? Goal.FIRST : Goal.NONE)
            : null;
    Candidate leading =
        each == null
            ? null
            : leading(
                join.left(), leftFilters, leftColumns, goal.scaled(best.rows() / left.rows()));
    Candidate chain = each == null || leading == null ? null : loops.apply(leading, each);
    return chain != null && SearchPlanner.isWorthRanking(estimates, chain, best, goal)
        ? chain
        : goal.cheaper(best, chain);
  }

  /// Plans the input that gives a chain of loops its order, or returns null if it cannot.
  @Nullable Candidate leading(Rel input, List<Scalar> filters, Set<Var> columns, Goal goal) {
    if (!optimizer.mayExplore()
        || (goal.within(columns) != goal && !columns.containsAll(estimates.computed.sources(goal)))
        || Rels.isVolatile(input)) {
      return null;
    }
    Candidate rows = optimizer.input(input, filters, goal);
    rows = goal.within(columns) == goal ? optimizer.streams.sort(input, filters, goal, rows) : rows;
    return rows.ordered() || goal.within(columns) == goal ? estimates.sorted(rows, goal) : null;
  }

  private Candidate unindexed(
      JoinType type,
      Candidate left,
      Candidate right,
      Conditions.Keys keys,
      Set<Var> leftColumns,
      Set<Var> rightColumns,
      double rows) {
    double cost = hashCost(left, right, !keys.left().isEmpty(), rows);
    guard(keys.rest(), rightColumns, keys.left(), keys.right());
    guard(keys.rest(), leftColumns, keys.right(), keys.left());
    Candidate hashed =
        estimates.candidate(hash(type, left, right, keys, rows).plan(), rows, cost, false);
    return new SortedJoins(optimizer, estimates).ranged(type, left, right, keys, hashed);
  }

  /// Returns whether a filter above a left join keeps only the rows without a match.
  private static boolean dropsMatches(List<Scalar> filters, Rel right, List<Scalar> on) {
    return filters.stream()
        .anyMatch(f ->
            f.is(Op.IS_NULL)
                && f.arg(0) instanceof Var column
                && (rejectNulls(on, Set.of(column))
                    || (right instanceof Rel.Scan scan
                        && scan.columns().contains(column)
                        && column.ordinal() >= 0
                        && scan.table().columns().get(column.ordinal()).notNull())));
  }

  /// Plans a semi join that looks up the left rows for each distinct key of the right ones.
  private @Nullable Candidate reversed(
      Rel left, List<Scalar> leftFilters, Candidate right, List<Scalar> on, Candidate general) {
    Set<Var> rightColumns = Rels.columns(right.plan());
    List<Var> keys = Scalars.columns(on).stream().filter(rightColumns::contains).toList();
    double groups =
        Math.min(
            right.rows(),
            keys.stream()
                .mapToDouble(
                    key -> estimates.isStored(key) ? estimates.distinct(key) : right.rows())
                .reduce(1, (a, b) -> a * b));
    if (right.cost() + groups * ScanPlanner.GET_COST > general.cost()
        || !keys.stream().allMatch(key -> Conditions.fix(on, key, rightColumns))
        || !on.stream().allMatch(c -> Preconditions.isOnGroups(c, rightColumns, keys))
        || !estimates.tuning.allows(Shortcut.REVERSED_SEMI_JOIN)) {
      return null;
    }
    Candidate probe = probe(left, Rels.concat(leftFilters, on), rightColumns, Goal.NONE);
    return probe == null
        ? null
        : loop(
            JoinType.INNER,
            estimates.candidate(
                new Rel.Aggregate(right.plan(), keys, List.of()),
                groups,
                right.cost() + right.rows(),
                false),
            probe,
            general.rows());
  }

  /// Keeps the first row of a plan.
  Candidate first(Candidate rows, Goal goal) {
    return estimates.candidate(
        new Rel.Limit(rows.plan(), Scalars.ONE, Scalars.NULL), 1, goal.cost(rows), false);
  }

  static boolean rejectNulls(List<Scalar> filters, Set<Var> columns) {
    return filters.stream().anyMatch(filter -> Preconditions.rejectsNulls(filter, columns));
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
        left.cost()
            + left.rows() * (type.returnsPairs() ? right.cost() : Goal.FIRST.cost(right))
            + (optimizer.isRepeated() ? 0 : estimates.indexing(right.plan())),
        left.ordered());
  }

  /// Plans the inner side of an index join, or returns null if no index applies.
  @Nullable Candidate probe(Rel inner, List<Scalar> conditions, Set<Var> outer, Goal goal) {
    Candidate each = repeated(inner, conditions, goal);
    return each != null
            && seeksBy(each.plan(), outer)
            && estimates.tuning.allows(Shortcut.INDEX_JOIN)
        ? each
        : null;
  }

  /// Like [#probe], for a join that must keep the order of its outer rows. A temporary index will
  /// do.
  @Nullable Candidate orderedProbe(Rel inner, List<Scalar> conditions, Set<Var> outer, Goal goal) {
    Candidate each =
        canRepeat(inner)
            ? repeated(inner, conditions, goal)
            : probe(inner, conditions, outer, goal);
    return each == null
            || !(seeksBy(each.plan(), outer) || estimates.indexing(each.plan()) > 0)
            || !estimates.tuning.allows(Shortcut.INDEX_JOIN)
        ? null
        : estimates.candidate(
            each.plan(),
            each.rows(),
            Math.max(ScanPlanner.GET_COST, each.cost()),
            Math.max(ScanPlanner.GET_COST, each.startup()),
            false);
  }

  private @Nullable Candidate repeated(Rel inner, List<Scalar> conditions, Goal goal) {
    if (inner instanceof Rel.CommonScan scan && scan.table().canInline()) {
      return repeated(scan.table().query().logical(), conditions, goal);
    }
    if (!(isPlain(inner)
            || (optimizer.mayExplore() && canRepeat(inner))
            || (estimates.tuning.reaches(Threshold.PROBED_SYSTEM_ROWS, largestSystemTable(inner))
                && isSmall(inner)))
        || Rels.isVolatile(inner)
        || conditions.stream().anyMatch(Scalars::isVolatile)) {
      return null;
    }
    return optimizer.repeatedly(() -> optimizer.input(inner, conditions, goal));
  }

  /// Returns whether a plan reads only local rows that are cheap to open, and takes no locks.
  static boolean canRepeat(Rel rel) {
    return switch (rel) {
      case Rel.Scan scan -> !scan.table().isVirtual();
      case Rel.CommonScan scan ->
          !scan.table().canInline() || canRepeat(scan.table().query().logical());
      case Rel.Gather _,
          Rel.Lock _,
          Rel.FileScan _,
          Rel.CopyScan _,
          Rel.Recursive _,
          Rel.WorkScan _ ->
          false;
      default -> Rels.inputs(rel).stream().allMatch(JoinPlanner::canRepeat);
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
