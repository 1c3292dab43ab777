package dev.varve.sql.plan.bind;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Form;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.PlanText;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.typing.Coercion;
import dev.varve.sql.plan.typing.IntegerOperands;
import dev.varve.sql.plan.typing.NanosecondTimes;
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
  /// The functions that take a value and a fraction if they have no `WITHIN GROUP`.
  private static final Set<String> PERCENTILES = Set.of("percentile_cont", "percentile_disc");

  private static final Set<String> HYPOTHETICAL =
      Set.of("rank", "dense_rank", "percent_rank", "cume_dist");

  /// The functions whose second argument counts rows, and may be any number.
  private static final Set<String> COUNTING = Set.of("lag", "lead", "nth_value");

  private final Binder binder;
  private final Coercion types;
  private final ExprBinder exprs;
  private final Scope scope;
  private final Expr.Call call;
  private final String name;
  private final List<Scalar> args = new ArrayList<>();
  private final List<Scalar> sortValues = new ArrayList<>();

  SetCallBinder(Binder binder, Scope scope, Expr.Call call) {
    this.binder = binder;
    this.scope = scope;
    this.call = call;
    types = binder.types;
    exprs = new ExprBinder(binder, scope);
    name = call.name();
  }

  Scalar bind() {
    Windows windows = scope.windows;
    Grouping grouping = scope.grouping;
    SetReturning sets = scope.sets;
    scope.windows = null;
    scope.sets = null;
    scope.grouping = call.over() == null ? null : grouping;
    boolean star =
        (name.equals("count") || !binder.functions.contains(name))
            && !call.distinct()
            && call.arguments().size() == 1
            && call.arguments().getFirst() instanceof Expr.Star s
            && s.table() == null;
    args.addAll(exprs.bindAll(star ? List.of() : call.arguments()));
    sortValues.addAll(exprs.bindAll(call.order().stream().map(Query.Order::expr).toList()));
    Scalar filter = call.filter() == null ? null : exprs.condition(call.filter());
    scope.grouping = grouping;
    scope.sets = sets;
    if (name.equals("count") && !star && args.isEmpty()) {
      throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "count needs an argument or *");
    }
    sortValues.forEach(value -> binder.strict.key(value, true));
    if (call.distinct()) {
      args.forEach(value -> binder.strict.key(value, false));
    }
    boolean ofReals =
        name.equals("sum")
            && args.size() == 1
            && args.getFirst().type().kind() == SqlType.Kind.REAL;
    Scalar result = resolved(star, filter, windows);
    scope.windows = windows;
    // The sum is kept as a double, so only its result is rounded.
    return ofReals && result.type().kind() == SqlType.Kind.DOUBLE
        ? Scalars.cast(result, SqlType.REAL)
        : result;
  }

  private Scalar resolved(boolean star, @Nullable Scalar filter, @Nullable Windows windows) {
    BoundFunction own = new RoutineBinder(binder, scope).aggregate(call, args);
    BoundFunction bound = own != null ? own : resolve();
    if (!(bound.overload().body() instanceof AggregateFunction function)) {
      return new Scalar.Call(name, bound, args); // An overload that the application added.
    }
    checkForm(function);
    Var result = new Var(name + "(" + (star ? "*" : PlanText.list(args, ", ")) + ")", bound.type());
    result.markNanoseconds(own == null && NanosecondTimes.returnsTime(name, args));
    result.takesFrom(args);
    if (function.method() == Intrinsic.COUNT && args.size() == 2) {
      // regr_count counts the complete pairs.
      Scalar second = args.removeLast();
      args.set(
          0,
          Scalars.when(
              Scalars.not(Scalars.test(Op.IS_NULL, second)), args.getFirst(), Scalars.NULL));
    }
    List<Scalar> direct =
        function.isOrderedSet()
            ? List.copyOf(args.subList(0, args.size() - sortValues.size()))
            : List.of();
    boolean strict = !bound.overload().traits().contains(ScalarFunction.Trait.ACCEPTS_NULL);
    boolean marked = function.isOrderedSet() || (!strict && function.form() == Form.PLAIN);
    if (function.isOrderedSet()) {
      sortValues.clear();
      sortValues.addAll(args.subList(direct.size(), args.size()));
    }
    if (marked || (star && filter != null)) {
      args.addFirst(marked && strict ? args.getLast() : Scalars.ONE);
    }
    if (filter != null && Scalars.isVolatile(filter)) {
      args.set(0, Scalars.when(filter, args.getFirst(), Scalars.NULL));
    } else if (filter != null) {
      // The other arguments may fail on the rows that are filtered out.
      args.replaceAll(value -> Scalars.when(filter, value, Scalars.NULL));
      sortValues.replaceAll(value -> Scalars.when(filter, value, Scalars.NULL));
    }
    if (call.over() == null) {
      return aggregate(result, function, marked, direct);
    }
    if (windows == null) {
      throw new SqlException(
          SqlState.WINDOWING_ERROR,
          "a window function is allowed only in the select list and ORDER BY, and cannot be"
              + " nested");
    }
    windows.add(result, function, args, marked, call.over(), exprs);
    return result;
  }

  /// Chooses the overload and converts the arguments. The sort values of `WITHIN GROUP` are the
  /// last.
  private BoundFunction resolve() {
    if (!binder.functions.isAdded(name)) {
      binder.strict.function(
          name,
          PERCENTILES.contains(name) || HYPOTHETICAL.contains(name) || name.equals("mode")
              ? Rels.concat(args, sortValues)
              : args);
    }
    if (HYPOTHETICAL.contains(name) && !(args.isEmpty() && sortValues.isEmpty())) {
      pairWithSortValues();
    } else if (PERCENTILES.contains(name) && sortValues.isEmpty() && args.size() == 2) {
      sortValues.add(args.removeFirst());
      args.addAll(sortValues);
    } else if (name.equals("median") && sortValues.isEmpty()) {
      sortValues.addAll(args);
    } else if (PERCENTILES.contains(name) || name.equals("median") || name.equals("mode")) {
      args.addAll(sortValues);
    } else if (name.equals("sum") || name.equals("avg")) {
      args.replaceAll(IntegerOperands::counted);
    } else if ((name.equals("lag") || name.equals("lead")) && args.size() == 3) {
      List<Scalar> values = types.unify(List.of(args.getFirst(), args.getLast()), name);
      args.set(0, values.getFirst());
      args.set(2, values.getLast());
    } else if ((name.equals("string_agg") || name.equals("group_concat"))
        && !args.isEmpty()
        && (args.size() == 1 || args.getFirst().type().kind() != SqlType.Kind.BYTES)) {
      args.set(
          0,
          args.getFirst().type().kind() == SqlType.Kind.TEXT
              ? args.getFirst()
              : types.cast(args.getFirst(), SqlType.TEXT));
    }
    int count = name.equals("ntile") ? 0 : COUNTING.contains(name) ? 1 : args.size();
    if (count < args.size() && args.get(count).type().isNumeric()) {
      args.set(count, types.cast(args.get(count), SqlType.BIGINT));
    }
    BoundFunction bound = binder.functions.resolve(name, types.argumentTypes(args));
    for (int i = 0; i < args.size(); i++) {
      args.set(i, converted(args.get(i), bound.parameterTypes().get(i)));
    }
    return bound;
  }

  private void pairWithSortValues() {
    if (args.size() != sortValues.size()) {
      throw undefined();
    }
    for (int i = 0; i < args.size(); i++) {
      List<Scalar> pair = types.unify(List.of(args.get(i), sortValues.get(i)), "WITHIN GROUP");
      args.set(i, pair.getFirst());
      sortValues.set(i, pair.getLast());
    }
    args.addAll(sortValues);
  }

  /// A value keeps its modifiers, and an integer its width, so that it stays unboxed. Unlike a
  /// scalar function, an aggregate does not read a text column as a number.
  private Scalar converted(Scalar value, SqlType type) {
    SqlType given = value.type();
    if (Coercion.isUntyped(value)) {
      return types.cast(value, type);
    }
    if (given.kind() == SqlType.Kind.TEXT
        && type.kind() != SqlType.Kind.TEXT
        && SqlType.common(given, type) == null) {
      throw undefined();
    }
    boolean alike =
        given.kind() == type.kind() && (given.isNumeric() || given.kind() == SqlType.Kind.TEXT);
    return alike || (given.kind() == SqlType.Kind.SMALLINT && type.isInteger())
        ? value
        : types.cast(value, type);
  }

  private void checkForm(AggregateFunction function) {
    if (call.over() == null && function.form() == Form.WINDOW) {
      throw new SqlException(SqlState.WINDOWING_ERROR, name + " needs an OVER clause");
    }
    if (call.over() != null
        && (call.distinct()
            || !call.order().isEmpty()
            || function.isOrderedSet()
            || (function.form() == Form.WINDOW && call.filter() != null))) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "this form of " + name + " is not supported with OVER");
    }
    if (function.form() == Form.ORDERED_SET && sortValues.size() != 1) {
      throw new SqlException(
          SqlState.WRONG_OBJECT_TYPE, name + " needs WITHIN GROUP with one sort key");
    }
    if (function.isOrderedSet() && call.distinct()) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, name + " cannot have DISTINCT");
    }
  }

  private Var aggregate(
      Var result, AggregateFunction function, boolean marked, List<Scalar> direct) {
    List<Scalar> read = Rels.concat(args, sortValues);
    Grouping grouping = owner(scope, read).grouping;
    if (grouping == null || grouping.containsAggregate(read)) {
      throw new SqlException(
          SqlState.GROUPING_ERROR,
          "an aggregate is allowed only in the select list, HAVING and ORDER BY, and cannot be"
              + " nested");
    }
    List<Var> inputs = args.stream().map(grouping::input).toList();
    List<SortKey> order = new ArrayList<>();
    for (int i = 0; i < sortValues.size(); i++) {
      Var column =
          function.isOrderedSet()
              ? inputs.get(inputs.size() - sortValues.size() + i)
              : grouping.input(sortValues.get(i));
      Query.Order key = call.order().isEmpty() ? null : call.order().get(i);
      order.add(
          key == null
              ? SortKey.ascending(column)
              : new SortKey(column, key.descending(), key.nullsFirst()));
    }
    if (call.distinct() && !inputs.containsAll(SortKey.columns(order))) {
      throw new SqlException(
          SqlState.INVALID_COLUMN_REFERENCE,
          "an aggregate with DISTINCT can be ordered only by its arguments");
    }

    boolean distinct =
        call.distinct() && function.method() != Intrinsic.MIN && function.method() != Intrinsic.MAX;
    return grouping.add(new SetCall(result, function, inputs, marked, distinct, order), direct);
  }

  /// Binds `GROUPING(keys)`.
  static Var grouping(Scope scope, List<Scalar> keys) {
    Grouping grouping = owner(scope, keys).grouping;
    if (grouping == null) {
      throw new SqlException(
          SqlState.GROUPING_ERROR,
          "GROUPING is allowed only in the select list, HAVING and ORDER BY");
    }
    return grouping.mask(keys);
  }

  /// An aggregate belongs to the innermost query whose columns it reads.
  private static Scope owner(Scope scope, List<Scalar> values) {
    Set<Var> read = Scalars.columns(values);
    return scope.chain().stream()
        .filter(s -> s.fields.stream().anyMatch(f -> read.contains(f.column())))
        .findFirst()
        .orElse(scope);
  }

  private SqlException undefined() {
    return new SqlException(
        SqlState.UNDEFINED_FUNCTION,
        "function "
            + name
            + args.stream().map(a -> a.type().name()).collect(Collectors.joining(", ", "(", ")"))
            + " does not exist");
  }
}
