package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.tuning.Threshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Plans [Rel.SortedJoin]. Each method receives the general plan, and returns a better one or that.
@NullMarked
record SortedJoins(Optimizer optimizer, Estimates estimates) {
  private static final double SETUP_COST = 2000;
  private static final double ROW_COST = 8;
  private static final double PAIR_COST = 0.4;

  /// A condition that compares a value of the right rows with one of the left.
  ///
  /// @param written the right value before its conversion to `point`
  private record Limit(
      Scalar source, Scalar written, Scalar point, Access.Bound bound, boolean upper) {}

  /// Plans a join whose conditions put a value of one side between two of the other.
  Candidate ranged(
      JoinType type, Candidate left, Candidate right, Conditions.Keys keys, Candidate general) {
    if (keys.rest().size() < 2 || Effect.of(keys.rest()) != Effect.NONE) {
      return general;
    }
    Rel plan = ranged(type, left.plan(), right.plan(), keys);
    plan =
        plan != null
            ? plan
            : ranged(
                type.mirrored(),
                right.plan(),
                left.plan(),
                new Conditions.Keys(
                    /* left= */ keys.right(), /* right= */ keys.left(), keys.rest()));
    if (plan == null) {
      return general;
    }
    double pairs = left.rows() * right.rows();
    for (int i = 0; i < keys.left().size(); i++) {
      pairs *= estimates.joinSelectivity(keys.left().get(i), keys.right().get(i));
    }
    double work = SETUP_COST + ROW_COST * (left.rows() + right.rows());
    return estimates.tuning.reaches(
            Threshold.SORTED_JOIN_PERCENT, (long) (100 * PAIR_COST * pairs / work))
        ? estimates.candidate(plan, general.rows(), left.cost() + right.cost() + work, false)
        : general;
  }

  private static @Nullable Rel ranged(JoinType type, Rel bounds, Rel points, Conditions.Keys keys) {
    List<Limit> limits = limits(keys.rest(), Rels.columns(bounds), Rels.columns(points));
    limits.removeIf(limit -> !isSafe(limit.written) || !isSafe(limit.bound.value()));
    for (Limit from : limits) {
      Limit to = opposite(from, limits);
      if (!from.upper && to != null) {
        return join(type, bounds, points, keys, from, to, false);
      }
    }
    return null;
  }

  /// Both sides are computed for all rows, and one that fails is paired with every row of its key.
  /// That must be rare, and a sum fails only at the ends of its type's range.
  private static boolean isSafe(Scalar value) {
    return (value.is(Op.ADD) || value.is(Op.SUBTRACT) || value.is(Op.MULTIPLY))
        ? value.args().stream().allMatch(SortedJoins::isSafe)
        : !Preconditions.mayFail(value);
  }

