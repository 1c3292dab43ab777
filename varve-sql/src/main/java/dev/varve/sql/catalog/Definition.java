package dev.varve.sql.catalog;

import java.util.List;

/// The part of an [Entry] that depends on its kind. A new kind of object needs an implementation, a
/// constant in [EntryKind] and its two cases in [EntryCodec]. Schemas, locking, `DROP` and
/// `COMMENT` then work for it.
public interface Definition {
  /// Returns the id, which no other entry or space has had, and which `ALTER` keeps.
  int id();

  /// Returns the name without the schema.
  String name();

  /// Returns the kind.
  EntryKind kind();

  /// Returns the columns, if the object has any.
  default List<Column> columns() {
    return List.of();
  }

  /// Returns the entries that the object needs, apart from its schema and its columns' types.
  default List<Dependency> dependencies() {
    return List.of();
  }

  /// Returns the key ranges that are deleted with the object.
  default List<Space> spaces() {
    return List.of();
  }
}
