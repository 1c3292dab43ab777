package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The only query of a SQL function, which may take the place of a call.
///
/// @param parameters the function's parameters, with the types that they have in this call
public record InlineBody(Routine routine, Query query, Variables.Listed parameters) {
  /// The most calls that are inlined within each other.
  public static final int MAX_DEPTH = 8;

  /// Returns null unless a call runs one query with the caller's privileges and settings. A call
  /// that would fail is not inlined, so that it reports its error when it runs.
  public static @Nullable InlineBody of(Scalar.Call call, StatementContext context) {
    int id = call.function().routine();
    Entry entry = id == 0 ? null : context.schema().catalog().find(id);
    if (entry == null
        || !(entry.definition() instanceof Routine routine)
        || !routine.language().equals("sql")
        || routine.options().securityDefiner()
        || !routine.options().settings().isEmpty()
        || !context.identity().isLoggedIn()
        || !(context.caller().isAdministrator()
            || context.rights().allows(entry, Privilege.EXECUTE))
        || call.args().stream().anyMatch(Scalars::isVolatile)) {
      return null;
    }
    try {
      List<StoredQuery> stored =
          routine.body() instanceof Routine.Statements body ? body.statements() : List.of();
      List<String> texts =
          routine.body() instanceof Routine.Source source
              ? Parser.split(source.text())
              : stored.stream().map(StoredQuery::sql).toList();
      if (texts.size() != 1
          || !(Parser.parseInRoutine(texts.getFirst(), _ -> {}) instanceof Query query)
          || query.changesRows()) {
        return null;
      }
      return new InlineBody(
          routine,
          query,
          new Variables.Listed(
              routine.name(),
              routine.inputs().stream().map(Routine.Parameter::name).toList(),
              call.function().parameterTypes(),
              stored.isEmpty() ? null : stored.getFirst()));
    } catch (SqlException _) {
      return null;
    }
  }

  /// Returns the result as an expression in which [Scalar.Parameter]s stand for the arguments, or
  /// null if the query is more than one expression without subqueries.
  public @Nullable Scalar expression(
      SqlType result, StatementContext context, FunctionRegistry functions) {
    if (!(query.body() instanceof Query.Select select
        && select.items().size() == 1
        && query.equals(new Query(new Query.Select(select.items(), null))))) {
      return null;
    }
    try {
      Binder binder = Binder.forExpressions(context.schema(), functions).seeing(parameters);
      Scalar value = binder.bind(select.items().getFirst().expr(), List.of());
      return converts(value.type(), result) ? Scalars.cast(value, result) : null;
    } catch (SqlException _) {
      return null;
    }
  }

  /// Returns whether a cast converts a value as returning it from a function does.
  static boolean converts(SqlType from, SqlType to) {
    return to.domain() == null
        && (from.equals(to)
            || from.unconstrained().equals(to)
            || (from.isNumeric() && to.isNumeric()));
  }
}
