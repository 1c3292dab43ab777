package dev.varve.sql.plan.bind;

import dev.varve.sql.plan.PlanText;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SetFunction;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Binds one call of an aggregate or window function and adds it to its query.
final class SetCallBinder {
  private final Coercion types;
  private final ExprBinder exprs;
  private final Scope scope;
  private final Expr.Call call;
  private final SetFunction function;
  private final List<Scalar> args = new ArrayList<>();

  SetCallBinder(Binder binder, Scope scope, Expr.Call call, SetFunction function) {
    types = binder.types;
    exprs = new ExprBinder(binder, scope);
    this.scope = scope;
    this.call = call;
    this.function = function;
  }

  Var bind() {
    Windows windows = scope.windows;
    scope.windows = null;
    Var result = call.over() == null ? aggregate() : window(windows, call.over());
    scope.windows = windows;
    return result;
  }

  private Var window(@Nullable Windows windows, Expr.Window over) {
    if (windows == null) {
      throw new SqlException(
          SqlState.WINDOWING_ERROR,
          "a window function is allowed only in the select list and ORDER BY, and cannot be"
              + " nested");
    }
    if (call.distinct()
        || !call.order().isEmpty()
        || function.isPercentile()
        || (function.needsWindow() && call.filter() != null)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "this form of " + call.name() + " is not supported with OVER");
    }
    Var result = arguments();
    windows.add(result, function, args, over, exprs);
    return result;
  }

  private Var aggregate() {
    if (function.needsWindow()) {
      throw new SqlException(SqlState.WINDOWING_ERROR, call.name() + " needs an OVER clause");
    }
    Grouping own = scope.grouping;
    scope.grouping = null;
    Var result = arguments();
    List<Scalar> sortValues =
        function.isPercentile()
            ? List.of()
            : exprs.bindAll(call.order().stream().map(Query.Order::expr).toList());
    scope.grouping = own;
    Grouping grouping = owner(Rels.concat(args, sortValues)).grouping;
    if (grouping == null || grouping.containsAggregate(Rels.concat(args, sortValues))) {
      throw new SqlException(
          SqlState.GROUPING_ERROR,
          "an aggregate is allowed only in the select list, HAVING and ORDER BY, and cannot be"
              + " nested");
    }
    List<Var> inputs = args.stream().map(grouping::input).toList();
    List<SortKey> order = new ArrayList<>();
    for (Query.Order key : call.order()) {
      Var column =
          function.isPercentile()
              ? inputs.getFirst()
              : grouping.input(sortValues.get(order.size()));
      order.add(new SortKey(column, key.descending(), key.nullsFirst()));
    }
    if (call.distinct() && !inputs.containsAll(SortKey.columns(order))) {
      throw new SqlException(
          SqlState.INVALID_COLUMN_REFERENCE,
          "an aggregate with DISTINCT can be ordered only by its arguments");
    }
    if (function.isPercentile()) {
      if (call.distinct()) {
        throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "a percentile cannot have DISTINCT");
      }
      grouping.requireGrouped(args.get(1));
      order = order.isEmpty() ? List.of(SortKey.ascending(inputs.getFirst())) : order;
    }
    boolean distinct =
        call.distinct() && function != SetFunction.MIN && function != SetFunction.MAX;
    return grouping.add(new SetCall(result, function, inputs, distinct, order));
  }

  /// An aggregate belongs to the innermost query whose columns it reads.
  private Scope owner(List<Scalar> values) {
    Set<Var> read = Scalars.columns(values);
    return scope.chain().stream()
        .filter(s -> s.fields.stream().anyMatch(f -> read.contains(f.column())))
        .findFirst()
        .orElse(scope);
  }

  /// Binds the arguments and returns the result column.
  private Var arguments() {
    boolean star =
        function == SetFunction.COUNT
            && !call.distinct()
            && call.arguments().size() == 1
            && call.arguments().getFirst() instanceof Expr.Star s
            && s.table() == null;
    if (!star) {
      if (function.isPercentile()) {
        call.order().forEach(key -> args.add(exprs.bind(key.expr())));
      }
      args.addAll(exprs.bindAll(call.arguments()));
      if (!function.accepts(args.size()) || (function.isPercentile() && call.order().size() > 1)) {
        throw undefined();
      }
    }
    Var result =
        new Var(call.name() + "(" + (star ? "*" : PlanText.list(args, ", ")) + ")", resolveTypes());
    if (call.filter() != null) {
      args.addFirst(
          Scalars.when(
              exprs.condition(call.filter()),
              star ? Scalars.ONE : args.removeFirst(),
              Scalars.NULL));
    }
    return result;
  }

  private SqlType resolveTypes() {
    SqlType first = args.isEmpty() ? SqlType.NULL : args.getFirst().type();
    switch (function) {
      case STRING_AGG -> second(new Scalar.Constant(",", SqlType.TEXT));
      case PERCENTILE_CONT, PERCENTILE_DISC, MEDIAN ->
          second(new Scalar.Constant(0.5, SqlType.DOUBLE));
      case LAG, LEAD, NTH_VALUE -> second(Scalars.ONE);
      default -> {}
    }
    return switch (function) {
      case COUNT, ROW_NUMBER, RANK, DENSE_RANK -> SqlType.BIGINT;
      case PERCENT_RANK, CUME_DIST -> SqlType.DOUBLE;
      case MIN, MAX, ANY_VALUE, FIRST_VALUE, LAST_VALUE, NTH_VALUE, PERCENTILE_DISC -> first;
      case SUM, AVG ->
          sumType(Coercion.isUntyped(args.getFirst()) ? require(0, SqlType.INTEGER) : first);
      case BOOL_AND, BOOL_OR -> require(0, SqlType.BOOLEAN);
      case VAR_SAMP, VAR_POP, STDDEV_SAMP, STDDEV_POP, PERCENTILE_CONT, MEDIAN ->
          require(0, SqlType.DOUBLE);
      case NTILE -> require(0, SqlType.INTEGER);
      case STRING_AGG -> {
        args.set(0, types.cast(args.getFirst(), SqlType.TEXT));
        yield SqlType.TEXT;
      }
      case LAG, LEAD -> {
        List<Scalar> values =
            types.unify(
                List.of(args.getFirst(), args.size() > 2 ? args.removeLast() : Scalars.NULL),
                call.name());
        args.set(0, values.getFirst());
        args.add(values.getLast());
        yield values.getFirst().type();
      }
    };
  }

  private SqlType sumType(SqlType input) {
    return switch (input.kind()) {
      case SMALLINT, INTEGER -> function == SetFunction.SUM ? SqlType.BIGINT : SqlType.DECIMAL;
      case BIGINT, DECIMAL -> SqlType.DECIMAL;
      case REAL, DOUBLE -> SqlType.DOUBLE;
      case INTERVAL -> input;
      default -> throw undefined();
    };
  }

  private void second(Scalar byDefault) {
    if (args.size() < 2) {
      args.add(byDefault);
    }
    require(1, byDefault.type());
  }

  private SqlType require(int index, SqlType type) {
    args.set(index, types.require(args.get(index), type, "an argument of " + call.name()));
    return type;
  }

  private SqlException undefined() {
    return new SqlException(
        SqlState.UNDEFINED_FUNCTION,
        "function "
            + call.name()
            + args.stream().map(a -> a.type().name()).collect(Collectors.joining(", ", "(", ")"))
            + " does not exist");
  }
}
