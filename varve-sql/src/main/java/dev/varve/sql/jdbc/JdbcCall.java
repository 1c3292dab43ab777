package dev.varve.sql.jdbc;

import dev.varve.sql.session.Command;
import dev.varve.sql.syntax.Escapes;
import dev.varve.sql.type.SqlState;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.CallableStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A [CallableStatement]: a prepared statement whose first result row supplies the registered
/// output parameters, in order. It is a proxy, since each of the interface's getters is the result
/// set's getter of the same signature.
final class JdbcCall implements InvocationHandler {
  private static final String IS_PROCEDURE =
      "SELECT 1 FROM pg_proc p, parse_ident(?) AS n WHERE p.prokind = 'p'"
          + " AND p.proname = n[cardinality(n)] AND CASE cardinality(n) WHEN 1"
          + " THEN pg_function_is_visible(p.oid) ELSE p.pronamespace = (SELECT oid"
          + " FROM pg_namespace WHERE nspname = n[cardinality(n) - 1]) END";

  private final JdbcPreparedStatement statement;

  /// The call of a function, whose output parameters are not arguments; null for other statements.
  private final Escapes.@Nullable Call function;

  /// 1 if the first parameter is the `?` of `{? = call ...}`.
  private final int offset;

  private final NavigableSet<Integer> outputs = new TreeSet<>();
  private @Nullable ResultSet results;

  private JdbcCall(JdbcPreparedStatement statement, Escapes.@Nullable Call function) {
    this.statement = statement;
    this.function = function;
    statement.isCall = true;
    offset = function != null && function.hasResult() ? 1 : 0;
  }

  static CallableStatement prepare(JdbcConnection connection, String sql, boolean scrolls)
      throws SQLException {
    Escapes.Call call = Errors.call(() -> Escapes.call(sql));
    Escapes.Call function =
        call != null && (call.hasResult() || !isProcedure(connection, call.name())) ? call : null;
    String text = function == null ? sql : select(function, function.arguments());
    return (CallableStatement)
        Proxy.newProxyInstance(
            JdbcCall.class.getClassLoader(),
            new Class<?>[] {CallableStatement.class},
            new JdbcCall(connection.prepare(text, null, scrolls), function));
  }

  private static boolean isProcedure(JdbcConnection connection, String name) throws SQLException {
    return !connection.query(IS_PROCEDURE, name).isEmpty();
  }

  private static String select(Escapes.Call function, List<String> arguments) {
    return "SELECT * FROM " + function.name() + "(" + String.join(", ", arguments) + ") AS result";
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] given)
      throws Throwable {
    Object[] arguments = given == null ? new Object[0] : given.clone();
    String name = method.getName();
    Class<?>[] types = method.getParameterTypes();
    try {
      if (method.getDeclaringClass() == CallableStatement.class) {
        if (types.length > 0 && types[0] == String.class) {
          throw Errors.unsupported("named parameters");
        }
        return name.equals("registerOutParameter")
            ? register((Integer) arguments[0])
            : output(ResultSet.class.getMethod(name, types), arguments);
      }
      if (name.equals("equals")) {
        return proxy == arguments[0];
      }
      if (name.matches("unwrap|isWrapperFor") && ((Class<?>) arguments[0]).isInstance(proxy)) {
        return name.equals("unwrap") ? proxy : true;
      }
      if (name.matches("execute(Query|Update|LargeUpdate)?") && types.length == 0) {
        return execute(name);
      }
      if (name.startsWith("set") && types.length > 1) {
        arguments[0] = (Integer) arguments[0] - offset;
      }
      return method.invoke(statement, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private @Nullable Object register(int index) throws SQLException {
    statement.requireOpen();
    Errors.index("parameter", index, statement.parameterCount() + offset);
    outputs.add(index);
    return null;
  }

  private @Nullable Object output(Method getter, Object[] arguments)
      throws SQLException, ReflectiveOperationException {
    if (results == null) {
      throw Errors.of(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "there are no output values; register the parameters and execute the statement");
    }
    if (arguments.length > 0) {
      int index = (Integer) arguments[0];
      if (!outputs.contains(index)) {
        throw Errors.invalid("parameter " + index + " is not registered as an output");
      }
      arguments[0] = outputs.headSet(index, true).size();
    }
    return getter.invoke(results, arguments);
  }

  private Object execute(String method) throws SQLException {
    results = null;
    statement.start();
    List<@Nullable Object> values = new ArrayList<>();
    List<Integer> omitted = new ArrayList<>();
    for (int index = 1; index <= statement.parameterCount(); index++) {
      if (statement.isSet(index) || !outputs.contains(index + offset)) {
        values.add(statement.value(index));
      } else if (function == null) {
        values.add(null);
      } else {
        omitted.add(index);
      }
    }
    statement.run(commands(omitted), values.toArray(), null);
    if (!outputs.isEmpty()) {
      results = statement.takeFirstRow();
    }
    return switch (method) {
      case "execute" -> statement.advance();
      case "executeQuery" -> statement.firstResultSet();
      case "executeUpdate" -> Integer.valueOf(JdbcStatement.narrow(statement.finishUpdate()));
      default -> Long.valueOf(statement.finishUpdate());
    };
  }

  /// Returns the statement without the arguments that consist of one of these parameters.
  private List<Command> commands(List<Integer> omitted) throws SQLException {
    if (function == null || omitted.isEmpty()) {
      return statement.commands;
    }
    List<String> kept = new ArrayList<>();
    int index = 0;
    for (String argument : function.arguments()) {
      index += statement.connection.parse("SELECT " + argument).getFirst().parameterCount();
      if (!(argument.equals("?") && omitted.contains(index))) {
        kept.add(argument);
      }
    }
    return statement.connection.parse(select(function, kept));
  }
}
