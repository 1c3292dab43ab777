package dev.varve.sql.storage;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An index type that is too costly to update in every commit, such as a graph or an inverted
/// index.
///
/// A commit only records which rows changed. The index applies those changes later, and until then
/// its queries read the rows. Its predicates are exact.
public interface DerivedKind extends IndexKind {
  /// Returns the index's runtime state. Must not block.
  DerivedIndex open(Table table, Index index, DerivedStorage storage);

  /// Returns whether [DerivedIndex.Reader#rank] follows this order of `function(columns...,
  /// query)`.
  boolean ranks(Index index, String function, boolean descending);

  /// Returns the bytes of an index's stored data.
  long storedBytes(DerivedView view);

  /// Returns whether an index may be partial or have expressions.
  default boolean acceptsComputed() {
    return false;
  }

  /// Throws `SqlException` if [#open] would fail, as it does when a plugin is missing.
  default void requireAvailable(Index index) {}

  /// Throws `SqlException` unless this kind has an analyzer of that name.
  void requireAnalyzer(String name);

  /// Throws `SqlException` if the values cannot be indexed. Runs before the commit.
  default void check(Index index, @Nullable Object[] values) {}

  @Override
  default Collection<byte[]> terms(Index index, @Nullable Object[] values) {
    return List.of();
  }

  @Override
  default List<KeyRange> search(Index index, String function, @Nullable Object[] constants) {
    throw new UnsupportedOperationException("a derived index is searched through its reader");
  }
}