  /// Plans a lateral join with the closest row, which is also the form of `ASOF JOIN`.
  Candidate closest(JoinType type, Candidate left, Rel inner, Candidate general, Goal goal) {
    Rel first =
        inner instanceof Rel.Filter on && Conditions.simplify(on.conditions()).isEmpty()
            ? on.input()
            : inner;
    if (!(first instanceof Rel.Limit limit && limit.input() instanceof Rel.Sort sort)
        || limit.offset() != Scalars.NULL
        || !Long.valueOf(1).equals(estimates.immutableValue(limit.count()))
        || sort.keys().size() != 1
        || !type.returnsPairs()
        || !optimizer.mayExplore()
        || Effect.of(inner).and(Effect.of(left.plan())) != Effect.NONE) {
      return general;
    }
    Map<Var, Scalar> computed = new LinkedHashMap<>();
    Rel rows = sort.input();
    if (rows instanceof Rel.Compute compute) {
      rows = compute.input();
      for (int i = 0; i < compute.columns().size(); i++) {
        computed.put(compute.columns().get(i), compute.values().get(i));
      }
    }
    Set<Var> outer = Rels.columns(left.plan());
    if (!(rows instanceof Rel.Filter filter)
        || !Collections.disjoint(Rels.correlation(filter.input()), outer)
        || locks(filter.input())) {
      return general;
    }
    Set<Var> own = Rels.columns(filter.input());
    List<Scalar> on = optimizer.simplify(filter.conditions());
    List<Scalar> filters =
        Conditions.take(on, c -> !Scalars.reads(c, outer) && !Preconditions.mayFail(c));
    Conditions.Keys keys = Conditions.keys(on, outer, own);
    List<Limit> limits = limits(keys.rest(), outer, own);
    SortKey order = sort.keys().getFirst();
    Limit from =
        limits.stream()
            .filter(each ->
                each.upper == order.descending()
                    && each.written.equals(computed.getOrDefault(order.column(), order.column())))
            .findFirst()
            .orElse(null);
    // A conversion to a float can make different values tie.
    if (from == null
        || (from.point != from.written
            && from.point.type().isFloat()
            && Keys.isFinerThanFloat(from.written.type()))
        || (keys.rest().size() > 1 && !(isSafe(from.written) && isSafe(from.bound.value())))) {
      return general;
    }
    limits.removeIf(each -> !isSafe(each.bound.value()));
    Candidate right = optimizer.input(filter.input(), filters, Goal.NONE);
    LateSubqueries late = new LateSubqueries(estimates);
    Rel plan =
        join(
            type,
            left.plan(),
            type == JoinType.LEFT ? late.padded(right.plan(), computed) : right.plan(),
            keys,
            from,
            opposite(from, limits),
            true);
    Candidate sorted =
        estimates.candidate(
            plan,
            general.rows(),
            left.cost() + right.cost() + SETUP_COST + ROW_COST * (2 * left.rows() + right.rows()),
            left.ordered());
    return estimates.tuning.reaches(Threshold.SORTED_JOIN_PERCENT, goal.percent(general, sorted))
        ? estimates.like(sorted, late.compute(plan, computed))
        : general;
  }

  private static boolean locks(Rel rel) {
    return rel instanceof Rel.Lock || Rels.inputs(rel).stream().anyMatch(SortedJoins::locks);
  }

  private static List<Limit> limits(List<Scalar> conditions, Set<Var> left, Set<Var> right) {
    List<Limit> limits = new ArrayList<>();
    for (Scalar condition : conditions) {
      if (condition instanceof Scalar.Apply test
          && test.op().isComparison()
          && !test.is(Op.EQ)
          && !test.is(Op.NE)) {
        int side = Scalars.reads(test.arg(0), right) ? 0 : 1;
        Op op = side == 0 ? test.op() : test.op().mirrored();
        Scalar point = test.arg(side);
        Scalar bound = test.arg(1 - side);
        if (Conditions.readsOnly(point, right, left) && Conditions.readsOnly(bound, left, right)) {
          limits.add(
              new Limit(
                  condition,
                  point,
                  Scalars.hashable(point, bound.type()),
                  new Access.Bound(Scalars.hashable(bound, point.type()), op.holds(0)),
                  op.holds(-1)));
        }
      }
    }
    return limits;
  }

  private static @Nullable Limit opposite(Limit from, List<Limit> all) {
    return all.stream()
        .filter(each -> each.upper != from.upper && each.point.equals(from.point))
        .findFirst()
        .orElse(null);
  }

  private static Rel join(
      JoinType type,
      Rel left,
      Rel right,
      Conditions.Keys keys,
      Limit from,
      @Nullable Limit to,
      boolean closest) {
    List<Scalar> rest =
        keys.rest().stream()
            .filter(c -> c != from.source && (to == null || c != to.source))
            .toList();
    return new Rel.SortedJoin(
        type,
        left,
        right,
        keys.left(),
        keys.right(),
        new Rel.Band(from.point, from.bound, to == null ? null : to.bound, from.upper, closest),
        rest);
  }
}
