package dev.varve.sql.catalog;

import java.util.LinkedHashMap;
import java.util.Map;

/// The key of a row of `pg_description`.
///
/// @param column 0 for the whole object
public record CommentKey(long catalog, long object, long column) {
  /// Returns the parts of an entry that can have a [comment][Entry#comments], by their keys.
  public static Map<CommentKey, String> partsOf(Entry entry) {
    Map<CommentKey, String> parts = new LinkedHashMap<>();
    String catalog = Oids.catalogOf(entry.kind());
    if (catalog == null) {
      return parts;
    }
    parts.put(in(catalog, Oids.of(entry), 0), Entry.SELF);
    Definition definition = entry.definition();
    for (int i = 0; i < definition.columns().size(); i++) {
      parts.put(
          in("pg_class", Oids.of(entry.id()), Oids.attnum(definition, i)),
          Entry.part(definition.columns().get(i)));
    }
    if (definition instanceof Table table) {
      table
          .indexes()
          .forEach(index -> parts.put(in("pg_class", Oids.of(index), 0), Entry.part(index)));
    }
    for (PgConstraint each : PgConstraint.of(entry)) {
      parts.put(in("pg_constraint", each.oid(), 0), Entry.constraintPart(each.name()));
    }
    return parts;
  }

  private static CommentKey in(String catalog, long object, int column) {
    return new CommentKey(SystemTable.named(catalog).oid(), object, column);
  }
}
