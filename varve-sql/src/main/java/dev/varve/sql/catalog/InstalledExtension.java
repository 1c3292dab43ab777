package dev.varve.sql.catalog;

/// The record of `CREATE EXTENSION`. Its name is unique in the whole database.
public record InstalledExtension(int id, String name, int database) implements Definition {
  static Catalog.Key key(int database, String name) {
    return new Catalog.Key(database, true, name);
  }

  @Override
  public EntryKind kind() {
    return EntryKind.EXTENSION;
  }
}
