package dev.varve.sql.plan;

import dev.varve.sql.type.SqlType;

/// A column of a result. `table` is empty unless the column comes straight from a table.
///
/// @param tableId that table's id, or 0
public record ResultColumn(String name, SqlType type, String table, boolean nullable, int tableId) {
  /// Creates a column without the id of a table.
  public ResultColumn(String name, SqlType type, String table, boolean nullable) {
    this(name, type, table, nullable, 0);
  }
}
