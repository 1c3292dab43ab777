package dev.varve.sql.session;

import dev.varve.sql.exec.VectorRows;
import dev.varve.sql.plan.ResultColumn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows or the update count of a statement.
///
/// @lifetime rows hold a snapshot until they are read to the end or closed; a commit leaves them
///   readable
public interface SqlResult extends AutoCloseable {
  /// Returns the columns, or an empty list for a statement without rows.
  List<ResultColumn> columns();

  /// Returns whether the statement has a result set. That of `SELECT FROM t` has no columns.
  default boolean returnsRows() {
    return !columns().isEmpty();
  }

  /// Returns the number of rows inserted, updated or deleted.
  long updateCount();

  /// Returns the next row, or null at the end.
  @Nullable Object @Nullable [] next();

  /// Takes the rows that were computed together with the one that [#next] returned last, without
  /// boxing them. Null means that the caller continues with [#next].
  default @Nullable VectorRows takeComputed() {
    return null;
  }

  /// Lets rows hold `StreamedBytes` in place of long arrays. Such a value must be read before the
  /// next call of [#next].
  default void streamValues() {}

  /// Makes [#next] return values as the engine holds them, for rows that stay inside Varve.
  default void skipExport() {}

  /// Reads all remaining rows.
  default List<List<@Nullable Object>> toList() {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (Object[] row = next(); row != null; row = next()) {
      rows.add(Arrays.asList(row));
    }
    return rows;
  }

  @Override
  void close();

  /// Returns a result over rows in memory.
  static SqlResult of(List<ResultColumn> columns, List<Object[]> rows) {
    return new FixedResult(columns, rows.iterator(), 0);
  }
}
