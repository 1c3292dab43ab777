package dev.varve.sql.storage;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlType;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rows whose points satisfy a predicate. The point and an integer primary key come from the
/// index, so a query that needs no other column reads no rows.
final class SpatialMatches implements Entries {
  private final StatementContext context;
  private final Table table;
  private final SpatialCursor cursor;
  private final @Nullable Predicate<Point> test;
  private final int[] columns;
  private final int pointColumn;
  private boolean covered = true;

  SpatialMatches(
      StatementContext context,
      Table table,
      Index index,
      SpatialKind.Region region,
      int[] columns) {
    this.context = context;
    this.table = table;
    this.columns = columns;
    test = region.test();
    cursor = new SpatialCursor(context, index, OctreeCell.FIRST, OctreeCell.END, false);
    cursor.restrict(region.boxes());
    pointColumn = index.columns().getFirst();
    for (int column : columns) {
      covered &= column == pointColumn || column == Table.ROW_KEY || isIntegerKey(column);
    }
  }

  Entries inBestOrder() {
    return covered || table.series() == null
        ? this
        : new SortedFetch(this, key -> context.indexedRow(table, key));
  }

  private boolean isIntegerKey(int column) {
    Index primary = table.primaryKey();
    return primary != null
        && primary.columns().getLast() == column
        && !primary.descending().getLast()
        && table.columns().get(column).type().isInteger();
  }

  @Override
  public boolean next() {
    while (cursor.next()) {
      if (test == null || test.test(cursor.point())) {
        return true;
      }
    }
    return false;
  }

  @Override
  public byte[] key() {
    return cursor.rowKey().toArray();
  }

  @Override
  public ByteSlice value() {
    return new ByteSlice().wrap(context.indexedRow(table, key()));
  }

  private Object field(int column) {
    return column == pointColumn
        ? cursor.point()
        : column == Table.ROW_KEY ? key() : cursor.lastKeyField();
  }

  @Override
  public boolean readRow(@Nullable Object[] into, int offset) {
    for (int i = 0; covered && i < columns.length; i++) {
      into[offset + i] = field(columns[i]);
    }
    return covered;
  }

  @Override
  public int readBatch(ColumnVector[] into, int max) {
    if (!covered) {
      return -1;
    }
    int count = 0;
    for (; count < max && next(); count++) {
      for (int i = 0; i < columns.length; i++) {
        if (into[i].layout == SqlType.Layout.LONG) {
          into[i].longs[count] = cursor.lastKeyField();
        } else {
          into[i].objects[count] = field(columns[i]);
        }
      }
    }
    return count;
  }

  @Override
  public void close() {
    cursor.close();
  }
}
