package dev.varve.sql.plan;

import dev.varve.sql.type.SqlType;

/// A column of a result. `table` is empty unless the column comes straight from a table.
///
/// @param tableId that table's id, or 0
/// @param tableOid that table's identifier in `pg_class`, or 0
/// @param columnNumber the column's number in `pg_attribute`, or 0
/// @param baseName the column's name in that table, or the empty string
public record ResultColumn(
    String name,
    SqlType type,
    String table,
    boolean nullable,
    int tableId,
    long tableOid,
    int columnNumber,
    String baseName) {

  /// Creates a column without its place in a table.
  public ResultColumn(String name, SqlType type, String table, boolean nullable) {
    this(name, type, table, nullable, 0, 0, 0, "");
  }
}
