package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;

/// An object that belongs to a database and to none of its schemas. Its entry lies in `pg_catalog`.
public interface DatabaseObject extends Definition {
  /// Returns the id of the database.
  int database();

  /// Returns a copy with another name.
  DatabaseObject withName(String value);

  @Override
  default List<Dependency> dependencies() {
    return database() == DatabaseSettings.ID ? List.of() : List.of(Dependency.on(database()));
  }

  /// Returns the key under which the catalog finds such an object.
  static Catalog.Key key(EntryKind kind, int database, String name) {
    return new Catalog.Key(database, true, "\0" + kind + " " + name);
  }

  /// Returns the objects of a class in all databases.
  static <T extends DatabaseObject> List<T> all(Catalog catalog, Class<T> kind) {
    List<T> found = new ArrayList<>();
    for (int id : catalog.dependents(Namespace.PG_CATALOG.id()).keySet()) {
      Definition each = requireNonNull(catalog.find(id)).definition();
      if (kind.isInstance(each)) {
        found.add(kind.cast(each));
      }
    }
    return found;
  }
}
