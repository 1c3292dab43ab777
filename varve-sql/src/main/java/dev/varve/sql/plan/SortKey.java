package dev.varve.sql.plan;

import java.util.List;

/// A column to sort by.
public record SortKey(Var column, boolean descending, boolean nullsFirst) {
  /// Returns the default order: ascending with nulls last.
  public static SortKey ascending(Var column) {
    return new SortKey(column, false, false);
  }

  /// Returns the columns of the keys.
  public static List<Var> columns(List<SortKey> keys) {
    return keys.stream().map(SortKey::column).toList();
  }

  @Override
  public String toString() {
    return column
        + (descending ? " DESC" : "")
        + (nullsFirst == descending ? "" : nullsFirst ? " NULLS FIRST" : " NULLS LAST");
  }
}
