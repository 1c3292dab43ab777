package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.plan.typing.Polymorphism;
import dev.varve.sql.plan.typing.SessionLiterals;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.syntax.RoutineCommand.Kind;
import dev.varve.sql.syntax.RoutineCommand.Mode;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.RoutineType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Resolves and checks the parameters and the result of a new routine.
record RoutineSignatures(DdlContext ddl) {
  static SqlException invalid(String message) {
    return new SqlException(SqlState.INVALID_FUNCTION_DEFINITION, message);
  }

  /// As in PostgreSQL, a signature has no type modifiers.
  SqlType type(RoutineCommand.TypeReference reference) {
    SqlType type = new RoutineLookup(ddl.schema()).type(reference);
    SqlType varchar = type.isArray() ? SqlType.VARCHAR.array() : SqlType.VARCHAR;
    return type.domain() != null
        ? type
        : Routine.oid(type) == Routine.oid(varchar) ? varchar : type.unconstrained();
  }

  List<Routine.Parameter> parameters(Kind kind, List<RoutineCommand.Parameter> written) {
    if (written.stream().filter(each -> each.mode().isInput()).count() > Routine.PARAMETERS_MAX) {
      throw new SqlException(
          SqlState.TOO_MANY_ARGUMENTS,
          "a routine may have at most " + Routine.PARAMETERS_MAX + " arguments");
    }
    List<Routine.Parameter> all = new ArrayList<>();
    for (RoutineCommand.Parameter each : written) {
      SqlType type = type(each.type());
      Routine.Parameter parameter =
          new Routine.Parameter(each.mode(), each.name(), type, initial(each, type));
      all.forEach(earlier -> requireAfter(kind, earlier, parameter));
      if (each.mode() == Mode.VARIADIC
          && !type.isArray()
          && !type.equals(PseudoType.ANY_ARRAY)
          && !type.equals(PseudoType.ANY_COMPATIBLE_ARRAY)) {
        throw invalid("a VARIADIC parameter must be an array");
      }
      if (PseudoType.isTrigger(type) || type.equals(RoutineType.VOID)) {
        throw invalid("a parameter cannot have the type " + type);
      }
      all.add(parameter);
    }
    if (all.stream().anyMatch(each -> each.mode() == Mode.TABLE)
        && all.stream().anyMatch(each -> each.mode() == Mode.OUT || each.mode() == Mode.INOUT)) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR, "a function with RETURNS TABLE cannot have OUT parameters");
    }
    all.forEach(each -> requireDetermined(each.type(), all));
    return List.copyOf(all);
  }

  private static void requireAfter(Kind kind, Routine.Parameter earlier, Routine.Parameter next) {
    boolean sameSide =
        (earlier.mode().isInput() && next.mode().isInput())
            || (earlier.mode().isOutput() && next.mode().isOutput());
    if (sameSide && !next.name().isEmpty() && next.name().equals(earlier.name())) {
      throw invalid("parameter name " + Names.quote(next.name()) + " is used more than once");
    }
    boolean passed = next.mode().isInput() || kind == Kind.PROCEDURE;
    if (passed && earlier.mode() == Mode.VARIADIC) {
      throw invalid("a VARIADIC parameter must be the last one");
    }
    if (passed && earlier.initial() != null && next.initial() == null) {
      throw invalid("the parameters after one with a default must have defaults too");
    }
  }

  private @Nullable StoredQuery initial(RoutineCommand.Parameter parameter, SqlType type) {
    Ddl.Source source = parameter.initial();
    if (source == null) {
      return null;
    }
    if (!parameter.mode().isInput()) {
      throw invalid("only input parameters can have defaults");
    }
    return DdlContext.at(
        source.position(),
        () -> {
          Scalar value =
              Binder.forExpressions(ddl.schema(), ddl.functions())
                  .bind(Parser.parseExpression(source.text()), List.of());
          if (!Polymorphism.isPlaceholder(type) && !Casts.canCast(value.type(), type)) {
            throw new SqlException(
                SqlState.DATATYPE_MISMATCH,
                "the default must be of type " + type + ", not " + value.type());
          }
          if (!Polymorphism.isPlaceholder(type) && value instanceof Scalar.Constant constant) {
            var _ = Casts.assign(constant.value(), type.base(), ddl.statement());
          }
          return Binder.forExpressions(ddl.schema(), ddl.functions())
              .resolve(SessionLiterals.withNameCast(source.text(), type), List.of());
        });
  }

  SqlType result(RoutineCommand.Create create, List<Routine.Parameter> parameters) {
    List<SqlType> outputs =
        parameters.stream()
            .filter(each -> each.mode().isOutput())
            .map(Routine.Parameter::type)
            .toList();
    if (create.kind() == Kind.PROCEDURE) {
      return outputs.isEmpty() ? RoutineType.VOID : RowType.RECORD;
    }
    SqlType implied =
        outputs.isEmpty() ? null : outputs.size() == 1 ? outputs.getFirst() : RowType.RECORD;
    SqlType result = create.result() == null ? implied : type(create.result());
    if (result == null) {
      throw invalid("a function needs RETURNS or an OUT parameter");
    }
    if (implied != null && Routine.oid(implied) != Routine.oid(result)) {
      throw invalid("the result type must be " + implied + " because of the OUT parameters");
    }
    if (PseudoType.isTrigger(result) && !parameters.isEmpty()) {
      throw invalid("a trigger function cannot have parameters; it finds its arguments in TG_ARGV");
    }
    requireDetermined(result, parameters);
    return result;
  }

  static void requireDetermined(SqlType type, List<Routine.Parameter> parameters) {
    if (Polymorphism.isPlaceholder(type)
        && parameters.stream()
            .noneMatch(
                each ->
                    each.mode().isInput()
                        && Polymorphism.isPlaceholder(each.type())
                        && Polymorphism.isCompatible(each.type())
                            == Polymorphism.isCompatible(type))) {
      throw invalid(
          "a result of the type " + type + " needs a polymorphic input of the same family");
    }
  }

  /// Checks that the users of a routine still work with its replacement.
  void requireCompatible(Routine old, Routine next) {
    if (old.routineKind() != next.routineKind()) {
      throw new SqlException(
          SqlState.WRONG_OBJECT_TYPE, "cannot change the kind of " + old.signature(ddl.schema()));
    }
    String problem = null;
    if (Routine.oid(old.result()) != Routine.oid(next.result())
        || old.returnsSet() != next.returnsSet()
        || (old.result().equals(RowType.RECORD)
            && !shape(old.outputs()).equals(shape(next.outputs())))) {
      problem = "cannot change return type of existing function";
    }
    for (int i = 0; i < old.inputs().size(); i++) {
      Routine.Parameter before = old.inputs().get(i);
      Routine.Parameter after = next.inputs().get(i);
      if (!before.name().isEmpty() && !before.name().equals(after.name())) {
        problem = "cannot change name of input parameter " + Names.quote(before.name());
      } else if (before.initial() != null && after.initial() == null) {
        problem = "cannot remove parameter defaults from existing function";
      }
    }
    if (problem != null) {
      throw invalid(problem).withHint("Drop " + old.signature(ddl.schema()) + " first.");
    }
  }

  private static List<String> shape(List<Routine.Parameter> outputs) {
    return outputs.stream().map(each -> each.name() + " " + Routine.oid(each.type())).toList();
  }
}
