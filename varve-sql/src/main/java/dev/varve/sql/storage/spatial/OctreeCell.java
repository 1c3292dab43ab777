package dev.varve.sql.storage.spatial;

import dev.varve.kv.ByteSlice;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A position on a Z-order curve through all of space, which needs no bounds or unit.
///
/// A *shell* holds the points of one octant whose largest coordinate has the same binary exponent.
/// Each shell has a cubic grid of 32 bits per axis.
///
/// @param high the shell, then the interleaved upper 16 bits of the grid coordinates
/// @param low their interleaved lower 16 bits
record OctreeCell(long high, long low) {
  static final int BYTES = 14;
  static final OctreeCell FIRST = new OctreeCell(0, 0);

  /// Follows all cells, and holds the rows without a point.
  static final OctreeCell END = new OctreeCell(1L << 62, 0);

  private static final int EXPONENT_BITS = 11;
  private static final long GRID_MAX = 0xffff_ffffL;
  private static final long EVERY_THIRD_BIT = 0x2492_4924_9249L;

  static OctreeCell of(double x, double y, double z) {
    int exponent = exponent(Math.max(Math.abs(x), Math.max(Math.abs(y), Math.abs(z))));
    return at(
        (x < 0 ? 4 : 0) | (y < 0 ? 2 : 0) | (z < 0 ? 1 : 0),
        exponent,
        grid(x, exponent),
        grid(y, exponent),
        grid(z, exponent));
  }

  private static int exponent(double value) {
    return Math.getExponent(value) + Double.MAX_EXPONENT;
  }

  private static long grid(double value, int exponent) {
    return Math.min(
        GRID_MAX, (long) Math.scalb(Math.abs(value), 31 + Double.MAX_EXPONENT - exponent));
  }

  private static OctreeCell at(long octant, int exponent, long... grid) {
    long high = (octant << EXPONENT_BITS | exponent) << 48;
    long low = 0;
    for (int axis = 0; axis < 3; axis++) {
      high |= Long.expand(grid[axis] >>> 16, EVERY_THIRD_BIT) << (2 - axis);
      low |= Long.expand(grid[axis], EVERY_THIRD_BIT) << (2 - axis);
    }
    return new OctreeCell(high, low);
  }

  static OctreeCell read(ByteSlice key, int at) {
    return new OctreeCell(key.getLong(at), key.getLong(at + 6) & ((1L << 48) - 1));
  }

  byte[] key(byte[] prefix) {
    return ByteBuffer.allocate(prefix.length + BYTES)
        .put(prefix)
        .putLong(high)
        .putShort((short) (low >>> 32))
        .putInt((int) low)
        .array();
  }

  boolean isBefore(OctreeCell other) {
    return high < other.high || (high == other.high && low < other.low);
  }

  /// Returns this cell or a later one, such that no point of the box lies in between.
  OctreeCell nextIn(double[] min, double[] max) {
    double[] near = new double[3];
    double[] far = new double[3];
    for (int octant = octant(); octant < 8; octant++) {
      boolean overlaps = true;
      for (int axis = 0; axis < 3; axis++) {
        boolean negative = (octant & (4 >> axis)) != 0;
        near[axis] = Math.max(0, negative ? -max[axis] : min[axis]);
        far[axis] = negative ? -min[axis] : max[axis];
        overlaps &= near[axis] <= far[axis];
      }
      OctreeCell found = overlaps ? nextInOctant(octant, near, far) : null;
      if (found != null) {
        return found;
      }
    }
    return END;
  }

  private int octant() {
    return (int) (high >>> (48 + EXPONENT_BITS));
  }

  private @Nullable OctreeCell nextInOctant(int octant, double[] near, double[] far) {
    int own = octant == octant() ? (int) (high >>> 48) & ((1 << EXPONENT_BITS) - 1) : -1;
    int first = exponent(Math.max(near[0], Math.max(near[1], near[2])));
    int last = exponent(Math.max(far[0], Math.max(far[1], far[2])));
    for (int e = Math.max(own, first); e <= last; e++) {
      long[] min = {grid(near[0], e), grid(near[1], e), grid(near[2], e)};
      long[] found =
          e > own
              ? min
              : nextInGrid(min, new long[] {grid(far[0], e), grid(far[1], e), grid(far[2], e)});
      if (found != null) {
        return at(octant, e, found);
      }
    }
    return null;
  }

  /// Tropf and Herzog's BIGMIN: halves the box along this cell's path, and remembers the last upper
  /// half that the path did not enter.
  private long @Nullable [] nextInGrid(long[] min, long[] max) {
    long[] later = null;
    for (int level = 31; level >= 0; level--) {
      long bit = 1L << level;
      long path = (level >= 16 ? high : low) >>> (3 * (level & 15));
      for (int axis = 0; axis < 3; axis++) {
        boolean upper = (path & (4 >> axis)) != 0;
        if (((min[axis] ^ max[axis]) & bit) == 0) {
          if (upper != ((min[axis] & bit) != 0)) {
            return upper ? later : min;
          }
        } else if (upper) {
          min[axis] = max[axis] & -bit;
        } else {
          later = min.clone();
          later[axis] = max[axis] & -bit;
          max[axis] = later[axis] - 1;
        }
      }
    }
    return min;
  }
}
