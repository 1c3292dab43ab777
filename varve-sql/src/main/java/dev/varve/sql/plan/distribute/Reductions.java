package dev.varve.sql.plan.distribute;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Route;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.PartialAggregates;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Places the operators that combine rows. Each runs wholly on the shards if the rows that it
/// combines are on one, and otherwise has the shards reduce their rows first where that is
/// possible.
record Reductions(Distributor planner) {
  /// A greater limit is not passed to the shards, so that adding the offset cannot overflow.
  private static final Scalar COUNT_MAX = new Scalar.Constant(1L << 61, SqlType.BIGINT);

  Placed aggregate(Rel.Aggregate aggregate) {
    Placed input = planner.place(aggregate.input());
    List<Var> keys = aggregate.keys();
    List<SetCall> calls = aggregate.calls();
    Rel whole = new Rel.Aggregate(input.plan(), keys, calls);
    if (input instanceof Placed.Anywhere && runOnShard(calls)) {
      return new Placed.Anywhere(whole);
    }
    if (!(input instanceof Placed.Sharded rows)) {
      return new Placed.Central(whole, false);
    }
    Route route = Routes.reduced(rows.route(), keys::contains);
    if (runOnShard(calls) && (route.isPinned() || !route.keys().isEmpty())) {
      return new Placed.Sharded(whole, route, rows.inputs());
    }
    PartialAggregates steps = PartialAggregates.find(planner.binder.types(), calls);
    if (steps != null && runOnShard(steps.parts)) {
      Rel parts =
          planner.central(
              new Placed.Sharded(
                  new Rel.Aggregate(rows.plan(), keys, steps.parts), route, rows.inputs()));
      Rel merged = new Rel.Aggregate(parts, keys, steps.merges);
      return new Placed.Central(
          calls.isEmpty() ? merged : new Rel.Compute(merged, Rels.results(calls), steps.finals),
          false);
    }
    Placed.Sharded needed = rows;
    if (calls.stream()
        .allMatch(
            call ->
                call.distinct()
                    || call.is(AggregateFunction.Intrinsic.MIN)
                    || call.is(AggregateFunction.Intrinsic.MAX))) {
      List<Var> read =
          Stream.concat(keys.stream(), calls.stream().flatMap(call -> call.inputs().stream()))
              .distinct()
              .toList();
      needed =
          new Placed.Sharded(
              new Rel.Aggregate(rows.plan(), read, List.of()),
              Routes.reduced(rows.route(), read::contains),
              rows.inputs());
    }
    return new Placed.Central(new Rel.Aggregate(planner.central(needed), keys, calls), false);
  }

  private boolean runOnShard(List<SetCall> calls) {
    return calls.stream()
        .allMatch(
            call ->
                FragmentWriter.canWrite(call.function(), planner.functions)
                    && call.args().stream().noneMatch(Shipping::hasNames));
  }

  Placed sort(Rel.Sort sort) {
    Placed input = planner.place(sort.input());
    return combine(input, false, plan -> new Rel.Sort(plan, sort.keys()));
  }

  /// Adds an operator without expressions that needs all rows, or all of each distribution value.
  private Placed combine(Placed input, boolean byKey, UnaryOperator<Rel> operator) {
    return switch (input) {
      case Placed.Anywhere _ -> new Placed.Anywhere(operator.apply(input.plan()));
      case Placed.Sharded rows when byKey || rows.route().isPinned() ->
          new Placed.Sharded(
              operator.apply(rows.plan()), Routes.reduced(rows.route(), _ -> true), rows.inputs());
      default -> new Placed.Central(operator.apply(planner.central(input)), input.isWide());
    };
  }

