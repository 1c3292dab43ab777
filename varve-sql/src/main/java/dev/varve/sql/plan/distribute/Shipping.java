package dev.varve.sql.plan.distribute;

import dev.varve.sql.function.BoundFunction;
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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Decides which expressions a shard can evaluate, and which the coordinator evaluates for it.
final class Shipping {
  /// The volatile functions that use nothing of a session.
  private static final Pattern SELF_CONTAINED =
      Pattern.compile("random(_normal)?|gen_random_.*|uuid.*|clock_timestamp");

  /// The functions that read a session, or parts of the catalog that shards lack.
  private static final Pattern LOCAL =
      Pattern.compile(
          "_?pg_.*|has_.*|lo_.*|to_reg.*|.*_description|format_type|version|inet_(client|server)_.*"
              + "|current_(setting|user|role|schemas?|database|catalog|query)|(session_|system_)?user"
              + "|statement_timestamp|last_insert_id|currval|lastval|varve_pin.*|row_security_active");

  private Shipping() {}

  /// Returns whether a shard can call a function. A user's routine runs on the coordinator, since
  /// it may read any table.
  static boolean runsOnShard(Scalar.Call call, FunctionRegistry functions) {
    BoundFunction function = call.function();
    if (function.overload().body() instanceof Primitive) {
      return true;
    }
    return functions.overloads(call.name()).contains(function.overload())
        && !function.overload().traits().contains(ScalarFunction.Trait.TRANSACTIONAL)
        && (function.stable()
            ? !LOCAL.matcher(call.name()).matches()
            : SELF_CONTAINED.matcher(call.name()).matches());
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
        || (value instanceof Scalar.Call call && !runsOnShard(call, functions))) {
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
