package dev.varve.sql.storage;

import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An open index of a [DerivedKind].
///
/// @threads safe
public interface DerivedIndex {
  /// A row and its rank; a higher score is better.
  record Hit(byte[] rowKey, float score) {}

  /// A search that goes on for as long as it is asked. It holds nothing that needs closing.
  interface Ranking {
    /// Returns each row that has a score once, and then null.
    @Nullable Hit next();

    /// Returns whether the hits are exactly in order. Otherwise a score is the negation of a
    /// distance that the row is very unlikely to be nearer than, and scores only nearly fall.
    boolean isExact();

    /// Returns the keys of the rows whose value is null, or else NaN.
    Iterator<byte[]> unranked(boolean nulls);
  }

  /// The index as one statement sees it, including its transaction's writes.
  interface Reader {
    /// Returns the key of each row that satisfies the kind's predicate, once.
    Iterator<byte[]> matching(@Nullable Object[] operands);

    /// Starts a search for the best rows, or returns null if the query gives them no order.
    ///
    /// @param operands the query, its options, and an array of the wanted tenants or null for all
    /// @param expected the number of hits that will probably be read, or 0. It changes no hit.
    /// @param complete whether scores must never rise, and must bound the distances for certain
    @Nullable Ranking rank(@Nullable Object[] operands, int expected, boolean complete);

    /// Compares the index with the rows, and returns the number of occurrences of each problem.
    Map<String, Long> verify();

    /// Called when the statement ends.
    void close();
  }

  /// Opens a reader. This also works after [#close], for snapshots older than a `DROP`.
  Reader read(DerivedView view);

  /// Adds the table's existing rows, while writers already record their changes.
  void build(Runnable checkCancelled);

  /// Applies all changes and rewrites whatever holds deleted rows. Returns the number of parts that
  /// a search then reads.
  int optimize(Runnable checkCancelled);

  /// Reports a commit, on its thread and after its locks are released. May delay the writer, but
  /// must not throw.
  void committed(int changes);

  /// Stops background work, because the index was dropped or the database is closing.
  void close(boolean dropped);
}
