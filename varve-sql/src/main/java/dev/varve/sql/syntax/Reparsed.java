package dev.varve.sql.syntax;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.IntFunction;

/// A long `VALUES` or `IN` list that keeps only the offsets of its elements, and parses an element
/// each time it is read. Those elements contain no column, parameter or subquery.
public final class Reparsed<T> extends AbstractList<T> implements RandomAccess {
  private final List<T> head;
  private final int[] offsets;
  private final int count;
  private final IntFunction<T> parser;

  /// @param head the elements that precede the list itself, as the tested value of `IN` does
  Reparsed(List<T> head, int[] offsets, int count, IntFunction<T> parser) {
    this.head = head;
    this.offsets = offsets;
    this.count = count;
    this.parser = parser;
  }

  @Override
  public T get(int index) {
    return index < head.size()
        ? head.get(index)
        : parser.apply(offsets[Objects.checkIndex(index - head.size(), count)]);
  }

  @Override
  public int size() {
    return head.size() + count;
  }
}
