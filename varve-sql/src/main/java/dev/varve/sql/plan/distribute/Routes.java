package dev.varve.sql.plan.distribute;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Route;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.HashSlots;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Derives a [Route] from a fragment's operators.
final class Routes {
  private Routes() {}

  static Route of(Var key) {
    return new Route(Set.of(key), Set.of(), List.of(), List.of());
  }

  /// Returns the route of the rows that pass some conditions.
  ///
  /// @param own the columns of the fragment
  static Route filtered(Route route, List<Scalar> conditions, Set<Var> own) {
    Set<Var> keys = new LinkedHashSet<>(route.keys());
    Route known =
        new Route(
            keys,
            route.nullableKeys(),
            new ArrayList<>(route.pins()),
            new ArrayList<>(route.bounds()));
    for (int size = -1; size < keys.size(); ) {
      size = keys.size();
      for (Scalar condition : conditions) {
        if (equates(condition) && condition.args().stream().anyMatch(known::isKey)) {
          for (Scalar side : condition.args()) {
            if (Route.plain(side) instanceof Var column && own.contains(column)) {
              keys.add(column);
            }
          }
        }
      }
    }
    for (Scalar condition : conditions) {
      restrict(known, condition, own);
      if (condition instanceof Scalar.Apply test && test.op().isComparison()) {
        restrict(known, Scalars.test(test.op().mirrored(), test.arg(1), test.arg(0)), own);
      }
    }
    return known;
  }

  private static void restrict(Route route, Scalar condition, Set<Var> own) {
    if (!(condition instanceof Scalar.Apply test) || test.args().size() < 2) {
      return;
    }
    Scalar tested = Route.plain(test.arg(0));
    List<Scalar> operands =
        Scalars.isMembership(test)
            ? List.of(test.arg(1))
            : test.args().subList(1, test.args().size());
    if (!operands.stream().allMatch(operand -> isFixed(operand, own))) {
      return;
    }
    boolean agree =
        operands.stream().allMatch(operand -> HashSlots.agree(tested.type(), operand.type()));
    if (route.isKey(tested)) {
      if (test.is(Op.EQ) && agree) {
        route.pins().add(Route.plain(test.arg(1)));
      } else if (test.is(Op.IN) && agree) {
        route.bounds().add(new Route.Bound(Route.Kind.VALUES, operands));
      } else if (Scalars.isMembership(test)
          && test.arg(1).type().isArray()
          && HashSlots.agree(tested.type(), test.arg(1).type().element())) {
        route.bounds().add(new Route.Bound(Route.Kind.ELEMENTS, operands));
      }
    } else if (agree
        && tested instanceof Scalar.Call call
        && call.name().equals(Distribution.FUNCTION)
        && call.function().routine() == 0
        && route.isKey(call.arg(0))) {
      List<Route.Kind> kinds =
          switch (test.op()) {
            case EQ -> List.of(Route.Kind.FROM, Route.Kind.TO);
            case GE -> List.of(Route.Kind.FROM);
            case GT -> List.of(Route.Kind.ABOVE);
            case LE -> List.of(Route.Kind.TO);
            case LT -> List.of(Route.Kind.BELOW);
            default -> List.of();
          };
      kinds.forEach(kind -> route.bounds().add(new Route.Bound(kind, operands)));
    }
  }

  /// Returns whether the coordinator can evaluate an expression before the fragment runs.
  private static boolean isFixed(Scalar value, Set<Var> own) {
    return !Scalars.reads(value, own)
        && !Scalars.isVolatile(value)
        && Scalars.subqueries(List.of(value)).stream()
            .allMatch(query -> Shipping.isOperand(query) && !query.isVolatile());
  }

  private static boolean equates(Scalar condition) {
    return condition.is(Op.EQ) && HashSlots.agree(condition.arg(0).type(), condition.arg(1).type());
  }

  /// Returns whether rows that pass the conditions together are on the same shard.
  static boolean meet(Route a, Route b, List<Scalar> conditions) {
    return !Collections.disjoint(a.pins(), b.pins())
        || conditions.stream()
            .anyMatch(
                c ->
                    equates(c)
                        && ((a.isKey(c.arg(0)) && b.isKey(c.arg(1)))
                            || (a.isKey(c.arg(1)) && b.isKey(c.arg(0)))));
  }

  /// Returns whether a subquery finds all its rows on the shard of the enclosing row.
  static boolean hosts(Route outer, Route inner) {
    return inner.isPinned()
        && (outer.isKey(inner.pins().getFirst()) || outer.pins().contains(inner.pins().getFirst()));
  }

  /// Returns the route of an inner join whose sides [#meet].
  static Route joined(Route a, Route b) {
    return new Route(
        union(a.keys(), b.keys()),
        union(a.nullableKeys(), b.nullableKeys()),
        Rels.concat(a.pins(), b.pins()),
        Rels.concat(a.bounds(), b.bounds()));
  }

  /// Returns the route of rows to which an outer join adds columns.
  static Route padded(Route kept, Route other) {
    return new Route(
        kept.keys(),
        union(kept.nullableKeys(), union(other.keys(), other.nullableKeys())),
        kept.pins(),
        kept.bounds());
  }

  /// Returns the route after an operator that combines rows, and keeps only some columns.
  static Route reduced(Route route, Predicate<Var> kept) {
    return new Route(
        route.keys().stream().filter(kept).collect(Collectors.toSet()),
        route.nullableKeys().stream().filter(kept).collect(Collectors.toSet()),
        route.isPinned() ? List.of(route.pins().getFirst()) : List.of(),
        route.bounds());
  }

  /// Adds the computed columns that copy a key.
  static Route computed(Route route, List<Var> columns, List<Scalar> values) {
    Set<Var> keys = new HashSet<>(route.keys());
    Set<Var> nullable = new HashSet<>(route.nullableKeys());
    for (int i = 0; i < columns.size(); i++) {
      if (route.isKey(values.get(i))) {
        (Route.plain(values.get(i)) instanceof Var key && keys.contains(key) ? keys : nullable)
            .add(columns.get(i));
      }
    }
    return new Route(keys, nullable, route.pins(), route.bounds());
  }

  private static Set<Var> union(Set<Var> a, Set<Var> b) {
    return new HashSet<>(Rels.concat(a, b));
  }
}
