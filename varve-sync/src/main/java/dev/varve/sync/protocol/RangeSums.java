package dev.varve.sync.protocol;

import dev.varve.sql.function.PinAccess.Range;
import java.util.Arrays;
import java.util.List;

/// The checksums of the rows in some ranges of [places][RowDigest.Print#place].
public final class RangeSums {
  public static final int RANGES_MAX = 4096;

  /// The number of a range's rows, the sum of their hashes, and their least and greatest place.
  public record Sum(long count, long hash, long least, long greatest) {
    static final Sum EMPTY = new Sum(0, 0, Long.MAX_VALUE, Long.MIN_VALUE);

    public void write(Bytes.Out out) {
      out.number(count);
      if (count > 0) {
        out.number(hash).number(least).number(greatest);
      }
    }

    public static Sum read(Bytes.In in) {
      long count = in.upTo(Long.MAX_VALUE);
      return count == 0 ? EMPTY : new Sum(count, in.number(), in.number(), in.number());
    }
  }

  private final List<Range> ranges;
  private final Sum[] sums;

  /// @param ranges in order, without overlaps
  public RangeSums(List<Range> ranges) {
    this.ranges = ranges;
    sums = new Sum[ranges.size()];
    Arrays.fill(sums, Sum.EMPTY);
  }

  /// Ignores a row that is in none of the ranges.
  public void add(RowDigest.Print row) {
    int i = find(ranges, row.place());
    if (i >= 0) {
      Sum old = sums[i];
      sums[i] =
          new Sum(
              old.count + 1,
              old.hash + row.contents(),
              Math.min(old.least, row.place()),
              Math.max(old.greatest, row.place()));
    }
  }

  public List<Sum> sums() {
    return List.of(sums);
  }

  /// Returns the index of the range that has a place, or -1.
  public static int find(List<Range> ranges, long place) {
    int low = 0;
    int high = ranges.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (place < ranges.get(middle).from()) {
        high = middle - 1;
      } else if (place > ranges.get(middle).to()) {
        low = middle + 1;
      } else {
        return middle;
      }
    }
    return -1;
  }

  public static Bytes.Out write(Bytes.Out out, List<Range> ranges) {
    return out.list(ranges, range -> out.number(range.from()).number(range.to()));
  }

  public static List<Range> readRanges(Bytes.In in) {
    List<Range> ranges = in.list(RANGES_MAX, () -> new Range(in.number(), in.number()));
    for (int i = 0; i < ranges.size(); i++) {
      Range range = ranges.get(i);
      if (range.from() > range.to() || (i > 0 && range.from() <= ranges.get(i - 1).to())) {
        throw Bytes.invalid("the ranges are not in order");
      }
    }
    return ranges;
  }
}
