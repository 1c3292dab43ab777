package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.RoutineCommand.Kind;
import dev.varve.sql.syntax.RoutineCommand.Mode;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A function, procedure or aggregate that a user has defined.
///
/// @param result `record` if several parameters are outputs
public record Routine(
    int id,
    String name,
    Kind routineKind,
    List<Parameter> parameters,
    SqlType result,
    boolean returnsSet,
    Options options,
    Body body)
    implements Definition {
  /// The most parameters of a routine.
  public static final int PARAMETERS_MAX = 100;

  /// A parameter, whose name may be empty.
  ///
  /// @param initial the default
  public record Parameter(Mode mode, String name, SqlType type, @Nullable StoredQuery initial) {}

  /// The stability of a function's results. Names are stored.
  public enum Volatility {
    VOLATILE,
    STABLE,
    IMMUTABLE
  }

  /// The properties that `ALTER` can change.
  ///
  /// @param parallel `safe`, `restricted` or `unsafe`
  /// @param settings the values of the `SET` clauses, in their order
  public record Options(
      Volatility volatility,
      boolean strict,
      boolean securityDefiner,
      boolean leakproof,
      String parallel,
      double cost,
      double rows,
      Map<String, String> settings) {}

  /// The implementation of a routine.
  public sealed interface Body {}

  /// Text in the language `sql` or `plpgsql`, whose names are resolved when it runs.
  public record Source(String language, String text) implements Body {}

  /// SQL statements whose names were resolved when the routine was created.
  ///
  /// @param atomic false for `RETURN`, which is stored as a `SELECT`
  public record Statements(List<StoredQuery> statements, boolean atomic) implements Body {}

  /// The parts of an aggregate.
  ///
  /// @param extra whether `finish` also takes a null for each argument
  /// @param initial the text of the first state
  public record Fold(
      Callee step, SqlType state, @Nullable Callee finish, boolean extra, @Nullable String initial)
      implements Body {}

  /// A function that an aggregate or a trigger calls.
  ///
  /// @param id that of a user's function, or 0 for the built-in one of this name
  public record Callee(int id, String builtIn) {
    List<Dependency> dependencies() {
      return id == 0 ? List.of() : List.of(Dependency.on(id));
    }
  }

  /// Returns `sql`, `plpgsql`, or `internal` for an aggregate.
  public String language() {
    return body instanceof Source source
        ? source.language()
        : body instanceof Fold ? "internal" : "sql";
  }

  /// Returns the parameters that identify the routine.
  public List<Parameter> inputs() {
    return parameters.stream().filter(each -> each.mode().isInput()).toList();
  }

  /// Returns the parameters that make up the result.
  public List<Parameter> outputs() {
    return parameters.stream().filter(each -> each.mode().isOutput()).toList();
  }

  /// Returns the parameters that a call lists. Those of a procedure include its outputs.
  public List<Parameter> passed() {
    return routineKind() == Kind.PROCEDURE ? parameters : inputs();
  }

  /// Returns the object identifier of a type in a signature.
  public static int oid(SqlType type) {
    return PgType.of(type).oid();
  }

  /// Returns the name under which the routine is unique in its schema.
  String key() {
    return name + "\0" + inputs().stream().map(each -> oid(each.type())).toList();
  }

  @Override
  public EntryKind kind() {
    return EntryKind.ROUTINE;
  }

  @Override
  public List<Dependency> dependencies() {
    List<Dependency> all = new ArrayList<>(UserTypes.dependencies(result));
    for (Parameter parameter : parameters) {
      all.addAll(UserTypes.dependencies(parameter.type()));
      all.addAll(parameter.initial() == null ? List.of() : parameter.initial().dependencies());
    }
    if (body instanceof Statements sql) {
      sql.statements().forEach(each -> all.addAll(each.dependencies()));
    } else if (body instanceof Fold fold) {
      all.addAll(UserTypes.dependencies(fold.state()));
      all.addAll(fold.step().dependencies());
      all.addAll(fold.finish() == null ? List.of() : fold.finish().dependencies());
    }
    return all;
  }

  /// Returns the name, with its schema if the search path needs that, and the input types.
  public String signature(Schema schema) {
    Entry entry = schema.catalog().find(id);
    return inputs().stream()
        .map(each -> typeName(schema, each.type()))
        .collect(
            Collectors.joining(
                ",", (entry == null ? Parser.quote(name) : schema.displayName(entry)) + "(", ")"));
  }

  /// Returns the name of a type in a signature, as PostgreSQL writes it.
  public static String typeName(Schema schema, SqlType type) {
    return UserTypes.id(type) != 0
        ? UserTypes.declaration(schema, type)
        : PgType.of(type).format(-1);
  }

  /// Returns a copy with another name.
  public Routine withName(String value) {
    return new Routine(id, value, routineKind, parameters, result, returnsSet, options, body);
  }

  /// Returns a copy with other options.
  public Routine with(Options value) {
    return new Routine(id, name, routineKind, parameters, result, returnsSet, value, body);
  }

  /// Returns a copy with another body.
  public Routine with(Body value) {
    return new Routine(id, name, routineKind, parameters, result, returnsSet, options, value);
  }
}
