package dev.varve.sql.catalog;

/// The record of `CREATE EXTENSION`. Its name is unique in the whole database.
public record InstalledExtension(int id, String name) implements Definition {
  static Catalog.Key key(String name) {
    return new Catalog.Key(Namespace.ROOT, true, "extension " + name);
  }

  @Override
  public EntryKind kind() {
    return EntryKind.EXTENSION;
  }
}
