package dev.varve.sync.base;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.ScalarFunction.Trait;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sync.protocol.Address;
import dev.varve.sync.tables.Statements;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// The functions `sync_grant`, `sync_publish` and `sync_receive`, which make a database a base.
public final class BaseFunctions {
  private BaseFunctions() {}

  /// Adds the functions to a database.
  public static void register(FunctionRegistry functions) {
    Publisher publisher = new Publisher(functions);
    functions.registerBuiltIn(
        "sync_publish",
        new ScalarFunction(
            SqlType.BOOLEAN,
            Collections.nCopies(4, SqlType.TEXT),
            3,
            Set.of(Trait.VOLATILE, Trait.TRANSACTIONAL),
            a -> publish(a, functions)));
    functions.registerBuiltIn(
        "sync_receive",
        ScalarFunction.of(
            SqlType.BYTES,
            List.of(SqlType.BYTES),
            a -> Receiver.receive(statement(a), (byte[]) a.get(0), publisher),
            Trait.VOLATILE,
            Trait.TRANSACTIONAL));
    functions.registerBuiltIn(
        "sync_grant",
        ScalarFunction.of(
            SqlType.BIGINT,
            List.of(SqlType.TEXT, SqlType.TEXT, SqlType.TEXT),
            BaseFunctions::grant,
            Trait.VARIADIC,
            Trait.VOLATILE,
            Trait.TRANSACTIONAL));
  }

  private static long grant(Arguments a) {
    List<String> tables = IntStream.range(2, a.count()).mapToObj(a::text).toList();
    return new Registry(new Statements(statement(a))).grant(a.text(0), a.text(1), tables);
  }

  private static boolean publish(Arguments a, FunctionRegistry functions) {
    Statements statements = new Statements(statement(a));
    Address address = Address.of(a.text(1), statements.schema().typedName(a.text(2)));
    Publication.publish(
        statements, functions, a.text(0), address, a.count() > 3 ? a.text(3) : null);
    return true;
  }

  /// Background work has no user whose rights could be checked.
  private static StatementContext statement(Arguments a) {
    if (a.context() instanceof StatementContext context && context.identity().isLoggedIn()) {
      return context;
    }
    throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "sync functions need a session");
  }
}
