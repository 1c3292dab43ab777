package dev.varve.sql.catalog;

import java.util.List;

/// What SQL calls a schema: a named group of entries.
///
/// @param database the id of its database
public record Namespace(int id, String name, int database) implements Definition {
  /// The id that stands for the parent of all schemas.
  public static final int ROOT = 0;

  /// The schema that a new database starts with. It can be renamed or dropped.
  public static final Namespace PUBLIC = new Namespace(-1, "public");

  /// The schema of built-in types, functions and PostgreSQL's system tables.
  public static final Namespace PG_CATALOG = new Namespace(-2, "pg_catalog");

  /// The schema of the standard's system tables.
  public static final Namespace INFORMATION_SCHEMA = new Namespace(-3, "information_schema");

  /// The schemas that are not entries.
  public static final List<Namespace> SYSTEM = List.of(PG_CATALOG, INFORMATION_SCHEMA);

  /// The name by which each session knows its own temporary schema.
  public static final String TEMPORARY = "pg_temp";

  private static final String TEMPORARY_PREFIX = TEMPORARY + "_";

  private Namespace(int id, String name) {
    this(id, name, DatabaseSettings.ID);
  }

  /// Returns the key under which the catalog finds a database's schema.
  public static Catalog.Key key(int database, String name) {
    return new Catalog.Key(database, false, name);
  }

  /// Returns the schema for one session's temporary objects.
  public static Namespace temporary(int id, int database) {
    return new Namespace(id, TEMPORARY_PREFIX + id, database);
  }

  /// Returns whether the schema belongs to a session.
  public boolean isTemporary() {
    return name.startsWith(TEMPORARY_PREFIX);
  }

  /// Returns whether the schema is built in and cannot change.
  public boolean isSystem() {
    return id < PUBLIC.id;
  }

  @Override
  public List<Dependency> dependencies() {
    return database == DatabaseSettings.ID ? List.of() : List.of(Dependency.on(database));
  }

  @Override
  public EntryKind kind() {
    return EntryKind.SCHEMA;
  }
}
