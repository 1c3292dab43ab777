package dev.varve.sql.catalog;

import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// A column of a table.
///
/// @param defaultSql the `DEFAULT` expression
/// @param slot the column's field in stored rows, which other columns never reuse
/// @param missing the value, as text, in rows written before the column was added
public record Column(
    String name,
    SqlType type,
    boolean notNull,
    @Nullable String defaultSql,
    boolean autoIncrement,
    int slot,
    @Nullable String missing) {
  /// Creates a nullable column without a default.
  public Column(String name, SqlType type, int slot) {
    this(name, type, false, null, false, slot, null);
  }

  /// Returns a copy with another name.
  public Column withName(String value) {
    return new Column(value, type, notNull, defaultSql, autoIncrement, slot, missing);
  }

  /// Returns a copy with another type, for a table whose rows are being rewritten.
  public Column withType(SqlType value) {
    return new Column(name, value, notNull, defaultSql, autoIncrement, slot, null);
  }

  /// Returns a copy with or without `NOT NULL`.
  public Column withNotNull(boolean value) {
    return new Column(name, type, value, defaultSql, autoIncrement, slot, missing);
  }

  /// Returns a copy with another default.
  public Column withDefault(@Nullable String value) {
    return new Column(name, type, notNull, value, autoIncrement, slot, missing);
  }

  /// Returns a copy with another value for older rows.
  public Column withMissing(@Nullable String value) {
    return new Column(name, type, notNull, defaultSql, autoIncrement, slot, value);
  }
}
