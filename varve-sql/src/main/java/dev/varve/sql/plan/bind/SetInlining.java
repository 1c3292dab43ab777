package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Routine;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.CommonTable;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.TableCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Replaces a set-returning SQL function in `FROM` by its query, so that conditions, orders and
/// limits reach its tables. The query reads them with the caller's privileges, also within a view.
final class SetInlining {
  /// The most calls that one statement inlines.
  private static final int MAX_CALLS = 32;

  /// The parameters of a function, which stand for the expressions of one call.
  record Arguments(Variables.Listed parameters, List<Scalar> values) implements Variables {
    @Override
    public @Nullable Found find(List<String> name) {
      return parameters.find(name);
    }
  }

  /// The ids of the functions that were inlined.
  final List<Integer> inlined = new ArrayList<>(0);

  boolean enabled;

  private final Binder binder;

  /// The ids of the functions whose queries are being bound.
  private final List<Integer> open = new ArrayList<>(0);

  SetInlining(Binder binder) {
    this.binder = binder;
  }

  /// Returns the rows of a call under the names of its columns, or null if it must run as a call.
  @Nullable Relation rows(TableCall table) {
    StatementContext context = binder.statement;
    if (!enabled
        || context == null
        || !(table.call() instanceof Scalar.Call call)
        || open.contains(call.function().routine())
        || open.size() >= InlineBody.MAX_DEPTH
        || inlined.size() >= MAX_CALLS
        || call.args().stream().anyMatch(arg -> Scalars.any(arg, SetInlining::isCostly))) {
      return null;
    }
    InlineBody body = InlineBody.of(call, context);
    if (body == null
        || !body.routine().returnsSet()
        || body.routine().options().strict()
        || body.routine().options().volatility() == Routine.Volatility.VOLATILE) {
      return null;
    }
    Arguments arguments = new Arguments(body.parameters(), call.args());
    List<SqlType> types = table.columns().stream().map(Var::type).toList();
    if (!fits(body, arguments, types, context)
        || !context.tuning().allows(Shortcut.INLINED_FUNCTIONS)) {
      return null;
    }
    inlined.add(body.routine().id());
    open.add(body.routine().id());
    Relation rows = bind(binder, body, arguments).cast(types);
    open.removeLast();
    // As a WITH query, the rows can be neither locked nor updated through a view.
    CommonTable query = new CommonTable(call.name(), rows.plan(), rows.columns(), false);
    return new Relation(
        query.reference(), rows.columns(), table.columns().stream().map(Var::toString).toList());
  }

  /// An argument is evaluated wherever the query names its parameter.
  private static boolean isCostly(Scalar part) {
    return part instanceof Subquery
        || (part instanceof Scalar.Call call && call.function().routine() != 0);
  }

  /// Tries the query in a binder of its own, so that a failure leaves no trace in the statement.
  private boolean fits(
      InlineBody body, Arguments arguments, List<SqlType> types, StatementContext context) {
    Binder trial = new Binder(binder.schema(), binder.functions, List.of(), binder.reader);
    try {
      Relation rows = bind(trial.within(context), body, arguments);
      return rows.columns().size() == types.size()
          && IntStream.range(0, types.size())
              .allMatch(i -> InlineBody.converts(rows.columns().get(i).type(), types.get(i)))
          && !Rels.isVolatile(rows.plan())
          && !trial.hasLockingClause()
          && !trial.needsTransaction
          && !trial.readsFiles;
    } catch (SqlException _) {
      return false;
    }
  }

  private static Relation bind(Binder binder, InlineBody body, Arguments arguments) {
    int view = binder.view;
    Variables variables = binder.variables;
    binder.view = 0;
    binder.variables = arguments;
    try {
      return binder.resolver.inside(
          body.parameters().bindings(), () -> binder.queries().bind(body.query(), Scope.empty()));
    } finally {
      binder.view = view;
      binder.variables = variables;
    }
  }
}
