package dev.varve.sql.catalog;

import java.util.List;

/// A named query.
///
/// @param columns the leading columns of the query's result
/// @param securityBarrier whether the view is a barrier even for its owner and administrators
/// @param securityInvoker whether it reads with the caller's privileges instead of its owner's
public record View(
    int id,
    String name,
    List<Column> columns,
    StoredQuery query,
    boolean securityBarrier,
    boolean securityInvoker,
    CheckOption checkOption)
    implements Definition {
  /// The conditions that a row written through the view must satisfy: none, the view's own, or also
  /// those of the views below it.
  public enum CheckOption {
    NONE,
    LOCAL,
    CASCADED
  }

  /// Creates a view without `CHECK OPTION`.
  public View(
      int id,
      String name,
      List<Column> columns,
      StoredQuery query,
      boolean securityBarrier,
      boolean securityInvoker) {
    this(id, name, columns, query, securityBarrier, securityInvoker, CheckOption.NONE);
  }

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
    return new View(id, value, columns, query, securityBarrier, securityInvoker, checkOption);
  }

  /// Returns this view with other columns.
  public View withColumns(List<Column> value) {
    return new View(id, name, value, query, securityBarrier, securityInvoker, checkOption);
  }

  /// Returns this view with another query.
  public View withQuery(StoredQuery value) {
    return new View(id, name, columns, value, securityBarrier, securityInvoker, checkOption);
  }

  /// Returns this view with other options.
  public View withOptions(boolean barrier, boolean invoker, CheckOption check) {
    return new View(id, name, columns, query, barrier, invoker, check);
  }
}
