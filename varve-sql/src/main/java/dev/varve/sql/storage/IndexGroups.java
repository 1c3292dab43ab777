package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.storage.row.Keys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Finds the distinct values of an ordered index's leading columns, with one seek for each.
public final class IndexGroups {
  /// A band's next values, their encoding, and the keys after them.
  private record Group(@Nullable Object[] values, byte[] fields, KeyRange rest) {}

  private final StatementContext context;
  private final Table table;
  private final Index index;
  private final int[] columns;
  private final boolean reverse;
  private final List<KeyRange> unread = new ArrayList<>();
  private final PriorityQueue<Group> found;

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
    Comparator<Group> order = Comparator.comparing(Group::fields, Arrays::compareUnsigned);
    found = new PriorityQueue<>(reverse ? order.reversed() : order);
    KeyRange keys = Keys.range(table, index, range);
    if (keys != null) {
      unread.addAll(context.reads().inBands(table, index.space(), keys, Bands.ALL));
    }
  }

  /// Returns the next values, or null at the end.
  public @Nullable Object @Nullable [] next() {
    while (!unread.isEmpty()) {
      find(unread.removeLast());
    }
    Group first = found.peek();
    if (first == null) {
      return null;
    }
    while (!found.isEmpty() && Arrays.equals(found.element().fields, first.fields)) {
      unread.add(found.remove().rest);
    }
    return first.values;
  }

  private void find(KeyRange rest) {
    if (rest.isEmpty()) {
      return;
    }
    Space space = index.space();
    context.observe(table.space());
    try (RowCursor cursor =
        IndexedRows.cursor(context, table, index, context.entries(space, rest, reverse), columns)) {
      if (cursor.next()) {
        @Nullable Object[] values = cursor.row();
        byte[] prefix = requireNonNull(Keys.prefix(table, index, values));
        KeyRange group =
            Bands.moved(
                space, KeyRange.prefix(prefix), Bands.ofKey(space, requireNonNull(rest.from())));
        KeyRange beyond =
            reverse
                ? KeyRange.lessThan(requireNonNull(group.from()))
                : KeyRange.atLeast(requireNonNull(group.to()));
        found.add(
            new Group(
                values,
                Arrays.copyOfRange(prefix, Keys.prefixLength(space), prefix.length),
                rest.intersect(beyond)));
      }
    }
  }
}
