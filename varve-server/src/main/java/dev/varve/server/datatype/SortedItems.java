package dev.varve.server.datatype;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Distinct byte strings in ascending order, with access by index. Ranges exclude their end.
public interface SortedItems {
  long size();

  byte[] get(long index);

  /// Returns the number of items less than `value`.
  long rank(byte[] value);

  /// Visits a range of items. Stops and returns false once the visitor does. The visitor must not
  /// change the items.
  boolean visit(long from, long to, boolean reverse, Predicate<byte[]> visitor);

  /// Adds an item that is not present.
  void add(byte[] item);

  /// Removes an item that is present.
  void remove(byte[] item);

  void remove(long from, long to);

  /// Returns the body of a sorted set with these items and, if it has one, this map of scores.
  Packed encodeSet(@Nullable Packed scores);

  /// Converts up to `count` items of an [older format][OlderFormats], and returns the form that the
  /// items have now.
  default SortedItems convertSome(int count) {
    return this;
  }
}
