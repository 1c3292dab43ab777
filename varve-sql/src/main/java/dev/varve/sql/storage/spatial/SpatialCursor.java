package dev.varve.sql.storage.spatial;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.type.Point;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Scans the entries of one layer of a spatial index that touch some boxes, and seeks past the
/// others.
final class SpatialCursor implements AutoCloseable {
  /// A seek costs about as much as reading this many entries.
  private static final int MISSES_BEFORE_SEEK = 16;

  private final StatementContext context;
  private final Space space;
  private final SpatialLayer layer;
  private final byte[] prefix;
  private final boolean flat;
  private final boolean reverse;
  private final KeyRange range;
  private SpatialBox[] boxes = {SpatialBox.ALL};
  private @Nullable Entries entries;
  private ByteSlice key = new ByteSlice();
  private OctreeCell start;
  private boolean ended;
  private int moves;
  private double x;
  private double y;
  private double z;

  /// Reads the cells from `from` to before `to`. Only a forward scan can be restricted.
  SpatialCursor(
      StatementContext context,
      Index index,
      SpatialLayer layer,
      OctreeCell from,
      OctreeCell to,
      boolean reverse) {
    this.context = context;
    this.reverse = reverse;
    space = index.space();
    this.layer = layer;
    prefix = layer.prefix(index);
    flat = layer.holdsShapes() || SpatialKind.isFlat(index);
    range = KeyRange.of(from.key(prefix), to.key(prefix));
    start = from;
    ended = !from.isBefore(to);
  }

  /// Sets the boxes. They may shrink during the scan.
  void restrict(List<SpatialBox> to) {
    boxes = to.toArray(new SpatialBox[0]);
    if (entries == null) {
      start = target(start);
    }
  }

  boolean next() {
    boolean valid = !ended && (entries == null ? seek(start) : entries.next());
    for (int misses = 1; valid; misses++) {
      if ((++moves & 4095) == 0) {
        context.checkCancelled();
      }
      key = requireNonNull(entries).borrowKey();
      x = coordinate(0);
      y = coordinate(1);
      z = coordinate(2);
      for (SpatialBox box : boxes) {
        // The entry of a geometry has its bounds where a point has its coordinates.
        if (layer.holdsShapes() ? box.touches(x, y, z, coordinate(3)) : box.contains(x, y, z)) {
          return true;
        }
      }
      valid = misses % MISSES_BEFORE_SEEK == 0 ? skip() : entries.next();
    }
    ended = true;
    return false;
  }

  private boolean skip() {
    OctreeCell here = OctreeCell.read(key, prefix.length);
    OctreeCell target = target(here);
    return here.isBefore(target) ? seek(target) : requireNonNull(entries).next();
  }

  private OctreeCell target(OctreeCell from) {
    OctreeCell first = OctreeCell.END;
    for (SpatialBox box : boxes) {
      OctreeCell next = layer.corners(box).next(from, flat);
      first = next.isBefore(first) ? next : first;
    }
    return first;
  }

  private boolean seek(OctreeCell cell) {
    byte[] from = cell.key(prefix);
    if (!range.contains(from)) {
      return false;
    }
    if (entries instanceof Entries.Stored stored) {
      return stored.cursor.seek(from);
    }
    close();
    entries = context.entries(space, range.intersect(KeyRange.atLeast(from)), reverse);
    return entries.next();
  }

  private double coordinate(int axis) {
    return Double.longBitsToDouble(
        key.getLong(prefix.length + OctreeCell.BYTES + Long.BYTES * axis));
  }

  Point point() {
    return new Point(x, y, z);
  }

  /// Returns the integer at the end of the row's key, which also ends the entry's key.
  long lastKeyField() {
    return key.getLong(key.length() - Long.BYTES) ^ Long.MIN_VALUE;
  }

  /// Returns the row's key, which is valid until the next move.
  ByteSlice rowKey() {
    return requireNonNull(entries).value();
  }

  @Override
  public void close() {
    if (entries != null) {
      entries.close();
    }
  }
}
