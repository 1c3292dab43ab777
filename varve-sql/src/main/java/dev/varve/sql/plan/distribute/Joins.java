package dev.varve.sql.plan.distribute;

import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Route;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Places joins. Two distributed inputs are joined on the shards if their distribution values are
/// equal, and a small input is sent to the shards. If an input had to leave the shards, the
/// coordinator joins on those values. For any other join it fetches both inputs, up to a limit.
record Joins(Distributor planner) {

  /// Places a tree of inner joins and filters. Its inputs are regrouped, since the order in which
  /// they were written need not keep the rows of one shard together.
  Placed inner(Rel tree) {
    List<Rel> leaves = new ArrayList<>();
    List<Scalar> conditions = new ArrayList<>();
    flatten(tree, true, leaves, conditions);
    Set<Var> all = Rels.columns(tree);
    List<Placed> parts = new ArrayList<>();
    for (Rel leaf : leaves) {
      parts.add(
          filtered(
              planner.place(restricted(leaf, conditions)), conditions, all, leaves.size() == 1));
    }
    while (parts.size() > 1) {
      Placed merged = null;
      // Distributed inputs come first, so that nothing else is sent twice or fetched needlessly.
      for (int round = 0; merged == null; round++) {
        merged = mergeAny(parts, conditions, round);
      }
      parts.addFirst(filtered(merged, conditions, all, parts.isEmpty()));
    }
    return parts.getFirst();
  }

  /// Lists an input's conditions before those above it, which may fail on the rows that they drop.
  private static void flatten(Rel rel, boolean top, List<Rel> leaves, List<Scalar> conditions) {
    if (rel instanceof Rel.Filter filter
        && (top || filter.conditions().stream().noneMatch(Scalars::isVolatile))) {
      flatten(filter.input(), false, leaves, conditions);
      filter.conditions().forEach(condition -> conditions.addAll(Scalars.split(Op.AND, condition)));
    } else if (rel instanceof Rel.Join join && join.type() == JoinType.INNER) {
      flatten(join.left(), false, leaves, conditions);
      flatten(join.right(), false, leaves, conditions);
      join.conditions().forEach(condition -> conditions.addAll(Scalars.split(Op.AND, condition)));
    } else {
      leaves.add(rel);
    }
  }

  /// Moves conditions into the joins within an input, where they may restrict a table to some
  /// distribution values.
  private static Rel restricted(Rel input, List<Scalar> conditions) {
    if (input instanceof Rel.Compute compute
        && compute.values().stream().noneMatch(Scalars::isVolatile)) {
      Rel below = compute.input();
      return below instanceof Rel.Join
              || (below instanceof Rel.Filter filter && filter.input() instanceof Rel.Join)
          ? new Rel.Compute(withOwn(below, conditions), compute.columns(), compute.values())
          : input;
    }
    return input instanceof Rel.Join join && join.type() != JoinType.FULL
        ? new Rel.Join(
            join.type(), withOwn(join.left(), conditions), join.right(), join.conditions())
        : input;
  }

  /// Filters a plan by the simple conditions on its columns alone, and removes those from the list.
  private static Rel withOwn(Rel plan, List<Scalar> conditions) {
    Set<Var> columns = Rels.columns(plan);
    List<Scalar> own = new ArrayList<>();
    conditions.removeIf(c ->
        (c.is(Op.EQ) || c.is(Op.IN) || Scalars.isMembership(c))
            && Scalars.reads(c, columns)
            && c.args().stream()
                .allMatch(arg ->
                    Shipping.isConstant(arg)
                        || (Route.plain(arg) instanceof Var column && columns.contains(column)))
            && own.add(c));
    return Rels.filter(plan, own);
  }

  /// Applies and removes the conditions that need no other input. Volatile ones come last.
  private Placed filtered(Placed part, List<Scalar> conditions, Set<Var> all, boolean last) {
    Set<Var> missing = new HashSet<>(all);
    missing.removeAll(Rels.columns(part.plan()));
    List<Scalar> ready = new ArrayList<>();
    conditions.removeIf(c ->
        (last || (!Scalars.reads(c, missing) && !Scalars.isVolatile(c) && isEarly(part, c)))
            && ready.add(c));
    return planner.filter(part, ready);
  }

