package dev.varve.sql.exec.batch;

import dev.varve.sql.plan.Rel;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Finds, among the rows with equal keys, the one whose *point* is closest to a bound. The point
/// and the bound are unboxed, and follow the keys. Of rows with equal points, the first counts.
///
/// @threads safe
@NullMarked
final class ClosestIndex extends RowIndex {
  /// The memory for each row besides that of the index of the keys, including a sort.
  static final int EXTRA_BYTES_PER_ROW = 48;

  private final RowIndex keys;
  private final int column;
  private final boolean backward;
  private final boolean passesEqual;

  /// The distinct points of each key in ascending order, and one spare element.
  private final long[] points;

  /// The row of each point.
  private final int[] owners;

  // The range of a key's points, at the number of its first row.
  private final int[] starts;
  private final int[] ends;

  ClosestIndex(Batch rows, int keyCount, Rel.Band band, Workspace workspace) {
    super(rows.size);
    column = keyCount;
    backward = band.descending();
    passesEqual = band.from().inclusive() == backward;
    keys = RowIndex.of(rows, keyCount, workspace.workers(rows.size));
    points = new long[rows.size + 1];
    owners = new int[rows.size];
    starts = new int[rows.size];
    ends = new int[rows.size];
    int[] firsts = findKeys(rows, new int[rows.size]);
    allot(firsts);
    long[] values = ordered(rows.columns[column], rows.size);
    // Measurements usually arrive in the order of their times.
    if (!distribute(firsts, values, null)) {
      RowOrder order = new RowOrder(List.of(new RowOrder.Key(column, false, false)));
      var _ = distribute(firsts, values, RadixSort.of(rows, order, workspace));
    }
  }

  /// Stores the first row with each row's keys, or -1 if there is none or the point is null.
  private int[] findKeys(Batch batch, int[] firsts) {
    keys.find(batch, firsts);
    dropNulls(batch.columns[column], batch.size, firsts);
    return firsts;
  }

  private void allot(int[] firsts) {
    for (int first : firsts) {
      if (first >= 0) {
        ends[first]++;
      }
    }
    for (int row = 1; row < firsts.length; row++) {
      starts[row] = starts[row - 1] + ends[row - 1];
    }
  }

  /// Fills the keys' ranges from the rows in an order, or in their own. Returns false if the points
  /// of a key do not ascend in it.
  private boolean distribute(int[] firsts, long[] values, int @Nullable [] order) {
    System.arraycopy(starts, 0, ends, 0, starts.length);
    for (int i = 0; i < firsts.length; i++) {
      int row = order == null ? i : order[i];
      int first = firsts[row];
      if (first < 0) {
        continue;
      }
      int end = ends[first];
      if (end == starts[first] || points[end - 1] < values[row]) {
        points[end] = values[row];
        owners[end] = row;
        ends[first]++;
      } else if (points[end - 1] > values[row]) {
        return false;
      }
    }
    return true;
  }

  private static long[] ordered(ColumnVector values, int size) {
    if (values.layout == SqlType.Layout.LONG) {
      return values.longs;
    }
    long[] bits = new long[size];
    for (int row = 0; row < size; row++) {
      bits[row] = RowOrder.orderedBits(values.doubles[row]);
    }
    return bits;
  }

  /// The binary searches of all rows advance together, so that their cache misses overlap.
  @Override
  void find(Batch probe, int[] matches) {
    int[] firsts = findKeys(probe, matches);
    long[] limits = new long[probe.size];
    int[] positions = new int[probe.size];
    int[] lengths = new int[probe.size];
    long[] bounds = ordered(probe.columns[column], probe.size);
    for (int left = begin(firsts, bounds, limits, positions, lengths); left > 0; left >>= 1) {
      halve(limits, positions, lengths);
    }
    choose(positions, firsts);
  }

  /// Sets up searches that pass the points up to a limit, and returns the bits of their lengths.
  private int begin(int[] firsts, long[] bounds, long[] limits, int[] positions, int[] lengths) {
    int all = 0;
    for (int row = 0; row < limits.length; row++) {
      int first = firsts[row];
      if (first >= 0) {
        limits[row] = passesEqual ? bounds[row] : bounds[row] - 1;
        positions[row] = starts[first];
        lengths[row] = limits[row] > bounds[row] ? 0 : ends[first] - starts[first];
        all |= lengths[row];
      }
    }
    return all;
  }

  private void halve(long[] limits, int[] positions, int[] lengths) {
    long[] sorted = points;
    for (int row = 0; row < limits.length; row++) {
      int length = lengths[row];
      int half = length >>> 1;
      long point = sorted[positions[row] + half];
      long difference = limits[row] - point;
      // -1 if the limit is below the point, whatever overflows. A branch would be unpredictable.
      int below = (int) ((difference ^ ((limits[row] ^ point) & (difference ^ limits[row]))) >> 63);
      positions[row] += (length - half) & ~below;
      lengths[row] = half;
    }
  }

  /// Replaces each row's key by the row before or at its position.
  private void choose(int[] positions, int[] firsts) {
    for (int row = 0; row < positions.length; row++) {
      int first = firsts[row];
      int at = backward ? positions[row] - 1 : positions[row];
      firsts[row] = first >= 0 && at >= starts[first] && at < ends[first] ? owners[at] : -1;
    }
  }
}
