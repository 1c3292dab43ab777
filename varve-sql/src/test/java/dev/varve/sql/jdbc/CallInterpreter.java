package dev.varve.sql.jdbc;

import dev.varve.sql.script.Script;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Evaluates the Java-like calls of one script section on the interfaces of `java.sql`.
final class CallInterpreter implements Script.Interpreter {
  private static final Pattern TOKEN =
      Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|-?\\d+L?|\\w+|\\S");
  private static final List<String> PACKAGES =
      List.of("java.sql.", "java.lang.", "java.time.", "java.math.", "java.util.");

  private final String url;
  private final List<Connection> connections = new ArrayList<>();
  private final Map<String, Object> variables = new HashMap<>();
  private final Deque<String> tokens = new ArrayDeque<>();

  /// Connects, and defines the connection `c` and its statement `s`.
  CallInterpreter(String url) throws SQLException {
    this.url = url;
    Connection connection = connect();
    variables.put("c", connection);
    variables.put("s", connection.createStatement());
  }

  private Connection connect() throws SQLException {
    connections.add(DriverManager.getConnection(url));
    return connections.getLast();
  }

  /// Returns the text of the call's result or failure. A mistake in the call itself is thrown.
  @Override
  public String run(Script.Step step)
      throws ReflectiveOperationException, IOException, SQLException {
    return run(step.call(), step.isUnordered());
  }

  private String run(String call, boolean unordered)
      throws ReflectiveOperationException, IOException, SQLException {
    tokens.clear();
    TOKEN.matcher(call).results().map(MatchResult::group).forEach(tokens::add);
    String variable = call.matches("\\w+ = .*") ? tokens.remove() : null;
    accept("=");
    try {
      Object value = expression();
      if (!tokens.isEmpty()) {
        throw new IllegalArgumentException("unexpected " + tokens.peek());
      }
      variables.put(variable, value);
      return ScriptValues.show(
          unordered && value instanceof List<?> rows
              ? rows.stream().sorted(Comparator.comparing(Object::toString)).toList()
              : value);
    } catch (InvocationTargetException e) {
      variables.remove(variable);
      return ScriptValues.showFailure(e.getCause());
    } catch (SQLException e) {
      variables.remove(variable);
      return ScriptValues.showFailure(e);
    }
  }

  private boolean accept(String token) {
    return token.equals(tokens.peek()) && tokens.remove() != null;
  }

  private void expect(String token) {
    if (!accept(token)) {
      throw new IllegalArgumentException("expected " + token + ", found " + tokens.peek());
    }
  }

  private Object expression() throws ReflectiveOperationException, IOException, SQLException {
    Object value = operand();
    while (accept(".")) {
      String name = tokens.remove();
      expect("(");
      value = call(value, name, list(")"));
    }
    return value;
  }

  private List<Object> list(String end)
      throws ReflectiveOperationException, IOException, SQLException {
    List<Object> items = new ArrayList<>();
    while (!accept(end)) {
      if (!items.isEmpty()) {
        expect(",");
      }
      items.add(expression());
    }
    return items;
  }

  private Object operand() throws ReflectiveOperationException, IOException, SQLException {
    String token = tokens.remove();
    if (token.startsWith("\"")) {
      return token.substring(1, token.length() - 1).translateEscapes();
    } else if (token.matches("-?\\d+")) {
      return Integer.valueOf(token);
    } else if (token.matches("-?\\d+L")) {
      return Long.valueOf(token.replace("L", ""));
    } else if (token.matches("true|false")) {
      return Boolean.valueOf(token);
    } else if (token.equals("null")) {
      return null;
    } else if (token.equals("[")) {
      List<Object> items = list("]");
      return items.stream().allMatch(String.class::isInstance)
          ? items.toArray(String[]::new)
          : items.stream().mapToInt(Integer.class::cast).toArray();
    } else if (variables.containsKey(token)) {
      return variables.get(token);
    } else if (accept("(")) {
      List<Object> text = list(")");
      return token.equals("connect")
          ? connect()
          : ScriptValues.create(token, text.isEmpty() ? "" : (String) text.getFirst());
    }
    Class<?> type = type(token);
    expect(".");
    String member = tokens.remove();
    return member.equals("class") ? type : type.getField(member).get(null);
  }

  private static Class<?> type(String name) {
    return PACKAGES.stream()
        .<Class<?>>map(
            prefix ->
                Class.forName(
                    (prefix.equals("java.sql.") ? Connection.class : Object.class).getModule(),
                    prefix + name))
        .filter(Objects::nonNull)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown variable or class " + name));
  }

  private static Object call(Object target, String name, List<Object> arguments)
      throws ReflectiveOperationException, SQLException {
    if (target instanceof ResultSet rows && name.matches("rows|row|labels")) {
      return read(rows, name, arguments);
    }
    Class<?> type =
        target instanceof Blob
            ? Blob.class
            : target instanceof Clob
                ? Clob.class
                : ScriptValues.jdbcInterface(target).orElseThrow();
    List<Method> methods =
        Stream.of(type.getMethods())
            .filter(method -> method.getName().equals(name) && accepts(method, arguments))
            .toList();
    if (methods.size() != 1) {
      throw new IllegalArgumentException("expected one method " + name + ", found " + methods);
    }
    Object result = methods.getFirst().invoke(target, arguments.toArray());
    return methods.getFirst().getReturnType() == void.class ? ScriptValues.OK : result;
  }

  private static boolean accepts(Method method, List<Object> arguments) {
    Class<?>[] types = method.getParameterTypes();
    return types.length == arguments.size()
        && IntStream.range(0, types.length)
            .allMatch(
                i ->
                    arguments.get(i) == null
                        ? !types[i].isPrimitive()
                        : MethodType.methodType(types[i])
                            .wrap()
                            .returnType()
                            .isInstance(arguments.get(i)));
  }

  /// The scripts' own methods: `row()` moves to the next row, `labels()` lists the columns, and
  /// `rows(label...)` reads the remaining rows as strings.
  private static Object read(ResultSet rows, String name, List<Object> chosen) throws SQLException {
    if (name.equals("row")) {
      return rows.next() ? rows : null;
    }
    List<Integer> columns = new ArrayList<>();
    for (Object label : chosen) {
      columns.add(rows.findColumn((String) label));
    }
    List<String> labels = new ArrayList<>();
    for (int i = 1; chosen.isEmpty() && i <= rows.getMetaData().getColumnCount(); i++) {
      columns.add(i);
      labels.add(rows.getMetaData().getColumnLabel(i));
    }
    if (name.equals("labels")) {
      return labels;
    }
    List<List<String>> all = new ArrayList<>();
    while (rows.next()) {
      all.add(new ArrayList<>());
      for (int column : columns) {
        all.getLast().add(rows.getString(column));
      }
    }
    return all;
  }

  @Override
  public void close() throws SQLException {
    for (Connection connection : connections) {
      connection.close();
    }
  }
}
