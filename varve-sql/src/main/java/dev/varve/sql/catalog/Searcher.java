package dev.varve.sql.catalog;

/// A user other than an administrator, who finds names only in schemas on which it has `USAGE`.
///
/// @param committed the latest catalog, whose privileges also apply to an older snapshot
public record Searcher(String user, Accounts accounts, Catalog committed) implements Caller {
  @Override
  public boolean isAdministrator() {
    return false;
  }

  /// Returns whether the user may look into a schema of a transaction's catalog.
  boolean mayUse(Catalog catalog, Namespace namespace) {
    Entry entry = namespace.isSystem() ? null : catalog.find(namespace.id());
    return entry == null
        || namespace.isTemporary()
        || new Rights(catalog.onto(committed), this).allows(entry, Privilege.USAGE);
  }
}
