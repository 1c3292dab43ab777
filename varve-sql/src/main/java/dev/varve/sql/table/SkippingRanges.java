package dev.varve.sql.table;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.storage.IndexGroups;
import dev.varve.sql.storage.row.IndexRange;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The ranges of an index for each stored value of some columns that no condition fixes.
@NullMarked
final class SkippingRanges implements Iterator<IndexRange> {
  private final Iterator<IndexGroups> heads;
  private final List<IndexRange> tails;
  private @Nullable IndexGroups groups;
  private @Nullable Object @Nullable [] group;
  private int tail;

  /// @param heads the values up to the last skipped column, for each choice of the columns before
  ///   those
  /// @param tails the ranges of the later columns
  SkippingRanges(Iterator<IndexGroups> heads, List<IndexRange> tails) {
    this.heads = heads;
    this.tails = tails;
  }

  @Override
  public boolean hasNext() {
    while (group == null && !tails.isEmpty() && (groups != null || heads.hasNext())) {
      IndexGroups current = groups != null ? groups : heads.next();
      group = current.next();
      groups = group == null ? null : current;
    }
    return group != null;
  }

  @Override
  public IndexRange next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    @Nullable Object[] head = requireNonNull(group);
    IndexRange rest = tails.get(tail);
    @Nullable Object[] equal = Arrays.copyOf(head, head.length + rest.equal().length);
    System.arraycopy(rest.equal(), 0, equal, head.length, rest.equal().length);
    tail = (tail + 1) % tails.size();
    group = tail == 0 ? null : head;
    return new IndexRange(
        equal, rest.low(), rest.lowInclusive(), rest.high(), rest.highInclusive());
  }
}
