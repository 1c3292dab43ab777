package dev.varve.server.datatype;

import java.util.function.Predicate;

/// Distinct byte strings in ascending order, with access by index. Ranges exclude their end.
sealed interface SortedItems permits PageTree, JournaledTree {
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
}
