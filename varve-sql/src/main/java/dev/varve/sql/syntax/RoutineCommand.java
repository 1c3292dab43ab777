package dev.varve.sql.syntax;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A statement that defines a function, procedure, aggregate or trigger.
public sealed interface RoutineCommand {
  /// The word by which a statement names a routine. `ROUTINE` stands for any kind.
  enum Kind {
    FUNCTION,
    PROCEDURE,
    AGGREGATE,
    ROUTINE
  }

  /// The direction of a parameter. `TABLE` is a column of `RETURNS TABLE`. Names are stored.
  enum Mode {
    IN,
    OUT,
    INOUT,
    VARIADIC,
    TABLE;

    /// Returns whether a function's caller passes the value.
    public boolean isInput() {
      return this != OUT && this != TABLE;
    }

    /// Returns whether the value is part of the result.
    public boolean isOutput() {
      return this != IN && this != VARIADIC;
    }
  }

  /// When a trigger fires. Names are stored.
  enum Timing {
    BEFORE,
    AFTER,
    INSTEAD_OF
  }

  /// The kind of change that fires a trigger. Names are stored.
  enum Event {
    INSERT,
    DELETE,
    UPDATE,
    TRUNCATE
  }

  /// Under which `session_replication_role` a trigger fires. Names are stored.
  enum Firing {
    ORIGIN,
    REPLICA,
    ALWAYS,
    DISABLED
  }

  /// A type's name, or a reference to the type of something else.
  ///
  /// @param path the dotted name before `%TYPE` or `%ROWTYPE`, or else empty
  /// @param ofRow whether it is `%ROWTYPE`
  record TypeReference(TypeName name, List<String> path, boolean ofRow) {}

  /// A parameter, whose name may be empty. The mode is null if none was written.
  record Parameter(
      @Nullable Mode written, String name, TypeReference type, Ddl.@Nullable Source initial) {
    /// Returns the mode, which is `IN` by default.
    public Mode mode() {
      return written == null ? Mode.IN : written;
    }
  }

  /// Names an existing routine. The parameters are null if the name must be unique.
  record Signature(Kind kind, Name name, @Nullable List<Parameter> parameters) {}

  /// A clause `SET` or `RESET`.
  ///
  /// @param name null for `RESET ALL`
  /// @param values null to remove the setting, and empty for `FROM CURRENT`
  record Setting(@Nullable String name, @Nullable List<String> values) {}

  /// The clauses of `CREATE` or `ALTER`. The keys are `as`, `language`, `volatility`, `strict`,
  /// `security`, `leakproof`, `parallel`, `cost` and `rows`.
  record Clauses(Map<String, Ddl.Source> values, List<Setting> settings) {}

  /// `CREATE FUNCTION` or `CREATE PROCEDURE`.
  ///
  /// @param returned the expression of a body `RETURN`
  /// @param atomic the statements of a body `BEGIN ATOMIC`
  record Create(
      Kind kind,
      boolean orReplace,
      Name name,
      List<Parameter> parameters,
      @Nullable TypeReference result,
      boolean returnsSet,
      Clauses clauses,
      Ddl.@Nullable Source returned,
      @Nullable List<Ddl.Source> atomic)
      implements RoutineCommand {}

  /// `CREATE AGGREGATE`.
  ///
  /// @param extra whether the final function also takes a null for each argument
  record CreateAggregate(
      boolean orReplace,
      Name name,
      List<Parameter> parameters,
      Name step,
      TypeReference state,
      @Nullable Name finish,
      boolean extra,
      @Nullable String initial,
      String parallel)
      implements RoutineCommand {}

  /// `ALTER` with the clauses of `CREATE`.
  record Alter(Signature routine, Clauses clauses) implements RoutineCommand {}

  /// `RENAME TO`.
  record Rename(Signature routine, Name to) implements RoutineCommand {}

  /// `SET SCHEMA`.
  record SetSchema(Signature routine, Name schema) implements RoutineCommand {}

  /// `OWNER TO`; a null owner is the caller.
  record SetOwner(Signature routine, @Nullable Name owner) implements RoutineCommand {}

  /// `DROP`.
  record Drop(List<Signature> routines, boolean ifExists, boolean cascade)
      implements RoutineCommand {}

  /// `COMMENT ON`.
  record Comment(Signature routine, @Nullable String text) implements RoutineCommand {}

  /// A statement about one trigger.
  sealed interface OfTrigger extends RoutineCommand {}

  /// `CREATE [CONSTRAINT] TRIGGER`.
  record CreateTrigger(
      boolean orReplace,
      boolean constraint,
      Name name,
      Timing timing,
      Set<Event> events,
      List<Name> columns,
      Name table,
      @Nullable Name from,
      boolean deferrable,
      boolean deferred,
      @Nullable String oldTable,
      @Nullable String newTable,
      boolean forEachRow,
      Ddl.@Nullable Source when,
      Name function,
      List<String> arguments)
      implements OfTrigger {}

  /// `DROP TRIGGER`.
  record DropTrigger(Name name, Name table, boolean ifExists) implements OfTrigger {}

  /// `ALTER TRIGGER ... RENAME TO`.
  record RenameTrigger(Name name, Name table, Name to) implements OfTrigger {}

  /// `COMMENT ON TRIGGER`.
  record CommentOnTrigger(Name name, Name table, @Nullable String text) implements OfTrigger {}
}
