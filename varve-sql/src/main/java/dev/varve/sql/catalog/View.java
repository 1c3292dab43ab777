package dev.varve.sql.catalog;

import java.util.List;

/// A named query.
///
/// @param columns the leading columns of the query's result
/// @param securityBarrier whether the view is a barrier even for its owner and administrators
public record View(
    int id, String name, List<Column> columns, StoredQuery query, boolean securityBarrier)
    implements Definition {
  @Override
  public EntryKind kind() {
    return EntryKind.VIEW;
  }

  @Override
  public List<Dependency> dependencies() {
    return query.dependencies();
  }

  /// Returns this view under another name.
  public View withName(String value) {
    return new View(id, value, columns, query, securityBarrier);
  }

  /// Returns this view with other columns.
  public View withColumns(List<Column> value) {
    return new View(id, name, value, query, securityBarrier);
  }

  /// Returns this view with another query.
  public View withQuery(StoredQuery value) {
    return new View(id, name, columns, value, securityBarrier);
  }

  /// Returns this view with `security_barrier` set or cleared.
  public View withSecurityBarrier(boolean on) {
    return new View(id, name, columns, query, on);
  }
}
