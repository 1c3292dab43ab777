package dev.varve.sql.catalog;

import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.stream.IntStream;

/// A named query.
///
/// @param dependencies the tables and views that the query uses
/// @param sources the query's own name for each column, which shows when `*` changes its meaning
/// @param securityBarrier whether the view is a barrier even for its owner and administrators
public record View(
    String name,
    List<String> columns,
    List<SqlType> types,
    String sql,
    List<String> dependencies,
    List<String> sources,
    boolean securityBarrier) {
  /// Creates a view without options.
  public View(
      String name,
      List<String> columns,
      List<SqlType> types,
      String sql,
      List<String> dependencies,
      List<String> sources) {
    this(name, columns, types, sql, dependencies, sources, false);
  }

  /// Returns this view under another name.
  public View withName(String to) {
    return new View(to, columns, types, sql, dependencies, sources, securityBarrier);
  }

  /// Returns this view with `security_barrier` set or cleared.
  public View withSecurityBarrier(boolean on) {
    return new View(name, columns, types, sql, dependencies, sources, on);
  }

  /// Describes the result as nullable columns.
  public List<Column> asColumns() {
    return IntStream.range(0, columns.size())
        .mapToObj(i -> new Column(columns.get(i), types.get(i), i))
        .toList();
  }
}
