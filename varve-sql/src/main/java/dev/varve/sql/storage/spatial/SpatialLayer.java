package dev.varve.sql.storage.spatial;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.geometry.Bounds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A part of a spatial index with its own Z-order curve. One holds the values of type `point`. Each
/// other holds the geometries of similar size by the lower left corner of their bounds, so that a
/// search finds them by extending its box by that size.
///
/// @param level -1 for points, 0 for geometries without extent, or the biased binary exponent of
///   the size that no geometry of the layer reaches
record SpatialLayer(int level) {
  static final SpatialLayer POINTS = new SpatialLayer(-1);

  /// Follows the cells of points and of nulls.
  private static final byte SHAPES = (byte) 0x80;

  private static final int BIAS = 1024;

  /// Returns the term of a geometry that is not empty.
  static byte[] term(Bounds b) {
    double size = Math.max(b.maxX() - b.minX(), b.maxY() - b.minY());
    // Even levels only: each layer costs a search its seeks.
    int level = size == 0 ? 0 : (Math.getExponent(size) + BIAS + 2) & ~1;
    byte[] cell = OctreeCell.of(b.minX(), b.minY(), 0).key(new SpatialLayer(level).start());
    return ByteBuffer.allocate(cell.length + 4 * Double.BYTES)
        .put(cell)
        .putDouble(b.minX())
        .putDouble(b.minY())
        .putDouble(b.maxX())
        .putDouble(b.maxY())
        .array();
  }

  /// Returns the layer of points, and the others that have entries.
  static List<SpatialLayer> of(StatementContext context, Table table, Index index) {
    if (index.type(table, 0).kind() == SqlType.Kind.POINT) {
      return List.of(POINTS);
    }
    List<SpatialLayer> layers = new ArrayList<>(List.of(POINTS));
    while (true) {
      byte[] from = new SpatialLayer(layers.getLast().level + 1).prefix(index);
      KeyRange rest = Keys.all(index.space()).intersect(KeyRange.atLeast(from));
      try (Entries entries = context.entries(index.space(), rest, false)) {
        if (!entries.next()) {
          return layers;
        }
        layers.add(new SpatialLayer(ByteBuffer.wrap(entries.key()).getShort(from.length - 2)));
      }
    }
  }

  boolean holdsShapes() {
    return level >= 0;
  }

  private byte[] start() {
    return holdsShapes() ? new byte[] {SHAPES, (byte) (level >> 8), (byte) level} : new byte[0];
  }

  /// Returns the bytes before the cell in a key.
  byte[] prefix(Index index) {
    return Keys.concat(Keys.start(index.space()).toByteArray(), start());
  }

  /// Returns a box with the indexed corner of each entry that touches `box`.
  SpatialBox corners(SpatialBox box) {
    if (!holdsShapes()) {
      return box;
    }
    double size = level == 0 ? 0 : Math.scalb(1.0, level - BIAS);
    return SpatialBox.flat(box.minX() - size, box.minY() - size, box.maxX(), box.maxY());
  }
}
