package dev.varve.sql.session;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.SearchPath;
import dev.varve.sql.catalog.ShortenedNames;
import dev.varve.sql.exec.Planner;
import dev.varve.sql.exec.Planner.Typing;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.exec.Program;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.session.WeakCache.Entry;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Plans and describes the commands of a store's sessions, each once for all sessions that would
/// get the same result.
///
/// A result stays while some session's command holds its entry. Each such session is charged for
/// the program, so the sharing needs no limit of its own.
///
/// @threads safe; planning holds no lock
final class Programs {

  /// Longer statements seldom repeat.
  private static final int TEXT_LENGTH_MAX = 4096;

  /// All that a plan depends on, apart from statistics.
  record Key(
      String sql,
      boolean strictSyntax,
      List<SqlType> types,
      Typing typing,
      Catalog catalog,
      SearchPath path,
      @Nullable String reader,
      List<Object> settings,
      int functionsVersion) {}

  /// What a client can learn of a command before it runs.
  record Signature(Description description, boolean callsRoutines) {}

  private final FunctionRegistry functions;
  private final WeakCache<Key, Program> programs = new WeakCache<>();
  private final WeakCache<Key, Signature> signatures = new WeakCache<>();

  Programs(FunctionRegistry functions) {
    this.functions = functions;
  }

  /// Returns a current program for a command.
  ///
  /// @param statement the command's planned part, or a `DECLARE` of it
  Entry<Key, Program> plan(
      StatementContext context,
      Command command,
      Statement statement,
      List<SqlType> types,
      Typing typing) {
    Key key = statement instanceof Statement.Declare ? null : key(context, command, types, typing);
    Entry<Key, Program> known = key == null ? null : programs.get(key);
    if (known != null
        && new Prepared(known.value(), context).isCurrent(context)
        && context.tuning().allows(Shortcut.SHARED_PROGRAMS)) {
      context.charge(known.value().bytes());
      return known;
    }
    Program program =
        ShortenedNames.resolve(
            context.schema(),
            command.sql(),
            statement,
            each -> Planner.plan(each, context, functions, types, typing));
    return programs.put(program.isShareable() ? key : null, program);
  }

  /// Returns the types of a command's parameters and result.
  ///
  /// @param given a type for each parameter; [SqlType#NULL] lets its context decide
  Entry<Key, Signature> describe(
      StatementContext context, Command command, List<SqlType> given, Typing typing) {
    Key key = key(context, command, given, typing);
    Entry<Key, Signature> known = key == null ? null : signatures.get(key);
    if (known != null && context.tuning().allows(Shortcut.SHARED_PROGRAMS)) {
      return known;
    }
    Program program = plan(context, command, command.planned(), given, typing).value();
    List<SqlType> inferred = program.parameterTypes();
    List<SqlType> types =
        IntStream.range(0, inferred.size())
            .mapToObj(i ->
                typeOf(i < given.size() ? given.get(i) : SqlType.NULL, inferred.get(i), typing))
            .toList();
    if (!types.equals(given)) {
      program = plan(context, command, command.planned(), types, Typing.FIXED).value();
    }
    Description description =
        new Description(types, command.hasColumns ? program.columns() : List.of());
    return signatures.put(
        program.isShareable() ? key : null,
        new Signature(description, !program.routines().isEmpty()));
  }

  private static SqlType typeOf(SqlType given, SqlType inferred, Typing typing) {
    if (!given.equals(SqlType.NULL) && given.equals(PgType.of(given).declared())) {
      return given;
    }
    if (inferred.equals(SqlType.NULL)) {
      return SqlType.TEXT;
    }
    return typing == Typing.DECLARED && inferred.domain() != null
        ? inferred
        : inferred.unconstrained();
  }

  /// Returns null if no other session could use the result.
  private @Nullable Key key(
      StatementContext context, Command command, List<SqlType> types, Typing typing) {
    if (command.sql().length() > TEXT_LENGTH_MAX
        || context.transaction().isOnDeputy()
        || context.transaction().changesSchema()
        || context.variables() != null) {
      return null;
    }
    return new Key(
        command.sql(),
        command.hasStrictSyntax,
        types,
        typing,
        context.schema().catalog(),
        context.schema().path(),
        Planner.reader(context),
        context.settings().forPlanning(),
        functions.version());
  }
}
