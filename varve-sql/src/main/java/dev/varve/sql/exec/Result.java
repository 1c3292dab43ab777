package dev.varve.sql.exec;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The outcome of a statement.
///
/// @threads one at a time
/// @lifetime until [#close], which must come before its statement context is closed
public interface Result extends AutoCloseable {
  /// Returns the next row in a new array, or null at the end.
  @Nullable Object @Nullable [] next();

  /// Takes the rows that were computed together with the last one, or returns null if none are
  /// left.
  default @Nullable VectorRows takeComputed() {
    return null;
  }

  /// Returns all rows, if they are few and need nothing of the statement's context, which may then
  /// close. Otherwise null. Call it in place of [#next].
  default @Nullable List<@Nullable Object[]> detach() {
    return null;
  }

  /// Returns the number of rows changed, or -1 for a query.
  long updateCount();

  /// Releases cursors, memory and temporary files. A second call does nothing.
  @Override
  void close();
}
