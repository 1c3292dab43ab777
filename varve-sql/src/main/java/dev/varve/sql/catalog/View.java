package dev.varve.sql.catalog;

import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.stream.IntStream;

/// A named query.
///
/// @param dependencies the tables and views that the query uses
/// @param sources the query's own name for each column, which shows when `*` changes its meaning
public record View(
    String name,
    List<String> columns,
    List<SqlType> types,
    String sql,
    List<String> dependencies,
    List<String> sources) {
  /// Describes the result as nullable columns.
  public List<Column> asColumns() {
    return IntStream.range(0, columns.size())
        .mapToObj(i -> new Column(columns.get(i), types.get(i), i))
        .toList();
  }
}
