package dev.varve.sql.catalog;

/// An entry's need for another entry, or for one of its columns.
///
/// @param on the other entry's id
/// @param slot the column's [slot][Column#slot], [#WHOLE] or [#TYPE]
/// @param owned whether the dependent is dropped with its target even without `CASCADE`, and moves
///   with it to another schema
public record Dependency(int on, int slot, boolean owned) {
  /// Stands for no particular column.
  public static final int WHOLE = -1;

  /// Stands for the type that the entry defines.
  public static final int TYPE = -2;

  /// Returns a dependency on a type.
  public static Dependency onType(int id) {
    return new Dependency(id, TYPE, false);
  }

  /// Returns a dependency on an entry as a whole.
  public static Dependency on(int id) {
    return new Dependency(id, WHOLE, false);
  }

  /// Returns the dependency of an object that belongs to a column.
  public static Dependency ownedBy(int tableId, int slot) {
    return new Dependency(tableId, slot, true);
  }
}
