package dev.varve.sql.storage.spatial;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.type.Point;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// All rows in order of distance, then of row key, with null and empty values last.
///
/// Rows are found in pages of growing size. Each page is one scan of a box that shrinks as nearer
/// points turn up, so memory stays bounded however many rows a filter rejects.
final class NearestRows implements Entries {
  private static final int PAGE_MAX = 32_768;
  private static final Comparator<Hit> ORDER =
      (a, b) ->
          a.distance == b.distance
              ? Arrays.compareUnsigned(a.key, b.key)
              : Double.compare(a.distance, b.distance);

  private record Hit(double distance, byte[] key) {}

  private final StatementContext context;
  private final Table table;
  private final Index index;
  private final SpatialMetric metric;
  private final List<SpatialLayer> layers;
  private final List<Hit> farthestFirst = new ArrayList<>();
  private Hit current = new Hit(-1, new byte[0]);
  private int pageSize = 16;
  private double radius;
  private @Nullable Entries nulls;

  NearestRows(StatementContext context, Table table, Index index, SpatialMetric metric) {
    this.context = context;
    this.table = table;
    this.index = index;
    this.metric = metric;
    layers = SpatialLayer.of(context, table, index);
  }

  @Override
  public boolean next() {
    if (farthestFirst.isEmpty() && nulls == null) {
      readPage();
    }
    if (!farthestFirst.isEmpty()) {
      current = farthestFirst.removeLast();
      return true;
    }
    if (nulls == null || !nulls.next()) {
      return false;
    }
    current = new Hit(Double.NaN, nulls.value().toArray());
    return true;
  }

  private void readPage() {
    Point centre = metric.centre();
    OctreeCell home = SpatialKind.cell(index, centre);
    PriorityQueue<Hit> best = new PriorityQueue<>(ORDER.reversed());
    radius = radiusBefore(home);
    for (SpatialLayer layer : layers) {
      OctreeCell start = layer.holdsShapes() ? OctreeCell.of(centre.x(), centre.y(), 0) : home;
      collect(layer, start, OctreeCell.END, best);
      collect(layer, OctreeCell.FIRST, start, best);
    }
    if (best.size() < pageSize) {
      nulls =
          context.entries(
              index.space(),
              KeyRange.prefix(OctreeCell.END.key(Keys.start(index.space()).toByteArray())),
              false);
    }
    while (!best.isEmpty()) {
      farthestFirst.add(best.remove());
    }
    pageSize = Math.min(PAGE_MAX, 8 * pageSize);
  }

  /// Returns a radius that holds a full page, judging by the preceding points on the curve.
  private double radiusBefore(OctreeCell home) {
    try (SpatialCursor cursor =
        new SpatialCursor(context, index, SpatialLayer.POINTS, OctreeCell.FIRST, home, true)) {
      double farthest = 0;
      for (int found = 0; found < pageSize; ) {
        if (!cursor.next()) {
          return Double.POSITIVE_INFINITY;
        }
        double distance = metric.distance(cursor.point());
        farthest = Math.max(farthest, distance);
        found += distance > current.distance ? 1 : 0;
      }
      return farthest;
    }
  }

  private void collect(
      SpatialLayer layer, OctreeCell from, OctreeCell to, PriorityQueue<Hit> best) {
    try (SpatialCursor cursor = new SpatialCursor(context, index, layer, from, to, false)) {
      cursor.restrict(metric.boxes(radius));
      while (cursor.next()) {
        double distance = metric.distance(layer.holdsShapes() ? value(cursor) : cursor.point());
        if (distance <= radius
            && distance >= current.distance
            && offer(distance, cursor.rowKey(), best)) {
          radius = best.element().distance;
          cursor.restrict(metric.boxes(radius));
        }
      }
    }
  }

  /// Returns whether the page has changed and is full.
  private boolean offer(double distance, ByteSlice key, PriorityQueue<Hit> best) {
    boolean full = best.size() == pageSize;
    if (compare(distance, key, current) <= 0
        || (full && compare(distance, key, best.element()) > 0)) {
      return false;
    }
    if (full) {
      best.remove();
    }
    best.add(new Hit(distance, key.toArray()));
    return best.size() == pageSize;
  }

  private static int compare(double distance, ByteSlice key, Hit other) {
    return distance == other.distance
        ? key.compareTo(other.key)
        : Double.compare(distance, other.distance);
  }

  private Object value(SpatialCursor cursor) {
    @Nullable Object[] value = new Object[1];
    ByteSlice row =
        new ByteSlice().wrap(context.reads().indexedRow(table, cursor.rowKey().toArray()));
    int[] column = {index.columns().getFirst()};
    RowCodec.decode(table, row, null, column, value, 0);
    context.pieces().resolve(table, column, value, 0);
    return Objects.requireNonNull(value[0]);
  }

  @Override
  public byte[] key() {
    return current.key;
  }

  @Override
  public ByteSlice value() {
    return new ByteSlice().wrap(context.reads().indexedRow(table, current.key));
  }

  @Override
  public void close() {
    if (nulls != null) {
      nulls.close();
    }
  }
}
