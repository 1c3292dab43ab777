package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Routine;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.ScalarFunction.Trait;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.ProcedureCall;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.typing.Coercion;
import dev.varve.sql.plan.typing.Polymorphism;
import dev.varve.sql.plan.typing.RoutineOverloads;
import dev.varve.sql.plan.typing.RoutineOverloads.Match;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.syntax.RoutineCommand.Kind;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.CastContext;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.UnsignedType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds the calls of users' functions, procedures and aggregates.
record RoutineBinder(Binder binder, Scope scope) {
  /// A call's arguments without their notation.
  private record Written(List<Expr> values, List<String> names, boolean packed) {}

  /// Binds a call, or returns null if only a built-in function can take it.
  @Nullable Scalar call(Expr.Call call) {
    List<Routine> candidates = binder.resolver.routines(call.qualifiedName());
    if (candidates.isEmpty()) {
      return constructor(call);
    }
    boolean plain =
        call.over() == null && !call.distinct() && call.filter() == null && call.order().isEmpty();
    if (candidates.stream()
        .anyMatch(each -> each.routineKind() == Kind.AGGREGATE && (!plain || takes(each, call)))) {
      return new SetCallBinder(binder, scope, call).bind();
    }
    if (!plain
        || (binder.functions.isAggregate(call.name())
            && candidates.stream().noneMatch(each -> takes(each, call)))) {
      return null;
    }
    Written written = written(call);
    ExprBinder exprs = new ExprBinder(binder, scope);
    List<Scalar> args = exprs.bindAll(written.values);
    Match match = choose(call, candidates, written, args);
    if (match == null) {
      boolean ordinary =
          written.values.equals(call.arguments())
              && !binder.functions.isAggregate(call.name())
              && !NearestCalls.handles(call.name())
              && !SearchCalls.handles(call.name());
      if (ordinary && !binder.functions.isAdded(call.name())) {
        binder.strict.function(call.name(), args);
      }
      return ordinary ? exprs.function(call.name(), args) : null;
    }
    Routine routine = match.routine();
    if (routine.routineKind() == Kind.PROCEDURE) {
      throw new SqlException(
              SqlState.WRONG_OBJECT_TYPE, routine.signature(binder.schema()) + " is a procedure")
          .withHint("To call a procedure, use CALL.");
    }
    return call(call.name(), match, args);
  }

  /// Calls the function of an operator or a cast, whose parameters the arguments fit.
  Scalar call(Routine routine, List<Scalar> args) {
    binder.callsRoutines = true;
    return call(
        routine.name(),
        new Match(
            routine,
            IntStream.range(0, args.size()).boxed().toList(),
            routine.inputs().stream().map(Routine.Parameter::type).toList(),
            false),
        args);
  }

  private Scalar call(String name, Match match, List<Scalar> args) {
    Routine routine = match.routine();
    Polymorphism placeholders = new Polymorphism();
    List<Scalar> values = complete(match, args, placeholders);
    List<SqlType> types = parameterTypes(routine, values, placeholders);
    return SetReturning.lift(
        new Scalar.Call(name, RoutineFunctions.plain(routine, types, placeholders), values), scope);
  }

  /// Binds a call of the name of a user's range or multirange type, or returns null.
  private @Nullable Scalar constructor(Expr.Call call) {
    SqlType type =
        binder.functions.contains(call.name())
                || call.over() != null
                || call.distinct()
                || call.filter() != null
                || !call.order().isEmpty()
            ? null
            : binder.resolver.rangeType(call.qualifiedName());
    if (type == null) {
      return null;
    }
    List<Scalar> args = new ExprBinder(binder, scope).bindAll(call.arguments());
    BoundFunction function =
        binder.functions.resolveConstructor(call.name(), type, binder.types.argumentTypes(args));
    for (int i = 0; i < args.size(); i++) {
      args.set(i, binder.types.adopt(args.get(i), function.parameterTypes().get(i)));
    }
    return new Scalar.Call(call.name(), function, args);
  }

  /// Returns whether a routine has the right number of parameters for a call.
  private static boolean takes(Routine routine, Expr.Call call) {
    int count = call.arguments().size();
    List<Routine.Parameter> inputs = routine.inputs();
    return count == inputs.size()
        || (count == 1 && inputs.isEmpty() && call.arguments().getFirst() instanceof Expr.Star)
        || inputs.stream()
            .anyMatch(
                each -> each.initial() != null || each.mode() == RoutineCommand.Mode.VARIADIC);
  }

