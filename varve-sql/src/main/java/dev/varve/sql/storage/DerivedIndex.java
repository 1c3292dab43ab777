package dev.varve.sql.storage;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An open index of a [DerivedKind].
///
/// @threads safe
public interface DerivedIndex {
  /// A row and its rank; a higher score is better.
  record Hit(byte[] rowKey, float score) {}

  /// The index as one statement sees it, including its transaction's writes.
  interface Reader {
    /// Returns the key of each row that satisfies the kind's predicate, once.
    Iterator<byte[]> matching(@Nullable Object[] operands);

    /// Returns up to `count` rows, the best first. If there are fewer, the caller must use a scan.
    List<Hit> best(Object query, int count);

    /// Returns how many hits should be sorted exactly to obtain the first `rows`.
    default int candidates(int rows) {
      return rows;
    }

    /// Returns whether rows with equal scores also have equal sort values.
    boolean scoresAreExact();

    /// Compares the index with the rows, and returns the number of occurrences of each problem.
    Map<String, Long> verify();

    /// Called when the statement ends.
    void close();
  }

  /// Opens a reader. This also works after [#close], for snapshots older than a `DROP`.
  Reader read(DerivedView view);

  /// Adds the table's existing rows, while writers already record their changes.
  void build(Runnable checkCancelled);

  /// Reports a commit, on its thread and after its locks are released. May delay the writer, but
  /// must not throw.
  void committed(int changes);

  /// Stops background work, because the index was dropped or the database is closing.
  void close(boolean dropped);
}
