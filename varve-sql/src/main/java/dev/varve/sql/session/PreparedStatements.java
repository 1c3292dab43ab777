package dev.varve.sql.session;

import dev.varve.sql.memory.SqlMemory;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// The statements that a session has named with `PREPARE`. A rollback does not affect them.
/// `EXECUTE` and `DEALLOCATE` also find those that a client has prepared through the wire protocol.
///
/// @threads the holder of the session's monitor
final class PreparedStatements {
  private static final int BASE_BYTES = 1024;

  /// A statement may have more parameters than a query has columns.
  private static final int VALUES_PER_QUERY = 1024;

  private final Commands commands;
  private final SqlMemory.Account memory;
  private final Map<String, Command> named = new HashMap<>();
  private final Map<String, Activity.Prepared> descriptions = new HashMap<>();

  /// The protocol's statement that `EXECUTE` has named last.
  private record Parsed(Activity.Prepared description, Command command) {}

  private final Object monitor;
  private final Activity activity;
  private @Nullable Parsed parsed;

  PreparedStatements(
      Object monitor, Commands commands, Activity activity, SqlMemory.Account memory) {
    this.monitor = monitor;
    this.activity = activity;
    this.commands = commands;
    this.memory = memory;
  }

  /// @param describer plans a command for the given parameter types
  void prepare(
      Statement.Prepare prepare, BiFunction<Command, List<SqlType>, Description> describer) {
    String name = prepare.name().text();
    if (named.containsKey(name) || activity.findParsed(name) != null) {
      throw new SqlException(
          SqlState.DUPLICATE_PREPARED_STATEMENT,
          "prepared statement " + Names.quote(name) + " already exists");
    }
    List<SqlType> types = new ArrayList<>();
    for (String casts :
        queries(prepare.types().stream().map(type -> "CAST(NULL AS " + type + ")").toList())) {
      describer.apply(commands.prepare(casts), List.of()).columns().stream()
          .map(ResultColumn::type)
          .forEach(types::add);
    }
    // The padding keeps the positions of errors.
    Command command =
        commands.create(" ".repeat(prepare.body().position()) + prepare.body().text());
    int used = command.parameterCount();
    types.addAll(Collections.nCopies(Math.max(0, used - types.size()), SqlType.NULL));
    Description description = describer.apply(command, List.copyOf(types.subList(0, used)));
    List<SqlType> inferred = description.parameters();
    for (int i = 0; i < used; i++) {
      if (types.get(i).domain() == null) {
        types.set(i, inferred.get(i));
      }
    }
    command.fixTypes(types);
    memory.charge(bytes(command));
    named.put(name, command);
    descriptions.put(
        name,
        new Activity.Prepared(
            name,
            prepare.sql(),
            Instant.now().truncatedTo(ChronoUnit.MICROS),
            types,
            command.returnsRows()
                ? description.columns().stream().map(ResultColumn::type).toList()
                : null,
            true));
  }

  List<Activity.Prepared> list() {
    return List.copyOf(descriptions.values());
  }

  private static long bytes(Command command) {
    return BASE_BYTES + Values.size(command.sql());
  }

  @Nullable Command find(String name) {
    Command command = named.get(name);
    Activity.Prepared outside = command == null ? activity.findParsed(name) : null;
    return outside == null ? command : commandOf(outside);
  }

  /// The caller need not hold the monitor.
  private Command commandOf(Activity.Prepared description) {
    synchronized (monitor) {
      if (parsed != null && parsed.description().equals(description)) {
        return parsed.command();
      }
      forgetParsed();
      Command command = commands.create(description.sql());
      if (!(command.statement() instanceof Query || command.statement() instanceof Statement.Dml)) {
        commands.evict(command);
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "EXECUTE cannot run "
                + Names.quote(description.name())
                + ", which is not a query or a change of rows");
      }
      command.fixTypes(description.parameters());
      parsed = new Parsed(description, command);
      return command;
    }
  }

  private void forgetParsed() {
    if (parsed != null) {
      commands.evict(parsed.command());
      parsed = null;
    }
  }

  private Command require(Name name) {
    Command command = find(name.text());
    if (command == null) {
      throw new SqlException(
          SqlState.INVALID_SQL_STATEMENT_NAME,
          "prepared statement " + Names.quote(name.text()) + " does not exist");
    }
    return command;
  }

  /// Returns the queries whose single rows, one after another, hold the arguments of `EXECUTE`.
  List<String> arguments(Statement.Execute execute) {
    List<SqlType> types = require(execute.name()).fixedTypes();
    if (types.size() != execute.arguments().size()) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR,
          "prepared statement %s takes %d parameters, but %d were given"
              .formatted(
                  Names.quote(execute.name().text()), types.size(), execute.arguments().size()));
    }
    return queries(execute.arguments());
  }

  private static List<String> queries(List<String> values) {
    return values.stream()
        .gather(Gatherers.windowFixed(VALUES_PER_QUERY))
        .map(some -> "SELECT " + String.join(", ", some))
        .toList();
  }

  /// Returns the command that `EXECUTE` runs.
  Command target(Statement.Execute execute) {
    Command prepared = require(execute.name());
    if (execute.into() != null && !(prepared.statement() instanceof Query)) {
      throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "the prepared statement is not a query");
    }
    if (execute.explain() == null) {
      return prepared;
    }
    Command explain = commands.create(execute.explain() + " " + prepared.sql());
    explain.fixTypes(prepared.fixedTypes());
    return explain;
  }

  /// Reads the result of [#arguments].
  static @Nullable Object[] onlyRow(SqlResult arguments) {
    @Nullable Object[] row = arguments.next();
    if (row == null || arguments.next() != null) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "an argument of EXECUTE cannot be a set of rows");
    }
    return row;
  }

  /// Converts arguments to the parameter types of a prepared command.
  static @Nullable Object[] convert(
      @Nullable Object[] row,
      List<ResultColumn> columns,
      Command target,
      StatementContext context) {
    @Nullable Object[] values = new Object[target.parameterCount()];
    for (int i = 0; i < values.length; i++) {
      Object value = row[i];
      SqlType from = columns.get(i).type();
      SqlType to = target.fixedTypes(context.schema()).get(i);
      values[i] = value == null ? null : Casts.convert(value, from, to, false, context);
    }
    return values;
  }

  /// Forgets one statement, or all if the name is null.
  void deallocate(@Nullable Name name) {
    if (name == null) {
      close();
      activity.prepared().forEach(each -> activity.forgetParsed(each.name()));
    } else if (activity.findParsed(name.text()) != null) {
      activity.forgetParsed(name.text());
    } else {
      var _ = require(name);
      remove(name.text());
    }
  }

  /// Forgets the statements of `PREPARE`. Those of the protocol belong to the connection.
  void close() {
    List.copyOf(named.keySet()).forEach(this::remove);
    forgetParsed();
  }

  /// Forgets a statement of `PREPARE` if it exists.
  void remove(String name) {
    Command command = named.remove(name);
    descriptions.remove(name);
    if (command != null) {
      memory.charge(-bytes(command));
      commands.evict(command);
    }
  }
}
