package dev.varve.sql.routine;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.plan.typing.StrictCasts;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.RoutineType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The body of a routine in SQL. The last statement yields the result.
final class SqlBody implements Body {
  private final Routine routine;
  private final SqlType result;
  private final List<Embedded> statements = new ArrayList<>();
  private final List<Variables> names = new ArrayList<>();

  /// The positions of the inputs among the passed parameters.
  private final int[] inputs;

  SqlBody(Routine routine, List<SqlType> types, SqlType result) {
    this.routine = routine;
    this.result = result;
    List<Routine.Parameter> passed = routine.passed();
    inputs =
        IntStream.range(0, passed.size()).filter(i -> passed.get(i).mode().isInput()).toArray();
    List<String> inputNames = IntStream.of(inputs).mapToObj(i -> passed.get(i).name()).toList();
    List<SqlType> inputTypes = IntStream.of(inputs).mapToObj(types::get).toList();
    BiConsumer<String, @Nullable StoredQuery> add =
        (sql, bindings) -> {
          statements.add(new Embedded(sql, null));
          names.add(new Variables.Listed(routine.name(), inputNames, inputTypes, bindings));
        };
    if (routine.body() instanceof Routine.Statements stored) {
      stored.statements().forEach(each -> add.accept(each.sql(), each));
    } else {
      Parser.split(((Routine.Source) routine.body()).text())
          .forEach(each -> add.accept(each, null));
    }
  }

  /// Checks the syntax and, if `bind` is set, the names and the type of the result.
  void validate(StatementContext context, FunctionRegistry functions, boolean bind) {
    RowType last = null;
    for (int i = 0; i < statements.size(); i++) {
      try {
        Statement tree = statements.get(i).tree();
        last = null;
        if (bind
            && (tree instanceof Query
                || tree instanceof Statement.Dml
                || tree instanceof Statement.Call)) {
          Command bound =
              new Binder(context.schema(), functions, List.of())
                  .within(context)
                  .seeing(names.get(i))
                  .bind(tree);
          last =
              tree instanceof Query || !bound.columns().isEmpty()
                  ? Rows.typeOf(bound.columns())
                  : null;
        }
      } catch (SqlException e) {
        throw e.within("SQL function " + Names.quote(routine.name()));
      }
    }
    if (bind && !result.equals(RoutineType.VOID)) {
      boolean whole = isWhole(last);
      List<RowType.Field> given = requireNonNull(last).fields();
      for (int i = 0;
          context.isStrict() && !result.equals(RowType.RECORD) && i < given.size();
          i++) {
        SqlType wanted = whole ? result : ((RowType) result.definition()).fields().get(i).type();
        if (!new StrictCasts(context.schema()).assigns(given.get(i).type(), wanted)) {
          throw mismatch("Actual return type is " + given.get(i).type().standardName() + ".");
        }
      }
    }
  }

  /// Returns whether the only column is the result, and not its first field.
  private boolean isWhole(@Nullable RowType columns) {
    if (columns == null) {
      throw mismatch(
          "Function's final statement must be SELECT or INSERT/UPDATE/DELETE/MERGE RETURNING.");
    }
    List<RowType.Field> given = columns.fields();
    boolean single = given.size() == 1 && routine.routineKind() != RoutineCommand.Kind.PROCEDURE;
    if (!(result.definition() instanceof RowType row)) {
      if (!single || !isAssignable(given.getFirst().type(), result)) {
        throw mismatch("The last statement must return one column of that type.");
      }
      return true;
    }
    if (single
        && given.getFirst().type().definition() instanceof RowType
        && Casts.canCast(given.getFirst().type(), result)) {
      return true;
    }
    if (!result.equals(RowType.RECORD)
        && (given.size() != row.fields().size()
            || IntStream.range(0, given.size())
                .anyMatch(i -> !isAssignable(given.get(i).type(), row.fields().get(i).type())))) {
      throw mismatch(
          "The last statement must return one column for each field, of the field's type.");
    }
    return false;
  }

  /// A string may be a literal, which takes any type.
  private static boolean isAssignable(SqlType from, SqlType to) {
    return from.isString()
        || to.isString()
        || SqlType.common(from, to) != null
        || Casts.isImplicit(from, to)
        || ((from.kind() == SqlType.Kind.OTHER || to.kind() == SqlType.Kind.OTHER)
            && Casts.canCast(from, to));
  }

  private SqlException mismatch(String detail) {
    return new SqlException(
            SqlState.INVALID_FUNCTION_DEFINITION,
            "return type mismatch in function declared to return " + result)
        .withDetail(detail);
  }

  @Override
  public @Nullable Object run(Call call) {
    @Nullable Object[] values = new Object[inputs.length];
    Arrays.setAll(values, i -> call.arguments().get(inputs[i]));
    int i = 0;
    try {
      for (; i < statements.size(); i++) {
        Embedded.Scope scope = new Embedded.Fixed(names.get(i), values);
        if (i == statements.size() - 1 && !result.equals(RoutineType.VOID)) {
          return result(call, statements.get(i), scope);
        }
        try (Rows rows = statements.get(i).open(call.on(), scope)) {
          var _ = rows.drain();
        }
      }
      return null;
    } catch (SqlException e) {
      throw e.within("SQL function " + Names.quote(routine.name()) + " statement " + (i + 1));
    }
  }

  private @Nullable Object result(Call call, Embedded last, Embedded.Scope scope) {
    Activation on = call.on();
    if (call.set() == null
        && !(result.definition() instanceof RowType)
        && last.simple(on, scope) != null) {
      return Conversions.convert(on.context, last.value(on, scope), last.valueType, result);
    }
    try (Rows rows = last.open(on, scope)) {
      boolean whole = isWhole(rows.type);
      RowType type = rows.requireType();
      for (Object[] row = rows.next(); row != null; row = rows.next()) {
        Object value =
            whole
                ? Conversions.result(on.context, row[0], type.fields().getFirst().type(), result)
                : Conversions.convert(on.context, new RowValue(type, row), type.type(), result);
        if (call.set() == null) {
          return value;
        }
        call.set().add(value);
      }
      return null;
    }
  }

  @Override
  public long bytes() {
    return statements.stream().mapToLong(each -> 32L * each.text.length() + each.bytes()).sum();
  }
}
