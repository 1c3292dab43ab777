package dev.varve.sql.session;

import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.storage.SqlMemory;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The statements that a session has named with `PREPARE`. A rollback does not affect them.
///
/// @threads the holder of the session's monitor
final class PreparedStatements {
  private static final int BASE_BYTES = 1024;

  private final Commands commands;
  private final SqlMemory.Account memory;
  private final Map<String, Command> named = new HashMap<>();

  PreparedStatements(Commands commands, SqlMemory.Account memory) {
    this.commands = commands;
    this.memory = memory;
  }

  /// @param describer plans a command for the given parameter types
  void prepare(
      Statement.Prepare prepare, BiFunction<Command, List<SqlType>, Description> describer) {
    String name = prepare.name().text();
    if (named.containsKey(name)) {
      throw new SqlException(
          SqlState.DUPLICATE_PREPARED_STATEMENT,
          "prepared statement " + Names.quote(name) + " already exists");
    }
    List<SqlType> types = new ArrayList<>();
    if (!prepare.types().isEmpty()) {
      Command casts = casts(Collections.nCopies(prepare.types().size(), "NULL"), prepare.types());
      describer.apply(casts, List.of()).columns().stream()
          .map(ResultColumn::type)
          .forEach(types::add);
    }
    // The padding keeps the positions of errors.
    Command command =
        commands.create(" ".repeat(prepare.body().position()) + prepare.body().text());
    int used = command.parameterCount();
    types.addAll(Collections.nCopies(Math.max(0, used - types.size()), SqlType.NULL));
    List<SqlType> inferred =
        describer.apply(command, List.copyOf(types.subList(0, used))).parameters();
    for (int i = 0; i < used; i++) {
      types.set(i, inferred.get(i));
    }
    command.fixTypes(types);
    memory.charge(bytes(command));
    named.put(name, command);
  }

  private static long bytes(Command command) {
    return BASE_BYTES + Values.size(command.sql());
  }

  @Nullable Command find(String name) {
    return named.get(name);
  }

  Command require(Name name) {
    Command command = named.get(name.text());
    if (command == null) {
      throw new SqlException(
          SqlState.INVALID_SQL_STATEMENT_NAME,
          "prepared statement " + Names.quote(name.text()) + " does not exist");
    }
    return command;
  }

  /// Returns the query whose one row holds the arguments of `EXECUTE`, or null if it has none.
  @Nullable Command arguments(Statement.Execute execute) {
    List<SqlType> types = require(execute.name()).fixedTypes();
    if (types.size() != execute.arguments().size()) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR,
          "prepared statement %s takes %d parameters, but %d were given"
              .formatted(
                  Names.quote(execute.name().text()), types.size(), execute.arguments().size()));
    }
    return types.isEmpty()
        ? null
        : casts(execute.arguments(), types.stream().map(SqlType::toString).toList());
  }

  private Command casts(List<String> values, List<String> types) {
    StringJoiner query = new StringJoiner(", ", "SELECT ", "");
    for (int i = 0; i < values.size(); i++) {
      query.add("CAST(" + values.get(i) + " AS " + types.get(i) + ")");
    }
    return commands.prepare(query.toString());
  }

  /// Forgets one statement, or all if the name is null.
  void deallocate(@Nullable Name name) {
    for (Command command : name == null ? List.copyOf(named.values()) : List.of(require(name))) {
      memory.charge(-bytes(command));
      commands.evict(command);
    }
    if (name == null) {
      named.clear();
    } else {
      named.remove(name.text());
    }
  }
}
