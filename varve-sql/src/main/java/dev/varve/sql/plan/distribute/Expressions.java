package dev.varve.sql.plan.distribute;

import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Route;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.HashSlots;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rewrites the expressions of one operator for the place where it runs. Their subqueries are
/// placed too.
final class Expressions {
  private final Distributor planner;
  private final @Nullable Route route;

  /// The rows that the subqueries need from the coordinator.
  final List<Rel.Input> inputs = new ArrayList<>();

  /// @param route that of the operator's rows, or null if it must be able to run anywhere
  Expressions(Distributor planner, @Nullable Route route) {
    this.planner = planner;
    this.route = route;
  }

  /// Returns the expressions as a shard evaluates them, or null if it cannot evaluate all.
  @Nullable List<Scalar> ship(List<Scalar> values) {
    return (planner.changesSettings && values.stream().anyMatch(SideEffects::observes))
            || (!planner.withheld.isEmpty()
                && values.stream().anyMatch(value -> Scalars.reads(value, planner.withheld)))
        ? null
        : shipAll(values);
  }

  private @Nullable List<Scalar> shipAll(List<Scalar> values) {
    int before = inputs.size();
    List<Scalar> shipped = new ArrayList<>();
    for (Scalar value : values) {
      Scalar next = ship(value);
      if (next == null) {
        inputs.subList(before, inputs.size()).clear();
        return null;
      }
      shipped.add(next);
    }
    return shipped;
  }

  /// Adds an expression to a list as a shard evaluates it, and returns false if it cannot.
  boolean shipInto(List<Scalar> shipped, Scalar value) {
    List<Scalar> one = ship(List.of(value));
    return one != null && shipped.addAll(one);
  }

  private @Nullable Scalar ship(Scalar value) {
    if (value instanceof Subquery query) {
      return Shipping.isOperand(query) ? planner.central(query, false) : subquery(query);
    }
    if (value instanceof Scalar.Call call) {
      Distributor.requireSupported(call);
    }
    if (!Shipping.runsOnShard(value, planner.functions)) {
      return Shipping.isConstant(value) ? planner.central(value, false) : null;
    }
    if (route == null && value instanceof Scalar.Call call && !call.function().stable()) {
      return null;
    }
    List<Scalar> args = value.args().isEmpty() ? List.of() : shipAll(value.args());
    return args == null ? null : withArgs(value, args);
  }

  private @Nullable Scalar subquery(Subquery query) {
    Placed inner = planner.placeOnce(query.logical());
    List<Scalar> args = shipAll(query.args());
    if (args == null || query.kind() == Subquery.Kind.ROW) {
      return null;
    }
    Rel plan = null;
    if (inner instanceof Placed.Anywhere) {
      plan = inner.plan();
    } else if (route != null
        && inner instanceof Placed.Sharded sharded
        && Distributor.isSelfContained(sharded)
        && isOnSameShard(route, sharded.route(), query)) {
      inputs.addAll(sharded.inputs());
      plan = sharded.plan();
    } else if (route != null
        && query.correlation().isEmpty()
        && planner.isSmall(planner.central(inner))) {
      Placed.Sharded sent = planner.send(planner.central(inner), query.columns(), route);
      inputs.addAll(sent.inputs());
      plan = sent.plan();
    }
    return plan == null
        ? null
        : new Subquery(query.kind(), plan, query.columns(), query.op(), args);
  }

  /// A key that is among a subquery's keys can only be among those of its own shard. Neither side
  /// may have nulls, which would matter wherever they are.
  private static boolean isOnSameShard(Route outer, Route inner, Subquery query) {
    return Routes.hosts(outer, inner)
        || (query.kind() == Subquery.Kind.ANY
            && query.op() == Op.EQ
            && query.args().size() == 1
            && Route.plain(query.arg(0)) instanceof Var tested
            && outer.keys().contains(tested)
            && inner.keys().contains(query.columns().getFirst())
            && HashSlots.agree(query.arg(0).type(), query.columns().getFirst().type()));
  }

  static Scalar withArgs(Scalar value, List<Scalar> args) {
    return switch (value) {
      case Scalar.Apply apply -> new Scalar.Apply(apply.op(), args, apply.type());
      case Scalar.Call call -> new Scalar.Call(call.name(), call.function(), args);
      default -> value;
    };
  }
}
