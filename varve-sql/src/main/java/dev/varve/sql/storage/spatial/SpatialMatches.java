package dev.varve.sql.storage.spatial;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.SortedFetch;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.geometry.Geometry;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rows whose points satisfy a predicate, and those whose geometries may. A point and an
/// integer primary key come from the index, so a query that needs no other column reads no rows.
final class SpatialMatches implements Entries {
  private final StatementContext context;
  private final Table table;
  private final Index index;
  private final List<SpatialBox> boxes;
  private final List<SpatialLayer> layers;
  private final @Nullable Predicate<Point> test;
  private final int[] columns;
  private final int pointColumn;
  private final boolean ofGeometry;
  private boolean covered;
  private SpatialCursor cursor;
  private int layer;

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
    this.index = index;
    boxes = region.boxes();
    layers = SpatialLayer.of(context, table, index);
    cursor = open(context, index, SpatialLayer.POINTS, boxes);
    ofGeometry = index.type(table, 0).kind() != SqlType.Kind.POINT;
    covered = layers.size() == 1 && index.shape().expressions().isEmpty();
    pointColumn = index.columns().getFirst();
    for (int column : columns) {
      covered &= column == pointColumn || column == Table.ROW_KEY || isIntegerKey(column);
    }
  }

  private static SpatialCursor open(
      StatementContext context, Index index, SpatialLayer layer, List<SpatialBox> boxes) {
    SpatialCursor cursor =
        new SpatialCursor(context, index, layer, OctreeCell.FIRST, OctreeCell.END, false);
    cursor.restrict(boxes);
    return cursor;
  }

  Entries inBestOrder() {
    return covered || !table.space().columnar()
        ? this
        : new SortedFetch(this, key -> context.reads().indexedRow(table, key));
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
    while (true) {
      while (cursor.next()) {
        if (test == null || layer > 0 || test.test(cursor.point())) {
          return true;
        }
      }
      if (layer == layers.size() - 1) {
        return false;
      }
      cursor.close();
      cursor = open(context, index, layers.get(++layer), boxes);
    }
  }

  @Override
  public byte[] key() {
    return cursor.rowKey().toArray();
  }

  @Override
  public ByteSlice value() {
    return new ByteSlice().wrap(context.reads().indexedRow(table, key()));
  }

  private Object field(int column) {
    if (column == pointColumn) {
      return ofGeometry ? Geometry.of(cursor.point()) : cursor.point();
    }
    return column == Table.ROW_KEY ? key() : cursor.lastKeyField();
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
