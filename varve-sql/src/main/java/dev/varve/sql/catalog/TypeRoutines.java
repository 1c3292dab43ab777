package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.RowType;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The functions by which `pg_type` says how a type is read and written. Clients tell arrays and
/// rows from other types by them. No statement can call them.
public final class TypeRoutines {
  /// A function, with the identifiers of its parameters' and its result's types.
  public record Signature(long oid, String name, List<Long> parameters, long result) {}

  /// The function that stands for subscripting an array.
  public static final String SUBSCRIPT = "array_subscript_handler";

  private static final long FIRST = 4200;
  private static final long BYTES = 17;
  private static final long INTEGER = 23;
  private static final long OID = 26;
  private static final long CSTRING = 2275;
  private static final long ANY_ARRAY = 2277;
  private static final long ANY_ENUM = 3500;
  private static final Map<String, Signature> BY_NAME = new LinkedHashMap<>();

  static {
    add(SUBSCRIPT, PgType.INTERNAL, PgType.INTERNAL, List.of());
    addAll("array_", ANY_ARRAY, List.of(OID, INTEGER));
    addAll("record_", PgType.of(RowType.RECORD).oid(), List.of(OID, INTEGER));
    addAll("domain_", PgType.ANY, List.of(OID, INTEGER));
    addAll("enum_", ANY_ENUM, List.of(OID));
    for (PgType type : PgType.values()) {
      addAll(type.functionPrefix(), type.oid(), List.of());
    }
    PgType.PSEUDO.forEach((oid, name) -> addAll(name + "_", oid, List.of()));
  }

  private TypeRoutines() {}

  private static void addAll(String prefix, long type, List<Long> context) {
    add(prefix + "in", CSTRING, type, context);
    add(prefix + "out", type, CSTRING, List.of());
    add(prefix + "recv", PgType.INTERNAL, type, context);
    add(prefix + "send", type, BYTES, List.of());
  }

  private static void add(String name, long from, long to, List<Long> context) {
    List<Long> parameters = Stream.concat(Stream.of(from), context.stream()).toList();
    BY_NAME.putIfAbsent(name, new Signature(FIRST + BY_NAME.size(), name, parameters, to));
  }

  /// Returns all functions.
  public static Collection<Signature> all() {
    return Collections.unmodifiableCollection(BY_NAME.values());
  }

  /// Returns the identifier of a function.
  public static long oid(String name) {
    return requireNonNull(BY_NAME.get(name), name).oid;
  }
}
