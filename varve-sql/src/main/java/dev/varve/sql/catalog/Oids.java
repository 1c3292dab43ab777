package dev.varve.sql.catalog;

import java.util.Map;

/// The object identifiers by which PostgreSQL's clients know entries. They follow from the ids, so
/// they stay the same while an object exists.
public final class Oids {
  private static final long FIRST = 16_384;

  /// The identifiers of each id: the entry, an index, a type and its array type.
  private static final int STRIDE = 4;

  private static final Map<Integer, Long> SCHEMAS =
      Map.of(
          Namespace.PUBLIC.id(), 2200L,
          Namespace.PG_CATALOG.id(), 11L,
          Namespace.INFORMATION_SCHEMA.id(), 12L);

  /// The identifiers that PostgreSQL gives its system tables.
  public static final Map<String, Long> SYSTEM_TABLES =
      Map.ofEntries(
          Map.entry("pg_type", 1247L),
          Map.entry("pg_attribute", 1249L),
          Map.entry("pg_class", 1259L),
          Map.entry("pg_database", 1262L),
          Map.entry("pg_sequence", 2224L),
          Map.entry("pg_am", 2601L),
          Map.entry("pg_attrdef", 2604L),
          Map.entry("pg_constraint", 2606L),
          Map.entry("pg_description", 2609L),
          Map.entry("pg_index", 2610L),
          Map.entry("pg_inherits", 2611L),
          Map.entry("pg_namespace", 2615L),
          Map.entry("pg_rewrite", 2618L),
          Map.entry("pg_collation", 3456L),
          Map.entry("pg_enum", 3501L));

  private Oids() {}

  /// Returns the identifier of a schema or a relation.
  public static long of(int id) {
    return SCHEMAS.getOrDefault(id, FIRST + (long) STRIDE * id);
  }

  /// Returns the identifier of an index.
  public static long of(Index index) {
    return of(index.id()) + 1;
  }

  /// Returns the identifier of a type, or of a relation's row type. The next one is its array's.
  public static long ofType(int id) {
    return of(id) + 2;
  }

  /// Returns the identifier of a built-in function, which lies above those of entries.
  public static long ofFunction(String name) {
    return (1L << 31) + (name.hashCode() & Integer.MAX_VALUE);
  }

  /// Returns the id from which an identifier follows, or 0.
  public static int id(long oid) {
    for (Map.Entry<Integer, Long> schema : SCHEMAS.entrySet()) {
      if (schema.getValue() == oid) {
        return schema.getKey();
      }
    }
    return oid < FIRST || oid > Integer.MAX_VALUE ? 0 : (int) ((oid - FIRST) / STRIDE);
  }
}
