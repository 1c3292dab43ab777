package dev.varve.sql.catalog;

import java.util.List;
import java.util.Map;

/// An index. The primary key is the index whose space holds the rows.
///
/// @param kind [#ORDERED] or the name of a registered index kind
/// @param columns positions in the table
/// @param ready false during an online build, when writers maintain the index but queries ignore it
public record Index(
    int id,
    String name,
    Space space,
    String kind,
    Role role,
    List<Integer> columns,
    List<Boolean> descending,
    Map<String, String> options,
    boolean ready) {
  /// The kind of the built-in index.
  public static final String ORDERED = "btree";

  /// The constraint that an index enforces.
  public enum Role {
    PRIMARY,
    UNIQUE,
    PLAIN
  }

  /// Returns whether rows without nulls must differ in the columns.
  public boolean unique() {
    return role != Role.PLAIN;
  }

  /// Returns whether this is the primary key.
  public boolean primary() {
    return role == Role.PRIMARY;
  }

  /// Returns whether the entries are the table's rows.
  public boolean holdsRows() {
    return primary() || space.columnar();
  }

  /// Returns whether the index supports range scans in column order.
  public boolean isOrdered() {
    return kind.equals(ORDERED);
  }

  /// Returns a copy with another name.
  public Index withName(String value) {
    return new Index(id, value, space, kind, role, columns, descending, options, ready);
  }

  /// Returns a copy stored elsewhere.
  public Index withSpace(Space value) {
    return new Index(id, name, value, kind, role, columns, descending, options, ready);
  }

  /// Returns a copy with other column positions.
  public Index withColumns(List<Integer> value) {
    return new Index(id, name, space, kind, role, value, descending, options, ready);
  }

  /// Returns a copy that queries may or may not use.
  public Index withReady(boolean value) {
    return new Index(id, name, space, kind, role, columns, descending, options, value);
  }
}
