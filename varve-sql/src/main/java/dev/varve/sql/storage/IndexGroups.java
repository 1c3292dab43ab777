package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.storage.row.Keys;
import org.jspecify.annotations.Nullable;

/// Finds the distinct values of an ordered index's leading columns, with one seek for each.
public final class IndexGroups {
  private final StatementContext context;
  private final Table table;
  private final Index index;
  private final int[] columns;
  private final boolean reverse;
  private @Nullable KeyRange rest;

  /// Prepares to find the values of `width` columns, among the entries of a range.
  public IndexGroups(
      StatementContext context,
      Table table,
      Index index,
      IndexRange range,
      int width,
      boolean reverse) {
    this.reverse = reverse;
    this.context = context;
    this.table = table;
    this.index = index;
    columns = index.columns().stream().limit(width).mapToInt(i -> i).toArray();
    rest = Keys.range(table, index, range);
  }

  /// Returns the next values, or null at the end.
  public @Nullable Object @Nullable [] next() {
    if (rest == null) {
      return null;
    }
    Entries entries = context.entries(index.space(), rest, reverse);
    try (RowCursor cursor = IndexedRows.cursor(context, table, index, entries, columns)) {
      if (!cursor.next()) {
        rest = null;
        return null;
      }
      @Nullable Object[] values = cursor.row();
      KeyRange group = KeyRange.prefix(requireNonNull(Keys.prefix(table, index, values)));
      KeyRange after =
          rest.intersect(
              reverse
                  ? KeyRange.lessThan(requireNonNull(group.from()))
                  : KeyRange.atLeast(requireNonNull(group.to())));
      rest = after.isEmpty() ? null : after;
      return values;
    }
  }
}
