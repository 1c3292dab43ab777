package dev.varve.sql.function;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.WorkMeter;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A function resolved for the argument types of one call site.
public final class BoundFunction {
  /// The functions whose first argument may be `StreamedBytes`.
  private static final Set<String> STREAMING =
      Set.of(
          "length",
          "len",
          "octet_length",
          "bit_length",
          "substr",
          "substring",
          "get_byte",
          "md5",
          "sha224",
          "sha256",
          "sha384",
          "sha512",
          "crc32",
          "crc32c");

  private final ScalarFunction function;
  private final SqlType type;
  private final List<SqlType> parameterTypes;
  private final boolean strict;
  private int routine;
  private final boolean[] converts;
  private final List<SqlType> argumentTypes;

  /// Creates a call that converts its arguments to the parameters' types.
  public BoundFunction(
      ScalarFunction function,
      SqlType type,
      List<SqlType> parameterTypes,
      List<SqlType> argumentTypes) {
    this.function = function;
    this.type = type;
    this.argumentTypes = List.copyOf(argumentTypes);
    this.parameterTypes = List.copyOf(parameterTypes);
    strict = !function.traits().contains(ScalarFunction.Trait.ACCEPTS_NULL);
    converts = new boolean[parameterTypes.size()];
    for (int i = 0; i < converts.length; i++) {
      converts[i] = !parameterTypes.get(i).equals(argumentTypes.get(i));
    }
  }

  /// Returns a call of a function that has no name in the registry, with arguments that already
  /// have the parameters' types.
  public static BoundFunction of(
      SqlType result,
      List<SqlType> parameters,
      ScalarFunction.Body body,
      ScalarFunction.Trait... traits) {
    return new BoundFunction(
        ScalarFunction.of(result, parameters, body, traits), result, parameters, parameters);
  }

  /// Returns a call of the user's routine with this id, whose arguments have the given types.
  public static BoundFunction ofRoutine(int id, ScalarFunction function) {
    BoundFunction bound =
        new BoundFunction(
            function, function.result(), function.parameters(), function.parameters());
    bound.routine = id;
    return bound;
  }

  /// Returns the id of the user's routine that is called, or 0.
  public int routine() {
    return routine;
  }

  /// Returns whether this is a built-in function of a name, and not one that the application added.
  public boolean isBuiltIn(String name) {
    for (ScalarFunction each : BuiltinIndex.overloads(name)) {
      if (each.body() == function.body()) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether this function of a name reads its only `bytea` a piece at a time.
  public boolean streams(String name) {
    return STREAMING.contains(name)
        && parameterTypes.stream().skip(1).allMatch(SqlType::isInteger)
        && isBuiltIn(name);
  }

  /// Returns the overload that was chosen.
  public ScalarFunction overload() {
    return function;
  }

  /// Returns the call of a variadic function with its last argument repeated or left out.
  public BoundFunction withArgumentCount(int count) {
    return new BoundFunction(
        function, type, resized(parameterTypes, count), resized(argumentTypes, count));
  }

  private static List<SqlType> resized(List<SqlType> types, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> types.get(Math.min(i, types.size() - 1)))
        .toList();
  }

  /// Returns the result type.
  public SqlType type() {
    return type;
  }

  /// Returns the type to which each argument is converted.
  public List<SqlType> parameterTypes() {
    return parameterTypes;
  }

  /// Returns the type of each argument before its conversion.
  public List<SqlType> argumentTypes() {
    return argumentTypes;
  }

  /// Returns whether equal arguments always give the same result.
  public boolean deterministic() {
    return !function.traits().contains(ScalarFunction.Trait.VOLATILE)
        && !function.traits().contains(ScalarFunction.Trait.STABLE);
  }

  /// Returns whether equal arguments give the same result within one statement, as `now()` does.
  public boolean stable() {
    return !function.traits().contains(ScalarFunction.Trait.VOLATILE);
  }

  /// Calls the function. The arguments are converted in place.
  public @Nullable Object call(FunctionContext context, @Nullable Object[] arguments) {
    long steps = 0;
    for (int i = 0; i < converts.length; i++) {
      if (strict && arguments[i] == null) {
        return null;
      }
      Object argument = arguments[i];
      steps += WorkMeter.steps(argument);
      if (converts[i] && argument != null) {
        arguments[i] =
            Casts.convert(argument, argumentTypes.get(i), parameterTypes.get(i), false, context);
      }
    }
    WorkMeter.spendIfLarge(steps);
    return function.body().apply(new Arguments(context, type, arguments, parameterTypes));
  }
}
