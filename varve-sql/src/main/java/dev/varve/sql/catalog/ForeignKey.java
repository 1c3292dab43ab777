package dev.varve.sql.catalog;

import java.util.List;
import java.util.function.UnaryOperator;

/// A reference to a unique index of a parent table.
///
/// @param columns positions in the child table, in the order of the parent index's columns
/// @param matchFull whether the columns must be all null or all not null
/// @param resetOnDelete the columns that `ON DELETE SET ...` changes; empty for all
/// @param order the place in `columns` of each column as it was declared; empty if that is the same
public record ForeignKey(
    String name,
    List<Integer> columns,
    int parentId,
    int parentIndexId,
    Action onDelete,
    Action onUpdate,
    boolean matchFull,
    List<Integer> resetOnDelete,
    Deferral deferral,
    Validity validity,
    List<Integer> order) {
  /// Creates a key that was declared in the order of its parent's index.
  public ForeignKey(
      String name,
      List<Integer> columns,
      int parentId,
      int parentIndexId,
      Action onDelete,
      Action onUpdate,
      boolean matchFull,
      List<Integer> resetOnDelete,
      Deferral deferral,
      Validity validity) {
    this(
        name,
        columns,
        parentId,
        parentIndexId,
        onDelete,
        onUpdate,
        matchFull,
        resetOnDelete,
        deferral,
        validity,
        List.of());
  }

  /// The effect on child rows when their parent key is removed.
  public enum Action {
    NO_ACTION,
    RESTRICT,
    CASCADE,
    SET_NULL,
    SET_DEFAULT;

    /// Returns whether the children are updated or deleted.
    public boolean changesRows() {
      return this != NO_ACTION && this != RESTRICT;
    }

    /// Returns the spelling in SQL.
    public String sql() {
      return name().replace('_', ' ');
    }
  }

  /// Puts this key's columns, or those of the parent's index, into the declared order.
  public List<Integer> asDeclared(List<Integer> positions) {
    return order.isEmpty() ? positions : order.stream().map(positions::get).toList();
  }

  /// Returns a copy whose column positions are mapped.
  public ForeignKey withPositions(UnaryOperator<List<Integer>> map) {
    return new ForeignKey(
        name,
        map.apply(columns),
        parentId,
        parentIndexId,
        onDelete,
        onUpdate,
        matchFull,
        map.apply(resetOnDelete),
        deferral,
        validity,
        order);
  }

  /// Returns a copy that refers to an index of a partition.
  public ForeignKey withParent(Table partition, Index index) {
    return new ForeignKey(
        name,
        columns,
        partition.id(),
        index.id(),
        onDelete,
        onUpdate,
        matchFull,
        resetOnDelete,
        deferral,
        validity,
        order);
  }

  /// Returns a copy with another name.
  public ForeignKey withName(String value) {
    return new ForeignKey(
        value,
        columns,
        parentId,
        parentIndexId,
        onDelete,
        onUpdate,
        matchFull,
        resetOnDelete,
        deferral,
        validity,
        order);
  }

  /// Returns a copy that is checked at another time or for other rows.
  public ForeignKey withChecking(Deferral when, Validity rows) {
    return new ForeignKey(
        name,
        columns,
        parentId,
        parentIndexId,
        onDelete,
        onUpdate,
        matchFull,
        resetOnDelete,
        when,
        rows,
        order);
  }
}
