package dev.varve.sql.storage;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.Sphere;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// All rows in order of distance, then of row key, with null points last.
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
  private final Point centre;
  private final boolean onSphere;
  private final List<Hit> farthestFirst = new ArrayList<>();
  private Hit current = new Hit(-1, new byte[0]);
  private int pageSize = 16;
  private double radius;
  private @Nullable Entries nulls;

  NearestRows(StatementContext context, Table table, Index index, Point centre, boolean onSphere) {
    this.context = context;
    this.table = table;
    this.index = index;
    this.centre = centre;
    this.onSphere = onSphere;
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
    OctreeCell home = SpatialKind.cell(index, centre);
    PriorityQueue<Hit> best = new PriorityQueue<>(ORDER.reversed());
    radius = radiusBefore(home);
    collect(home, OctreeCell.END, best);
    collect(OctreeCell.FIRST, home, best);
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
    try (SpatialCursor cursor = new SpatialCursor(context, index, OctreeCell.FIRST, home, true)) {
      double farthest = 0;
      for (int found = 0; found < pageSize; ) {
        if (!cursor.next()) {
          return Double.POSITIVE_INFINITY;
        }
        double distance = distance(cursor.point());
        farthest = Math.max(farthest, distance);
        found += distance > current.distance ? 1 : 0;
      }
      return farthest;
    }
  }

  private void collect(OctreeCell from, OctreeCell to, PriorityQueue<Hit> best) {
    try (SpatialCursor cursor = new SpatialCursor(context, index, from, to, false)) {
      cursor.restrict(boxes());
      while (cursor.next()) {
        double distance = distance(cursor.point());
        if (distance <= radius
            && distance >= current.distance
            && offer(distance, cursor.rowKey(), best)) {
          radius = best.element().distance;
          cursor.restrict(boxes());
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

  private List<SpatialBox> boxes() {
    return onSphere
        ? SpatialBox.onSphere(centre, radius)
        : List.of(SpatialBox.around(centre, radius));
  }

  private double distance(Point point) {
    return onSphere ? Sphere.distance(point, centre) : point.distance(centre);
  }

  @Override
  public byte[] key() {
    return current.key;
  }

  @Override
  public ByteSlice value() {
    return new ByteSlice().wrap(context.indexedRow(table, current.key));
  }

  @Override
  public void close() {
    if (nulls != null) {
      nulls.close();
    }
  }
}
