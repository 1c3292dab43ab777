package dev.varve.sql.catalog;

import java.util.List;

/// A reference to a unique index of a parent table.
///
/// @param columns positions in the child table, in the order of the parent index's columns
public record ForeignKey(
    String name,
    List<Integer> columns,
    int parentId,
    int parentIndexId,
    Action onDelete,
    Action onUpdate) {
  /// The effect on child rows when their parent key is removed.
  public enum Action {
    NO_ACTION,
    RESTRICT,
    CASCADE,
    SET_NULL,
    SET_DEFAULT;

    /// Returns the spelling in SQL.
    public String sql() {
      return name().replace('_', ' ');
    }
  }

  /// Returns a copy with other column positions.
  public ForeignKey withColumns(List<Integer> value) {
    return new ForeignKey(name, value, parentId, parentIndexId, onDelete, onUpdate);
  }
}