  /// A condition that only the coordinator can test would keep its input from joining on the
  /// shards.
  private boolean isEarly(Placed part, Scalar condition) {
    return !(part instanceof Placed.Sharded sharded)
        || new Expressions(planner, sharded.route()).ship(List.of(condition)) != null;
  }

  /// Removes two parts and returns their join, or null if no two fit the round.
  private @Nullable Placed mergeAny(List<Placed> parts, List<Scalar> conditions, int round) {
    for (int i = 0; i < parts.size(); i++) {
      for (int j = 0; j < parts.size(); j++) {
        Placed a = parts.get(i);
        Placed b = parts.get(j);
        Placed merged =
            i == j
                ? null
                : switch (round) {
                  case 0 ->
                      a instanceof Placed.Sharded x
                              && b instanceof Placed.Sharded y
                              && Routes.meet(x.route(), y.route(), conditions)
                          ? new Placed.Sharded(
                              cross(a.plan(), b.plan()),
                              Routes.joined(x.route(), y.route()),
                              Rels.concat(x.inputs(), y.inputs()))
                          : null;
                  case 1 -> isLinked(a, b, conditions) ? onShards(a, b) : null;
                  case 2 ->
                      isLinked(a, b, conditions) && !(a.isWide() && b.isWide())
                          ? central(a, b, conditions)
                          : null;
                  case 3 -> equatesKeys(a, b, conditions) ? central(a, b, conditions) : null;
                  case 4 -> onShards(a, b);
                  case 5 -> isLinked(a, b, conditions) ? central(a, b, conditions) : null;
                  default -> central(a, b, conditions);
                };
        if (merged != null) {
          parts.remove(Math.max(i, j));
          parts.remove(Math.min(i, j));
          return merged;
        }
      }
    }
    return null;
  }

  private static boolean isLinked(Placed a, Placed b, List<Scalar> conditions) {
    Set<Var> left = Rels.columns(a.plan());
    Set<Var> right = Rels.columns(b.plan());
    return conditions.stream().anyMatch(c -> Scalars.reads(c, left) && Scalars.reads(c, right));
  }

  private static Rel cross(Rel left, Rel right) {
    return new Rel.Join(JoinType.INNER, left, right, List.of());
  }

  private @Nullable Placed onShards(Placed a, Placed b) {
    if (!(a instanceof Placed.Sharded host)) {
      return null;
    }
    Placed.Sharded guest = copied(b, host);
    return guest == null
        ? null
        : new Placed.Sharded(
            cross(host.plan(), guest.plan()),
            host.route(),
            Rels.concat(host.inputs(), guest.inputs()));
  }

  /// Returns an input of which each of the host's shards has all rows, or null if it is too large.
  private Placed.@Nullable Sharded copied(Placed input, Placed.Sharded host) {
    if (input instanceof Placed.Anywhere) {
      return new Placed.Sharded(input.plan(), host.route(), List.of());
    }
    if (input.isWide() || planner.hasRowKeys(input.plan())) {
      return null;
    }
    Rel plan = planner.central(input);
    return !planner.isSmall(plan)
        ? null
        : planner.send(plan, Distributor.visible(plan), host.route());
  }

  private Placed central(Placed a, Placed b, List<Scalar> conditions) {
    if (a instanceof Placed.Anywhere && b instanceof Placed.Anywhere) {
      return new Placed.Anywhere(cross(a.plan(), b.plan()));
    }
    return new Placed.Central(
        cross(planner.central(a), planner.central(b)), isWide(a, b, conditions));
  }

  private boolean equatesKeys(Placed a, Placed b, List<Scalar> conditions) {
    return Routes.meet(keysOf(a), keysOf(b), conditions);
  }

  private Route keysOf(Placed part) {
    Set<Var> keys = new HashSet<>(Distributor.visible(part.plan()));
    keys.retainAll(planner.keys);
    return new Route(keys, Set.of(), List.of(), List.of());
  }

  private boolean isWide(Placed a, Placed b, List<Scalar> conditions) {
    planner.crossesShards |= a.isWide() && b.isWide() && !equatesKeys(a, b, conditions);
    return a.isWide() || b.isWide();
  }

