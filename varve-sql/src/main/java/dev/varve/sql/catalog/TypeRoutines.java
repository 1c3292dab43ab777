package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The functions by which `pg_type` says how a type is read and written. Clients tell arrays and
/// rows from other types by their names. No statement can call them.
public final class TypeRoutines {
  /// The function that stands for subscripting an array.
  public static final String SUBSCRIPT = "array_subscript_handler";

  private static final long FIRST = 4200;
  private static final Map<String, Long> OIDS = new LinkedHashMap<>();

  static {
    OIDS.put(SUBSCRIPT, FIRST);
    List<String> prefixes = new ArrayList<>(List.of("domain_", "enum_"));
    PgType.values().forEach(type -> prefixes.add(type.functionPrefix()));
    for (String prefix : prefixes) {
      for (String suffix : List.of("in", "out", "recv", "send")) {
        OIDS.putIfAbsent(prefix + suffix, FIRST + OIDS.size());
      }
    }
  }

  private TypeRoutines() {}

  /// Returns the identifier of each function by its name.
  public static Map<String, Long> all() {
    return Collections.unmodifiableMap(OIDS);
  }

  /// Returns the identifier of a function.
  public static long oid(String name) {
    return requireNonNull(OIDS.get(name), name);
  }
}
