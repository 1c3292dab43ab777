package dev.varve.sql.session;

import dev.varve.sql.catalog.Schema;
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
  private @Nullable Described described;
  private boolean narrow;

  private record Described(Schema schema, List<SqlType> declared, Description description) {}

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

  /// Parses one statement for the session that will run it.
  public static Command parse(String sql) {
    try {
      return new Command(sql);
    } catch (RuntimeException | StackOverflowError e) {
      throw Failures.translate(e).in(sql);
    }
  }

  /// Parses a statement whose parameters stand for literals of the type `integer`, and have that
  /// type rather than `bigint`.
  public static Command template(String sql) {
    Command command = parse(sql);
    command.narrow = true;
    return command;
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
        plannedTypes[i] = narrow ? SqlType.INTEGER : Values.typeOf(parameters[i]);
      }
    }
    plan = null;
    plan = Prepared.prepare(statement(), context, functions, List.of(plannedTypes));
    return plan;
  }

  /// Returns the last description if it is still valid.
  @Nullable Description described(Schema schema, List<SqlType> declared) {
    return described != null && described.schema == schema && described.declared.equals(declared)
        ? described.description
        : null;
  }

  Description describe(
      StatementContext context, FunctionRegistry functions, List<SqlType> declared) {
    Prepared typed = Prepared.prepare(statement(), context, functions, declared);
    List<SqlType> types =
        typed.parameterTypes().stream()
            .map(type -> type.equals(SqlType.NULL) ? SqlType.TEXT : SqlType.of(type.kind()))
            .toList();
    if (!types.equals(declared)) {
      typed = Prepared.prepare(statement(), context, functions, types);
    }
    described = new Described(context.schema(), declared, new Description(types, typed.columns()));
    return described.description;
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
