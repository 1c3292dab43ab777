package dev.varve.sql.plan.distribute;

import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.Primitive;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.TableCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.ObjectIdType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Decides which expressions a shard can evaluate, and which the coordinator evaluates for it.
final class Shipping {
  private Shipping() {}

  /// Returns whether a shard can do an expression's own operation, given its arguments.
  ///
  /// A user's routine runs on the coordinator, since it may read any table. So does an
  /// application's volatile function, which may have state of its own.
  static boolean runsOnShard(Scalar value, FunctionRegistry functions) {
    if (value instanceof Scalar.Apply apply) {
      return apply.op().isComparison() || !usesNames(value);
    }
    if (!(value instanceof Scalar.Call call)) {
      return true;
    }
    ScalarFunction function = call.function().overload();
    return !usesNames(value)
        && (function.body() instanceof Primitive
            || (functions.overloads(call.name()).contains(function)
                && !function.traits().contains(ScalarFunction.Trait.TRANSACTIONAL)
                && !function.traits().contains(ScalarFunction.Trait.SESSION)
                && (call.function().stable() || !functions.isAdded(call.name()))));
  }

  private static boolean usesNames(Scalar value) {
    return hasNames(value) || value.args().stream().anyMatch(Shipping::hasNames);
  }

  /// Returns whether a value's text has names of objects, some of which a shard lacks.
  static boolean hasNames(Scalar value) {
    return UserTypes.anyPart(value.type(), ObjectIdType::isIn);
  }

  /// Returns whether the coordinator runs a subquery once, and sends its value.
  static boolean isOperand(Subquery query) {
    return query.correlation().isEmpty()
        && query.kind() != Subquery.Kind.ANY
        && query.kind() != Subquery.Kind.ROW;
  }

  /// Returns whether an expression has one value for all rows.
  static boolean isConstant(Scalar value) {
    return !Scalars.isVolatile(value)
        && !Scalars.any(
            value,
            part ->
                part instanceof Var
                    || part.is(Op.PLACEHOLDER)
                    || (part instanceof Subquery query && !isOperand(query)))
        && TableCall.functionOf(value) == null;
  }

  /// Returns the expressions of a fragment that the coordinator evaluates.
  ///
  /// @param more expressions on the fragment's rows
  static List<Scalar> operands(Rel fragment, List<Scalar> more, FunctionRegistry functions) {
    Set<Scalar> operands = new LinkedHashSet<>(Rels.correlation(fragment));
    Consumer<Scalar> collect = value -> collect(value, operands, functions);
    Rels.visit(fragment, rel -> Rels.expressions(rel).forEach(collect));
    more.forEach(collect);
    return List.copyOf(operands);
  }

  private static void collect(Scalar value, Set<Scalar> operands, FunctionRegistry functions) {
    if (value instanceof Scalar.Parameter
        || (value instanceof Subquery query && isOperand(query))
        || !runsOnShard(value, functions)) {
      operands.add(value);
      return;
    }
    value.args().forEach(arg -> collect(arg, operands, functions));
    if (value instanceof Subquery query) {
      Rels.visit(
          query.logical(),
          rel -> Rels.expressions(rel).forEach(each -> collect(each, operands, functions)));
    }
  }
}