  Placed window(Rel.Window window) {
    Rel.WindowSpec spec = window.spec();
    Rel.Sort sort = window.input() instanceof Rel.Sort s ? s : null;
    Placed input = planner.place(sort == null ? window.input() : sort.input());
    UnaryOperator<Rel> sorted = plan -> sort == null ? plan : new Rel.Sort(plan, sort.keys());
    if (runOnShard(window.calls()) && isPlain(Rels.expressions(window))) {
      boolean byKey =
          input instanceof Placed.Sharded rows
              && !Collections.disjoint(rows.route().keys(), spec.partition());
      return combine(
          input, byKey, plan -> new Rel.Window(sorted.apply(plan), spec, window.calls()));
    }
    Rel.WindowSpec own =
        new Rel.WindowSpec(
            spec.partition(),
            spec.order(),
            spec.unit(),
            central(spec.start()),
            central(spec.end()),
            spec.exclusion());
    return new Placed.Central(
        new Rel.Window(sorted.apply(planner.central(input)), own, window.calls()), input.isWide());
  }

  private Rel.FrameBound central(Rel.FrameBound bound) {
    return bound.offset() == null
        ? bound
        : new Rel.FrameBound(bound.direction(), planner.central(bound.offset(), false));
  }

  /// Returns whether expressions are the same on the coordinator and on a shard.
  private boolean isPlain(List<Scalar> values) {
    return Scalars.subqueries(values).isEmpty()
        && new Expressions(planner, null).ship(values) != null;
  }

  Placed limit(Rel.Limit limit) {
    Rel.Sort sort = limit.input() instanceof Rel.Sort s ? s : null;
    Rel below = sort == null ? limit.input() : sort.input();
    List<Var> late = new ArrayList<>();
    List<Scalar> values = new ArrayList<>();
    Placed input;
    if (below instanceof Rel.Compute compute) {
      // Columns that only the coordinator can compute wait until the limit, if the sort allows it.
      // Volatile ones are also computed for the rows that a sort or an offset drops.
      boolean waits =
          (sort == null && Scalars.NULL.equals(limit.offset()))
              || compute.values().stream().noneMatch(Scalars::isVolatile);
      List<Var> sorted = sort == null ? List.of() : SortKey.columns(sort.keys());
      input =
          planner.compute(
              planner.place(compute.input()),
              compute,
              (column, value) ->
                  waits && !sorted.contains(column) && late.add(column) && values.add(value));
    } else {
      input = planner.place(below);
    }
    Placed limited =
        limit(input, limit, plan -> sort == null ? plan : new Rel.Sort(plan, sort.keys()));
    return late.isEmpty()
        ? limited
        : new Placed.Central(
            new Rel.Compute(planner.central(limited), late, planner.central(values, false)),
            limited.isWide());
  }

  private Placed limit(Placed input, Rel.Limit limit, UnaryOperator<Rel> sorted) {
    boolean plain = isPlain(Rels.expressions(limit));
    if (plain
        && (input instanceof Placed.Anywhere
            || (input instanceof Placed.Sharded rows && rows.route().isPinned()))) {
      return combine(
          input, false, plan -> new Rel.Limit(sorted.apply(plan), limit.count(), limit.offset()));
    }
    Placed best = input;
    if (plain && input instanceof Placed.Sharded rows && !Scalars.NULL.equals(limit.count())) {
      best =
          new Placed.Sharded(
              new Rel.Limit(sorted.apply(rows.plan()), total(limit), Scalars.NULL),
              Routes.reduced(rows.route(), _ -> false),
              rows.inputs());
    }
    return new Placed.Central(
        new Rel.Limit(
            sorted.apply(planner.central(best)),
            planner.central(limit.count(), false),
            planner.central(limit.offset(), false)),
        Scalars.NULL.equals(limit.count()) && input.isWide());
  }

  private static Scalar total(Rel.Limit limit) {
    if (Scalars.NULL.equals(limit.offset())) {
      return limit.count();
    }
    Scalar count = Scalars.cast(limit.count(), SqlType.BIGINT);
    Scalar offset =
        new Scalar.Apply(
            Op.COALESCE,
            List.of(Scalars.cast(limit.offset(), SqlType.BIGINT), Scalars.ZERO),
            SqlType.BIGINT);
    return Scalars.when(
        Scalars.join(
            Op.AND,
            List.of(Scalars.test(Op.LT, count, COUNT_MAX), Scalars.test(Op.LT, offset, COUNT_MAX))),
        new Scalar.Apply(Op.ADD, List.of(count, offset), SqlType.BIGINT),
        new Scalar.Constant(null, SqlType.BIGINT));
  }
}
