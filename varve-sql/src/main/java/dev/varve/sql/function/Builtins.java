package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.SESSION;
import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.RoutineType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects the built-in functions of one [FunctionGroup].
public final class Builtins {
  public final Map<String, List<ScalarFunction>> table = new HashMap<>();

  /// Whether the functions get [ScalarFunction.Trait#SESSION] unless they are deterministic.
  private final boolean ofSession;

  public Builtins(boolean ofSession) {
    this.ofSession = ofSession;
  }

  static void addGeneral(Builtins table) {
    table.addGeneral();
  }

  private void addGeneral() {
    add("nullif(any, any) any", Builtins::nullIf, ACCEPTS_NULL);
    add(
        "greatest(any) any",
        a -> present(a).max(Values::compare).orElse(null),
        VARIADIC,
        ACCEPTS_NULL);
    add(
        "least(any) any",
        a -> present(a).min(Values::compare).orElse(null),
        VARIADIC,
        ACCEPTS_NULL);
    add("varve_slot(any) integer", a -> (long) HashSlots.of(a.get(0)));
    add("last_insert_id() bigint", a -> a.context().lastInsertId(), STABLE, SESSION);

    add(
        "current_database current_catalog() text",
        a -> a.context().schema().database().name(),
        SESSION);
  }

  /// Adds a function declared as `name alias(type, optional?) result`. A type may also be `any`,
  /// the name of a [PseudoType], or an array such as `text[]`.
  public void add(String declaration, ScalarFunction.Body body, ScalarFunction.Trait... traits) {
    int open = declaration.indexOf('(');
    int close = declaration.indexOf(')');
    List<SqlType> parameters = new ArrayList<>();
    int required = 0;
    for (String parameter : declaration.substring(open + 1, close).split(",", -1)) {
      if (!parameter.isEmpty()) {
        parameters.add(type(parameter.replace("?", "").strip()));
        required += parameter.endsWith("?") ? 0 : 1;
      }
    }
    Set<ScalarFunction.Trait> all = new HashSet<>(List.of(traits));
    if (ofSession && (all.contains(STABLE) || all.contains(VOLATILE))) {
      all.add(SESSION);
    }
    if (all.contains(VOLATILE) && !all.contains(SESSION)) {
      all.add(ScalarFunction.Trait.INDEPENDENT);
    }
    ScalarFunction function =
        new ScalarFunction(
            type(declaration.substring(close + 2)), parameters, required, Set.copyOf(all), body);
    for (String name : declaration.substring(0, open).split(" ", -1)) {
      table.computeIfAbsent(name, _ -> new ArrayList<>()).add(function);
    }
  }

  public static SqlType type(String name) {
    if (name.equals("void")) {
      return RoutineType.VOID;
    }
    if (name.endsWith("[]")) {
      return type(name.substring(0, name.length() - 2)).array();
    }
    SqlType placeholder =
        switch (name) {
          case "any" -> SqlType.NULL;
          case "anyrange" -> PseudoType.ANY_RANGE;
          case "anymultirange" -> PseudoType.ANY_MULTIRANGE;
          default -> PseudoType.named(name);
        };
    return placeholder != null ? placeholder : SqlType.named(name, List.of());
  }

  public static Stream<Object> present(Arguments a) {
    return Arrays.stream(a.values()).filter(Objects::nonNull);
  }

  public static SqlException invalid(String message) {
    return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
  }

  /// Rejects a result that would exceed the size limit or the memory, before it is built.
  public static void checkSize(Arguments a, long size) {
    checkSize(a.context(), size);
  }

  public static void checkSize(FunctionContext context, long size) {
    if (size > SqlType.VALUE_BYTES_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "the result would exceed the limit of 64 MiB for one value");
    }
    context.chargeScratch(size);
  }

  private static @Nullable Object nullIf(Arguments a) {
    return a.values()[0] != null && a.values()[1] != null && Values.compare(a.get(0), a.get(1)) == 0
        ? null
        : a.values()[0];
  }
}
