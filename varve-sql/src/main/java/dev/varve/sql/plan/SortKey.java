package dev.varve.sql.plan;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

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

  /// Keeps the first key for each column, since a later one changes no order.
  public static List<SortKey> distinct(List<SortKey> keys) {
    Set<Var> seen = new HashSet<>();
    return keys.stream().filter(key -> seen.add(key.column())).toList();
  }
}
