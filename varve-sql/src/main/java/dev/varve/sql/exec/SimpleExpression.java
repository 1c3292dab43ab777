package dev.varve.sql.exec;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An expression of a routine that needs neither a snapshot nor operators. It can be evaluated
/// again while an evaluation is in progress.
///
/// @threads one at a time
public final class SimpleExpression {
  private record Instance(Environment environment, Evaluator evaluator) {}

  private final Scalar value;
  private final long bytes;
  private @Nullable Instance idle;

  private SimpleExpression(Scalar value, Binder binder) {
    this.value = value;
    bytes = binder.bytes();
  }

  /// Returns null unless the statement is the `SELECT` of one such expression.
  ///
  /// @param fresh whether the routine must see its own changes, which the snapshot of its context
  ///   lacks
  public static @Nullable SimpleExpression of(
      Statement statement,
      Schema schema,
      FunctionRegistry functions,
      Variables variables,
      boolean fresh) {
    if (!(statement instanceof Query query
        && query.body() instanceof Query.Select select
        && select.items().size() == 1
        && query.equals(new Query(new Query.Select(select.items(), null))))) {
      return null;
    }
    Expr expr = select.items().getFirst().expr();
    if (expr instanceof Expr.Star
        || (expr instanceof Expr.Operation all && all.operator().equals("fields"))) {
      return null;
    }
    Binder binder = Binder.forExpressions(schema, functions).seeing(variables);
    try {
      Scalar value = binder.bind(expr, List.of());
      return Scalars.any(value, part -> needsStatement(part, fresh))
          ? null
          : new SimpleExpression(value, binder);
    } catch (SqlException _) {
      return null; // It has a subquery, an aggregate or a set, or else its plan reports the error.
    }
  }

  /// A built-in volatile function may write, and a routine that is not volatile reads the snapshot.
  private static boolean needsStatement(Scalar part, boolean fresh) {
    if (!(part instanceof Scalar.Call call)) {
      return fresh
          && part.is(Op.CAST)
          && UserTypes.anyPart(part.type(), type -> type.domain() != null);
    }
    return call.function().routine() == 0
        ? !call.function().stable()
        : fresh && call.function().stable();
  }

  /// Returns the type of the result.
  public SqlType type() {
    return value.type();
  }

  /// Returns the estimated size.
  public long bytes() {
    return bytes;
  }

  /// Evaluates the expression with the values of the variables.
  public @Nullable Object evaluate(StatementContext context, @Nullable Object[] variables) {
    if (value instanceof Scalar.Parameter parameter) {
      return variables[parameter.index()];
    }
    Instance instance = idle;
    idle = null;
    if (instance == null) {
      Environment environment = new Environment();
      instance =
          new Instance(
              environment,
              new OperatorBuilder(environment, null).compiler(List.of()).compileForOneRow(value));
    }
    instance.environment.start(context, variables);
    try {
      return instance.evaluator.value();
    } finally {
      instance.environment.finish();
      idle = instance;
      context.endExpression();
    }
  }
}