  /// Returns the user's aggregate for a call and converts its arguments, or returns null.
  @Nullable BoundFunction aggregate(Expr.Call call, List<Scalar> args) {
    List<Routine> candidates =
        binder.resolver.routines(call.qualifiedName()).stream()
            .filter(each -> each.routineKind() == Kind.AGGREGATE)
            .toList();
    Match match =
        candidates.isEmpty()
            ? null
            : choose(call, candidates, new Written(List.of(), List.of(), false), args);
    if (match == null) {
      return null;
    }
    Polymorphism placeholders = new Polymorphism();
    List<Scalar> values = complete(match, args, placeholders);
    args.clear();
    args.addAll(values);
    return RoutineFunctions.aggregate(
        binder,
        match.routine(),
        parameterTypes(match.routine(), values, placeholders),
        placeholders);
  }

  /// Binds `CALL` as one row of arguments. Its columns are those of the procedure's outputs.
  Command procedure(Expr.Call call) {
    Written written = written(call);
    List<Scalar> args = new ExprBinder(binder, scope).bindAll(written.values);
    List<Routine> named = binder.resolver.routines(call.qualifiedName());
    boolean onlyFunctions =
        !named.isEmpty() && named.stream().noneMatch(each -> each.routineKind() == Kind.PROCEDURE);
    Match match = onlyFunctions ? null : choose(call, named, written, args);
    if (match == null || match.routine().routineKind() != Kind.PROCEDURE) {
      throw new SqlException(
              SqlState.WRONG_OBJECT_TYPE, describe(call, args) + " is not a procedure")
          .withHint("To call a function, use SELECT.")
          .at(call.position());
    }
    Routine routine = match.routine();
    Polymorphism placeholders = new Polymorphism();
    List<Scalar> values = complete(match, args, placeholders);
    List<SqlType> types = parameterTypes(routine, values, placeholders);
    List<@Nullable Expr> arguments = new ArrayList<>();
    List<ResultColumn> columns = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      Routine.Parameter parameter = routine.parameters().get(i);
      int source = match.positions().indexOf(i);
      arguments.add(source < 0 ? null : written.values.get(source));
      if (parameter.mode().isOutput()) {
        columns.add(
            new ResultColumn(
                RoutineFunctions.outputName(parameter, columns.size()), types.get(i), "", true));
      }
      if (!parameter.mode().isInput()) {
        values.set(i, new Scalar.Constant(null, types.get(i)));
      }
    }
    binder.procedure = new ProcedureCall(routine.id(), types, arguments);
    return new Command(new Rel.Rows(List.of(), List.of(List.of())), null, values, columns);
  }

  private static Written written(Expr.Call call) {
    List<Expr> values = new ArrayList<>();
    List<String> names = new ArrayList<>();
    boolean packed = false;
    for (Expr argument : call.arguments()) {
      Expr value = argument;
      packed = Composites.is(value, "variadic");
      value = packed ? ((Expr.Operation) value).operands().getFirst() : value;
      if (value instanceof Expr.Operation named && named.operator().equals("=>")) {
        String name = String.valueOf(((Expr.Literal) named.operands().getFirst()).value());
        if (names.contains(name)) {
          throw new SqlException(
              SqlState.SYNTAX_ERROR, "parameter " + Names.quote(name) + " has two arguments");
        }
        names.add(name);
        value = named.operands().get(1);
      } else if (!names.isEmpty()) {
        throw new SqlException(
            SqlState.SYNTAX_ERROR, "a positional argument cannot follow a named one");
      }
      values.add(value);
    }
    return new Written(values, names, packed);
  }

  /// Returns null if a built-in function is the better choice or the only candidate.
  private @Nullable Match choose(
      Expr.Call call, List<Routine> candidates, Written written, List<Scalar> args) {
    RoutineOverloads overloads =
        new RoutineOverloads(binder.types.argumentTypes(args), written.names, written.packed);
    boolean builtIn = binder.functions.contains(call.name());
    List<Match> matches = overloads.choose(candidates, (_, _) -> false);
    boolean yields = !builtIn || FunctionRegistry.yields(call.name());
    if (matches.isEmpty() && yields) {
      matches =
          overloads.choose(
              candidates,
              (i, type) ->
                  adapts(args.get(i), type)
                      || new UserOperations(binder, scope)
                              .find(args.get(i), type, CastContext.IMPLICIT)
                          != null);
    }
    if (builtIn
        && (matches.isEmpty()
            || (!yields
                && call.schema() == null
                && prefersBuiltIn(call.name(), overloads, matches.getFirst())))) {
      return null;
    }
    if (matches.size() != 1) {
      throw (matches.isEmpty()
              ? new SqlException(
                  SqlState.UNDEFINED_FUNCTION,
                  "function "
                      + describe(call, args)
                      + " does not exist"
                      + (candidates.isEmpty()
                          ? ""
                          : candidates.stream()
                              .map(each -> each.signature(binder.schema()))
                              .collect(Collectors.joining(" or ", "; expected ", ""))))
              : new SqlException(
                      SqlState.AMBIGUOUS_FUNCTION,
                      "function " + describe(call, args) + " is not unique")
                  .withHint("Add casts to the arguments."))
          .at(call.position());
    }
    binder.resolver.noteRoutine(call.qualifiedName(), matches.getFirst().routine());
    binder.callsRoutines = true;
    return matches.getFirst();
  }

  /// A client's parameter has the type of its Java value, which says little about the intended one.
  private boolean adapts(Scalar value, SqlType type) {
    return value instanceof Scalar.Parameter
        && binder.variables == null
        && binder.strict.converts(value, type, CastContext.IMPLICIT)
        && (Coercion.isUntyped(value)
            || (value.type().isInteger() && type.isInteger())
            || (value.type().isFloat() && type.isNumeric() && !type.isInteger())
            || (value.type().isDateTime() && type.isDateTime())
            || (value.type().isJson() && type.isJson()));
  }

  /// `pg_catalog` comes first on the search path, but a name that PostgreSQL lacks is the user's.
  private boolean prefersBuiltIn(String name, RoutineOverloads overloads, Match match) {
    List<SqlType> types = overloads.types();
    if (RoutineFunctions.NOT_IN_POSTGRESQL.contains(name) || !overloads.names().isEmpty()) {
      return false;
    }
    try {
      List<SqlType> declared = binder.functions.resolve(name, types).overload().parameters();
      int lead = 0;
      for (int i = 0; i < types.size(); i++) {
        SqlType wanted = declared.get(Math.min(i, declared.size() - 1));
        SqlType given = types.get(i).equals(PseudoType.LITERAL) ? SqlType.TEXT : types.get(i);
        // Functions of the catalog declare an identifier as a bigint, which must not count against
        // them.
        if (wanted.equals(SqlType.BIGINT)
            && (given.equals(UnsignedType.OID) || given.definition() instanceof ObjectIdType)) {
          return true;
        }
        lead += (given.isSame(wanted) ? 1 : 0) - (given.isSame(match.wanted().get(i)) ? 1 : 0);
      }
      return lead >= 0 || name.startsWith("pg_") || name.startsWith("_pg_");
    } catch (SqlException _) {
      return false;
    }
  }

  private String describe(Expr.Call call, List<Scalar> args) {
    return binder.types.argumentTypes(args).stream()
        .map(SqlType::name)
        .collect(Collectors.joining(", ", call.qualifiedName().qualified() + "(", ")"));
  }

  /// Returns a converted value for each parameter.
  private List<Scalar> complete(Match match, List<Scalar> args, Polymorphism placeholders) {
    List<Routine.Parameter> parameters = match.routine().passed();
    List<Scalar> given = new ArrayList<>(args);
    List<Integer> positions = new ArrayList<>(match.positions());
    List<SqlType> wanted = new ArrayList<>(match.wanted());
    for (int at = 0; at < parameters.size(); at++) {
      if (!positions.contains(at)) {
        given.add(binder.initial(requireNonNull(parameters.get(at).initial())));
        positions.add(at);
        wanted.add(parameters.get(at).type());
      }
    }
    List<SqlType> types = binder.types.argumentTypes(given);
    placeholders.collate(match.routine(), types);
    for (int i = 0; i < given.size(); i++) {
      if (Polymorphism.isPlaceholder(wanted.get(i))
          && !placeholders.add(wanted.get(i), types.get(i))) {
        throw new SqlException(
            SqlState.DATATYPE_MISMATCH, "the polymorphic arguments have different types");
      }
    }
    List<Scalar> values = new ArrayList<>();
    for (int at = 0; at < parameters.size(); at++) {
      List<Scalar> own = new ArrayList<>();
      for (int i = 0; i < given.size(); i++) {
        if (positions.get(i) == at) {
          SqlType type = placeholders.resolve(wanted.get(i));
          own.add(
              type.equals(RowType.RECORD)
                  ? given.get(i)
                  : binder.types.cast(
                      new UserOperations(binder, scope)
                          .cast(given.get(i), type, CastContext.IMPLICIT),
                      type));
        }
      }
      values.add(
          match.packs() && at == parameters.size() - 1
              ? array(placeholders.resolve(parameters.get(at).type()), own)
              : own.getFirst());
    }
    return values;
  }

  private static Scalar array(SqlType type, List<Scalar> elements) {
    return Scalars.call(
        "ARRAY",
        type,
        elements,
        a -> ArrayValue.of(type.element(), a.values()),
        Trait.ACCEPTS_NULL);
  }

  /// A parameter of the type `record` takes its argument's type.
  private static List<SqlType> parameterTypes(
      Routine routine, List<Scalar> values, Polymorphism placeholders) {
    List<SqlType> types = new ArrayList<>();
    for (Routine.Parameter parameter : routine.passed()) {
      SqlType given = values.get(types.size()).type();
      types.add(
          parameter.type().equals(RowType.RECORD) && given.definition() instanceof RowType
              ? given
              : placeholders.resolve(parameter.type()));
    }
    return types;
  }
}