  /// Places an outer, semi or anti join.
  Placed outer(Rel.Join join) {
    Placed left = planner.place(join.left());
    Placed right = planner.place(join.right());
    List<Scalar> conditions = new ArrayList<>();
    join.conditions().forEach(condition -> conditions.addAll(Scalars.split(Op.AND, condition)));
    if (join.type() != JoinType.FULL) {
      Set<Var> kept = Rels.columns(join.left());
      List<Scalar> own = new ArrayList<>();
      conditions.removeIf(c -> !Scalars.reads(c, kept) && !Scalars.isVolatile(c) && own.add(c));
      right = planner.filter(right, own);
    }
    Placed.Sharded pair =
        left instanceof Placed.Sharded host ? pair(join.type(), host, right, conditions) : null;
    if (pair != null || (left instanceof Placed.Anywhere && right instanceof Placed.Anywhere)) {
      Expressions expressions = new Expressions(planner, pair == null ? null : pair.route());
      List<Scalar> shipped = expressions.ship(conditions);
      if (shipped != null) {
        Rel plan =
            new Rel.Join(join.type(), left.plan(), (pair == null ? right : pair).plan(), shipped);
        return pair == null
            ? new Placed.Anywhere(plan)
            : new Placed.Sharded(
                plan, pair.route(), Rels.concat(pair.inputs(), expressions.inputs));
      }
    }
    boolean wide = isWide(left, right, conditions);
    return new Placed.Central(
        new Rel.Join(
            join.type(),
            planner.central(left),
            planner.central(right),
            planner.central(conditions, wide)),
        wide);
  }

  /// Returns the right input as the left one's shards read it, with the route and inputs of both.
  private Placed.@Nullable Sharded pair(
      JoinType type, Placed.Sharded left, Placed right, List<Scalar> conditions) {
    Route route = left.route();
    if (right instanceof Placed.Sharded other
        && (Routes.hosts(route, other.route())
            || Routes.meet(unpinned(route), other.route(), conditions))) {
      if (type == JoinType.FULL) {
        // An unmatched right row can be on any shard.
        if (route.isPinned() || other.route().isPinned()) {
          return null;
        }
        route = Routes.padded(new Route(Set.of(), Set.of(), List.of(), List.of()), route);
      }
      return new Placed.Sharded(
          other.plan(),
          type.returnsPairs() ? Routes.padded(route, other.route()) : route,
          Rels.concat(left.inputs(), other.inputs()));
    }
    Placed.Sharded guest = type == JoinType.FULL ? null : copied(right, left);
    return guest == null
        ? null
        : new Placed.Sharded(guest.plan(), route, Rels.concat(left.inputs(), guest.inputs()));
  }

  private static Route unpinned(Route route) {
    return new Route(route.keys(), route.nullableKeys(), List.of(), route.bounds());
  }

  /// Places a join whose right input reads the left one's columns.
  Placed lateral(Rel.LoopJoin join) {
    Placed left = planner.place(join.left());
    Placed right = planner.place(join.right());
    Rel both = new Rel.LoopJoin(join.type(), left.plan(), right.plan());
    if (right instanceof Placed.Anywhere && !(left instanceof Placed.Central)) {
      return left instanceof Placed.Sharded sharded
          ? sharded.with(both)
          : new Placed.Anywhere(both);
    }
    if (left instanceof Placed.Sharded host
        && right instanceof Placed.Sharded guest
        && Distributor.isSelfContained(guest)
        && Routes.hosts(host.route(), guest.route())) {
      return new Placed.Sharded(
          both,
          join.type().returnsPairs() ? Routes.padded(host.route(), guest.route()) : host.route(),
          Rels.concat(host.inputs(), guest.inputs()));
    }
    Placed each =
        left.isWide() && right.isWide()
            ? planner.placeUncorrelated(join.right())
            : new ClosestRows(planner).prefersOneFetch(left, join.right())
                ? planner.placeWithholding(join.right())
                : right;
    return new Placed.Central(
        new Rel.LoopJoin(join.type(), planner.central(left), planner.central(each)),
        left.isWide() || right.isWide());
  }
}
