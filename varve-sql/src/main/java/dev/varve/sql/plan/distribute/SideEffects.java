package dev.varve.sql.plan.distribute;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Route;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Finds the expressions that must follow a statement's changes of settings row by row. A shard
/// would get their value once, before the first change.
final class SideEffects {
  private static final Set<String> SETTERS = Set.of("set_config", "set_limit");

  private SideEffects() {}

  /// Returns whether a statement may change a setting while it runs.
  static boolean changesSettings(Command command, Predicate<Command> firesTriggers) {
    return firesTriggers.test(command)
        || changesSettings(command.source())
        || changesSettings(command.expressions())
        || command.nested().stream()
            .anyMatch(each -> changesSettings(each.command(), firesTriggers));
  }

  static boolean changesSettings(List<Scalar> values) {
    return values.stream().anyMatch(value -> Scalars.any(value, SideEffects::isSetter));
  }

  private static boolean changesSettings(Rel plan) {
    return changesSettings(Rels.expressions(plan))
        || Rels.inputs(plan).stream().anyMatch(SideEffects::changesSettings);
  }

  private static boolean isSetter(Scalar part) {
    return switch (part) {
      case Scalar.Call call ->
          Effect.of(call.function()) == Effect.CHANGES
              && (call.function().routine() != 0 || SETTERS.contains(call.name()));
      case Subquery query -> query.effect() == Effect.CHANGES && changesSettings(query.logical());
      default -> false;
    };
  }

  /// Returns whether an expression reads the session again for each row. An uncorrelated subquery
  /// does not, and neither does the bound of a key, as in an index scan.
  static boolean observes(Scalar value) {
    if (value instanceof Scalar.Call call && Effect.of(call.function()) == Effect.OBSERVES) {
      return true;
    }
    return !boundsKey(value) && value.args().stream().anyMatch(SideEffects::observes);
  }

  /// Returns whether an expression computes with a `timestamptz`, and so may use the time zone.
  static boolean usesZone(Scalar value) {
    return !value.args().isEmpty()
        && Scalars.any(value, part -> part.type().isSame(SqlType.TIMESTAMPTZ));
  }

  private static boolean boundsKey(Scalar condition) {
    if (!(condition instanceof Scalar.Apply test)
        || test.is(Op.NE)
        || !(test.op().isComparison() || test.is(Op.IN) || Scalars.isMembership(test))) {
      return false;
    }
    List<Scalar> sides = Scalars.isMembership(test) ? test.args().subList(0, 2) : test.args();
    List<Scalar> varying = sides.stream().filter(side -> !Shipping.isConstant(side)).toList();
    return varying.size() == 1 && Route.plain(varying.getFirst()) instanceof Var key && isKey(key);
  }

  private static boolean isKey(Var column) {
    Table table = column.table();
    if (table == null) {
      return false;
    }
    Distribution distribution = table.distribution();
    return (distribution != null && distribution.column() == column.ordinal())
        || table.indexes().stream().anyMatch(index -> index.columns().contains(column.ordinal()));
  }
}
