package dev.varve.sql.session;

import dev.varve.sql.exec.Prepared;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Parsed;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A parsed statement with its cached plan. It belongs to the session that prepared it.
public final class Command {
  private final Parsed parsed;
  private final Class<?>[] plannedClasses;
  private final SqlType[] plannedTypes;
  private @Nullable Prepared plan;

  Command(String sql) {
    parsed = Parser.parse(sql);
    if (parsed.parameterCount() > 0 && !isPlanned()) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "only queries, INSERT, UPDATE and DELETE can have parameters");
    }
    plannedClasses = new Class<?>[parsed.parameterCount()];
    plannedTypes = new SqlType[parsed.parameterCount()];
  }

  /// Returns the text.
  public String sql() {
    return parsed.sql();
  }

  /// Returns the syntax tree.
  public Statement statement() {
    return parsed.statement();
  }

  /// Returns the number of parameters.
  public int parameterCount() {
    return plannedTypes.length;
  }

  /// Returns whether the result has rows.
  public boolean returnsRows() {
    return statement() instanceof Statement.Dml dml
        ? !dml.returning().isEmpty()
        : isPlanned() || statement() instanceof Statement.Show;
  }

  boolean isPlanned() {
    return !(statement() instanceof Ddl || statement() instanceof Statement.Control);
  }

  /// Returns a plan for these parameters. A null fits the type that its parameter had before, so
  /// rows with different nulls share one plan.
  Prepared plan(
      StatementContext context, FunctionRegistry functions, @Nullable Object[] parameters) {
    if (plan != null && fits(parameters) && plan.isCurrent(context)) {
      return plan;
    }
    for (int i = 0; i < parameters.length; i++) {
      if (parameters[i] != null || plan == null) {
        plannedClasses[i] = parameters[i] == null ? Void.class : parameters[i].getClass();
        plannedTypes[i] = Values.typeOf(parameters[i]);
      }
    }
    plan = null;
    plan = Prepared.prepare(statement(), context, functions, List.of(plannedTypes));
    return plan;
  }

  private boolean fits(@Nullable Object[] parameters) {
    for (int i = 0; i < parameters.length; i++) {
      if (parameters[i] != null && parameters[i].getClass() != plannedClasses[i]) {
        return false;
      }
    }
    return true;
  }
}
