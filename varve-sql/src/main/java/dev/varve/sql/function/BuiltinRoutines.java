package dev.varve.sql.function;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.TypeRoutines;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import dev.varve.sql.type.UnsignedType;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The built-in functions and operators with the identifiers that they have in `pg_proc` and
/// `pg_operator`. These can differ between releases.
public final class BuiltinRoutines {
  /// One signature.
  ///
  /// @param function null for one of the [TypeRoutines]
  public record Routine(
      long oid,
      String name,
      List<Long> parameters,
      long result,
      @Nullable ScalarFunction function) {
    /// Describes a function.
    public Routine(long oid, String name, ScalarFunction function) {
      this(
          oid,
          name,
          function.parameters().stream().map(BuiltinRoutines::typeOid).toList(),
          typeOid(function.result()),
          function);
    }

    /// Returns whether the name is a symbol.
    public boolean isOperator() {
      return !Character.isJavaIdentifierStart(name.charAt(0));
    }
  }

  private static final long FIRST = 5100;
  private static final Map<Long, Routine> BY_OID = new LinkedHashMap<>();

  static {
    for (TypeRoutines.Signature each : TypeRoutines.all()) {
      BY_OID.put(
          each.oid(), new Routine(each.oid(), each.name(), each.parameters(), each.result(), null));
    }
    for (String name : new TreeSet<>(BuiltinIndex.names())) {
      for (ScalarFunction function : BuiltinIndex.overloads(name)) {
        add(name, function);
      }
    }
    // The executor has the comparisons and the arithmetic of numbers, so they have no body.
    for (SqlType type : Types.all()) {
      for (String symbol : List.of("=", "<>", "<", "<=", ">", ">=")) {
        add(symbol, ScalarFunction.of(SqlType.BOOLEAN, List.of(type, type), _ -> null));
      }
      if (type.isNumeric() && !(type.definition() instanceof UnsignedType)) {
        for (String symbol : List.of("+", "-", "*", "/", "%")) {
          add(symbol, ScalarFunction.of(type, List.of(type, type), _ -> null));
        }
      }
    }
  }

  private static void add(String name, ScalarFunction function) {
    long oid = FIRST + BY_OID.size();
    BY_OID.put(oid, new Routine(oid, name, function));
  }

  private static final Map<String, List<Routine>> BY_NAME =
      BY_OID.values().stream().collect(Collectors.groupingBy(Routine::name));

  private BuiltinRoutines() {}

  /// Returns all signatures.
  public static Collection<Routine> all() {
    return Collections.unmodifiableCollection(BY_OID.values());
  }

  /// Returns the signature with this identifier, or null.
  public static @Nullable Routine find(long oid) {
    return BY_OID.get(oid);
  }

  /// Returns the signatures with this name.
  public static List<Routine> named(String name) {
    return BY_NAME.getOrDefault(name, List.of());
  }

  /// Returns the identifier of a parameter's or a result's type.
  public static long typeOid(SqlType type) {
    return type.kind() == SqlType.Kind.NULL ? PgType.ANY : PgType.of(type).oid();
  }
}
