package dev.varve.sql.routine;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.Routines;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The trigger functions that are built in.
final class BuiltinTriggers {
  private BuiltinTriggers() {}

  static @Nullable Object @Nullable [] fire(
      StatementContext context, FunctionRegistry functions, Routines.Firing firing) {
    Trigger trigger = firing.trigger();
    String name = trigger.function().builtIn();
    boolean suppresses = name.startsWith("suppress");
    Object[] row = firing.row();
    if (row == null
        || trigger.timing() != RoutineCommand.Timing.BEFORE
        || (suppresses && firing.old() == null)) {
      throw new SqlException(
          SqlState.TRIGGER_PROTOCOL_VIOLATED,
          name
              + " must be fired BEFORE "
              + (suppresses ? "" : "INSERT or ")
              + "UPDATE, FOR EACH ROW");
    }
    Table table = context.schema().table(trigger.relation());
    if (suppresses) {
      return isUnchanged(table, requireNonNull(firing.old()), row) ? null : row;
    }
    List<String> arguments = trigger.arguments();
    if (arguments.size() < 3) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          name + " needs a tsvector column, a configuration and text columns");
    }
    int target = position(table, arguments.getFirst());
    Object configuration =
        name.endsWith("_column") ? row[position(table, arguments.get(1))] : arguments.get(1);
    if (configuration == null) {
      throw new SqlException(
          SqlState.NULL_VALUE_NOT_ALLOWED,
          "configuration column " + Names.quote(arguments.get(1)) + " must not be null");
    }
    List<Integer> sources =
        arguments.stream().skip(2).map(column -> position(table, column)).toList();
    BoundFunction parse = functions.resolve("to_tsvector", List.of(SqlType.TEXT, SqlType.TEXT));
    if (!table.columns().get(target).type().isSame(parse.type())
        || sources.stream().anyMatch(i -> !table.columns().get(i).type().isString())) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          name + " needs a column of the type tsvector and columns of text");
    }
    Object[] old = firing.old();
    if (old == null || sources.stream().anyMatch(i -> !Objects.equals(old[i], row[i]))) {
      String text =
          sources.stream()
              .filter(i -> row[i] != null)
              .map(i -> Values.toText(row[i]))
              .collect(Collectors.joining(" "));
      row[target] = parse.call(context, new Object[] {Values.toText(configuration), text});
    }
    return row;
  }

  /// Generated columns have no new values yet, and follow from the others.
  private static boolean isUnchanged(Table table, @Nullable Object[] old, @Nullable Object[] row) {
    for (int i = 0; i < row.length; i++) {
      if (table.columns().get(i).generatedSql() == null && !Objects.deepEquals(old[i], row[i])) {
        return false;
      }
    }
    return true;
  }

  private static int position(Table table, String column) {
    int position = table.columnIndex(column);
    if (position < 0) {
      throw new SqlException(
          SqlState.UNDEFINED_COLUMN, "column " + Names.quote(column) + " does not exist");
    }
    return position;
  }
}
