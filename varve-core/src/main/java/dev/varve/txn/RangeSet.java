package dev.varve.txn;

import dev.varve.base.Bytes;
import dev.varve.kv.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A union of key ranges with logarithmic lookup.
///
/// @threads one at a time
final class RangeSet {
  private static final byte[] LEAST = {};

  /** By lower bound. No two ranges overlap or touch. */
  private final NavigableMap<byte[], KeyRange> ranges = new TreeMap<>(Bytes::compare);

  /// Returns the lower bound of a range, or the empty array if it has none.
  static byte[] from(KeyRange range) {
    return Objects.requireNonNullElse(range.from(), LEAST);
  }

  /// Adds a non-empty range and returns an action that undoes this, valid in reverse order.
  Runnable add(KeyRange range) {
    List<KeyRange> absorbed = new ArrayList<>();
    byte[] from = from(range);
    byte @Nullable [] to = range.to();
    Map.Entry<byte[], KeyRange> next = ranges.floorEntry(from);
    if (next == null || isBefore(next.getValue().to(), from)) {
      next = ranges.higherEntry(from);
    } else {
      from = next.getKey();
    }
    for (; next != null && !isBefore(to, next.getKey()); next = ranges.higherEntry(from)) {
      byte @Nullable [] end = next.getValue().to();
      to = end == null || isBefore(to, end) ? end : to;
      absorbed.add(next.getValue());
      ranges.remove(next.getKey());
    }
    KeyRange upTo = to == null ? KeyRange.all() : KeyRange.lessThan(to);
    KeyRange union = from.length == 0 ? upTo : upTo.intersect(KeyRange.atLeast(from));
    ranges.put(from, union);
    return () -> {
      ranges.remove(from(union));
      absorbed.forEach(each -> ranges.put(from(each), each));
    };
  }

  private static boolean isBefore(byte @Nullable [] end, byte[] key) {
    return end != null && Bytes.compare(end, key) < 0;
  }

  /// Returns the range that contains `key`, or null.
  @Nullable KeyRange find(byte[] key) {
    Map.Entry<byte[], KeyRange> floor = ranges.floorEntry(key);
    return floor != null && floor.getValue().contains(key) ? floor.getValue() : null;
  }

  boolean overlaps(KeyRange range) {
    byte @Nullable [] to = range.to();
    Map.Entry<byte[], KeyRange> last = to == null ? ranges.lastEntry() : ranges.lowerEntry(to);
    return last != null && !last.getValue().intersect(range).isEmpty();
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  Collection<KeyRange> ranges() {
    return ranges.values();
  }
}
