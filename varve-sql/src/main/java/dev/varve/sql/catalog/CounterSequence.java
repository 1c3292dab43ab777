package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import org.jspecify.annotations.Nullable;

/// The sequence that the system tables show for a column that uses its table's counter: an
/// `AUTO_INCREMENT` column, or an upgraded serial column. A dump declares it as an identity, and so
/// keeps its position. It has no entry, so statements can only read it and move it forward.
public record CounterSequence(Entry entry, Table table, Column column) {
  /// Returns null unless the entry is a table with such a column.
  public static @Nullable CounterSequence of(Entry entry) {
    if (entry.definition() instanceof Table table) {
      for (Column column : table.columns()) {
        if (column.isIdentity() && column.sequenceId() == 0) {
          return new CounterSequence(entry, table, column);
        }
      }
    }
    return null;
  }

  /// Returns the one with this identifier, or null.
  public static @Nullable CounterSequence find(Schema schema, long oid) {
    for (Entry entry : Oids.owners(schema, oid)) {
      if (Oids.ofRule(entry.id()) == oid) {
        return of(entry);
      }
    }
    return null;
  }

  /// Returns the one with this name, or null if there is none or a relation has the name.
  public static @Nullable CounterSequence find(Schema schema, Name name) {
    if (!name.text().contains("_seq") || schema.findOccupant(false, name) != null) {
      return null;
    }
    for (Entry entry : schema.entries()) {
      CounterSequence counter = of(entry);
      if (counter != null
          && counter.name(schema).equals(name.text())
          && (name.schema() == null
              ? schema.isOnPath(entry)
              : name.schema().equals(schema.namespace(entry).name()))) {
        return counter;
      }
    }
    return null;
  }

  /// Returns the name as SQL text, with its schema if the search path would not find it.
  public String displayName(Schema schema) {
    return new Name(
            schema.isOnPath(entry) ? null : schema.namespace(entry).name(), name(schema), -1)
        .sql();
  }

  /// Returns the identifier, which a view would use for its rule.
  public long oid() {
    return Oids.ofRule(entry.id());
  }

  /// Returns a name that no relation of the table's schema has.
  public String name(Schema schema) {
    String stem = table.name() + "_" + column.name();
    stem = stem.substring(0, Math.min(stem.length(), Parser.MAX_NAME_LENGTH - 16)) + "_seq";
    String name = stem;
    for (int i = 1;
        schema.catalog().find(new Catalog.Key(entry.namespace(), false, name)) != null;
        i++) {
      name = stem + i;
    }
    return name;
  }
}
