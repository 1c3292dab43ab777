package dev.varve.sql.pgcatalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Index;
import java.util.Map;
import java.util.TreeMap;

/// The rows of `pg_am`. All tables have the method `heap`, whatever their engine.
final class AccessMethods {
  static final long HEAP = 2;
  static final long BTREE = 403;

  /// PostgreSQL's methods with its identifiers, then Varve's kinds of index.
  private static final Map<String, Long> INDEX_METHODS =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("btree", BTREE),
              Map.entry("hash", 405L),
              Map.entry("gist", 783L),
              Map.entry("gin", 2742L),
              Map.entry("brin", 3580L),
              Map.entry("spgist", 4000L),
              Map.entry("text", 9901L),
              Map.entry("vector", 9902L),
              Map.entry("spatial", 9903L),
              Map.entry("geographic", 9904L),
              Map.entry("other", 9905L),
              Map.entry("hnsw", 9906L),
              Map.entry("ivfflat", 9907L),
              Map.entry("bloom", 9908L)));

  private AccessMethods() {}

  /// The kinds that an application registers share the method `other`.
  static long oid(Index index) {
    return oid(index.method());
  }

  static long oid(String method) {
    return INDEX_METHODS.getOrDefault(method, requireNonNull(INDEX_METHODS.get("other")));
  }

  static void rows(Rows rows) {
    rows.add("oid amname amtype", HEAP, "heap", "t");
    INDEX_METHODS.forEach((name, oid) -> rows.add("oid amname amtype", oid, name, "i"));
  }
}
