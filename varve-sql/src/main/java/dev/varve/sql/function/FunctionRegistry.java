package dev.varve.sql.function;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The scalar functions of one database: the built-in ones and those that the application adds.
///
/// @threads safe
public final class FunctionRegistry {
  private static final long IMPOSSIBLE = Integer.MAX_VALUE;

  private final Map<String, List<ScalarFunction>> added = new ConcurrentHashMap<>();

  /// Creates a registry of the built-in functions.
  public FunctionRegistry() {}

  /// Adds a function or an overload. Its results are converted to the declared type.
  public synchronized void register(String name, ScalarFunction function) {
    String key = name.toLowerCase(Locale.ROOT);
    List<ScalarFunction> overloads = new ArrayList<>(overloads(key));
    if (overloads.stream().anyMatch(f -> f.parameters().equals(function.parameters()))) {
      throw new SqlException(
          SqlState.DUPLICATE_FUNCTION,
          "function " + signature(key, function.parameters()) + " already exists");
    }
    overloads.add(
        new ScalarFunction(
            function.result(),
            function.parameters(),
            function.required(),
            function.traits(),
            a -> guarded(key, function, a)));
    added.put(key, List.copyOf(overloads));
  }

  private static @Nullable Object guarded(
      String name, ScalarFunction function, Arguments arguments) {
    try {
      return Casts.assign(Values.of(function.body().apply(arguments)), arguments.resultType());
    } catch (SqlException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new SqlException(
          SqlState.EXTERNAL_ROUTINE_EXCEPTION, "function " + name + " failed: " + e, e);
    }
  }

  /// Returns whether a function or operator has this name.
  public boolean contains(String name) {
    return !overloads(name).isEmpty();
  }

  /// Returns the sorted names of all functions, without operators.
  public Set<String> names() {
    Set<String> names = new TreeSet<>(Builtins.ALL.keySet());
    names.addAll(added.keySet());
    names.removeIf(name -> !isWord(name));
    return names;
  }

  /// Returns whether a function of this name can return a different value on every call.
  public boolean isVolatile(String name) {
    return overloads(name).stream()
        .anyMatch(f -> f.traits().contains(ScalarFunction.Trait.VOLATILE));
  }

  private List<ScalarFunction> overloads(String name) {
    return added.getOrDefault(name, Builtins.ALL.getOrDefault(name, List.of()));
  }

  /// Chooses the overload that needs the least conversion; on a tie, the first registered.
  public BoundFunction resolve(String name, List<SqlType> arguments) {
    ScalarFunction best = null;
    long least = IMPOSSIBLE;
    for (ScalarFunction candidate : overloads(name)) {
      long cost = candidate.accepts(arguments.size()) ? 0 : IMPOSSIBLE;
      for (int i = 0; i < arguments.size() && cost < least; i++) {
        cost += cost(arguments.get(i), candidate.parameter(i));
      }
      if (cost < least) {
        best = candidate;
        least = cost;
      }
    }
    if (best == null) {
      throw undefined(name, arguments);
    }
    boolean generic = best.result().kind() == Kind.NULL;
    SqlType result = generic ? commonType(name, best, arguments) : best.result();
    List<SqlType> parameters = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      parameters.add(
          best.parameter(i).kind() != Kind.NULL
              ? best.parameter(i)
              : generic ? result : arguments.get(i));
    }
    return new BoundFunction(best, result, parameters, arguments);
  }

  private static long cost(SqlType from, SqlType to) {
    if (from.kind() == to.kind() || from.kind() == Kind.NULL) {
      return 0;
    }
    if (to.kind() == Kind.NULL) {
      return 10;
    }
    if (from.kind() == Kind.TEXT) {
      return 30;
    }
    if (SqlType.common(from, to) == null) {
      return IMPOSSIBLE;
    }
    int widening = to.kind().compareTo(from.kind());
    return widening > 0
        ? widening
        : from.isInteger() || to.kind() == Kind.TIMESTAMP ? 20 : IMPOSSIBLE;
  }

  /// Text mixed with another type is read as that type, as a quoted literal would be.
  private static SqlType commonType(String name, ScalarFunction function, List<SqlType> arguments) {
    SqlType common = SqlType.NULL;
    for (int i = 0; i < arguments.size(); i++) {
      SqlType next = function.parameter(i).kind() == Kind.NULL ? arguments.get(i) : SqlType.NULL;
      SqlType merged = SqlType.common(common, next);
      if (merged == null && common.kind() != Kind.TEXT && next.kind() != Kind.TEXT) {
        throw new SqlException(
            SqlState.DATATYPE_MISMATCH, name + " cannot combine " + common + " and " + next);
      }
      common =
          merged != null ? merged : SqlType.of((common.kind() == Kind.TEXT ? next : common).kind());
    }
    return common;
  }

  private SqlException undefined(String name, List<SqlType> arguments) {
    String hint =
        overloads(name).isEmpty()
            ? Names.suggest(name, names())
            : overloads(name).stream()
                .map(f -> signature(name, f.parameters()).replace("unknown", "any"))
                .collect(Collectors.joining(" or ", "; expected ", ""));
    return new SqlException(
        SqlState.UNDEFINED_FUNCTION,
        (isWord(name) ? "function " : "operator ")
            + signature(name, arguments)
            + " does not exist"
            + hint);
  }

  private static boolean isWord(String name) {
    return !name.isEmpty() && Character.isJavaIdentifierStart(name.charAt(0));
  }

  private static String signature(String name, List<SqlType> types) {
    return types.stream().map(SqlType::name).collect(Collectors.joining(", ", name + "(", ")"));
  }
}
