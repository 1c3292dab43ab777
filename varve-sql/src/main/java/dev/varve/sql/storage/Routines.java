package dev.varve.sql.storage;

import dev.varve.sql.catalog.EventTrigger;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the routines that users have defined, for one session.
public interface Routines {
  /// One firing of a trigger.
  ///
  /// @param old null unless a row is updated or deleted
  /// @param row null unless a row is inserted or updated
  /// @param oldRows the transition table of old rows, if the trigger has one
  record Firing(
      Trigger trigger,
      RoutineCommand.Event event,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] row,
      List<@Nullable Object[]> oldRows,
      List<@Nullable Object[]> newRows) {}

  /// Calls a function with a value for each input. The result of one that returns a set is an
  /// [java.util.Iterator].
  @Nullable Object call(StatementContext caller, int id, Arguments arguments);

  /// Runs a query for a built-in function. It may only read, and must have these columns.
  void query(
      StatementContext caller,
      String sql,
      List<SqlType> columns,
      Consumer<@Nullable Object[]> rows);

  /// Throws if the caller may not execute a routine.
  void authorize(StatementContext caller, int id);

  /// Returns false for work that belongs to no session, such as deleting expired rows.
  boolean firesTriggers();

  /// Returns the number of triggers that are running.
  int triggerDepth();

  /// Evaluates a trigger's `WHEN`.
  boolean holds(StatementContext caller, Firing firing);

  /// Runs a trigger's function, and returns the row that it returned.
  @Nullable Object @Nullable [] fire(StatementContext caller, Firing firing);

  /// Runs an event trigger's function.
  void fire(StatementContext caller, EventTrigger trigger);

  /// Throws if the body of a new routine is invalid.
  void validate(StatementContext caller, Routine routine);
}
