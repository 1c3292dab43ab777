package dev.varve.sql.routine;

import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The open result of a routine's statement.
final class Rows implements AutoCloseable {
  /// The columns, or null for a statement without rows.
  final @Nullable RowType type;

  /// The number of rows changed, or -1.
  final long updateCount;

  private final Supplier<@Nullable Object @Nullable []> source;
  private final Runnable ending;

  Rows(
      @Nullable RowType type,
      long updateCount,
      Supplier<@Nullable Object @Nullable []> source,
      Runnable ending) {
    this.type = type;
    this.updateCount = updateCount;
    this.source = source;
    this.ending = ending;
  }

  static Rows of(@Nullable RowType type, List<@Nullable Object[]> rows, long updateCount) {
    Iterator<@Nullable Object[]> all = rows.iterator();
    return new Rows(type, updateCount, () -> all.hasNext() ? all.next() : null, () -> {});
  }

  static Rows of(Host.Output output) {
    return of(
        output.columns().isEmpty() ? null : typeOf(output.columns()),
        output.rows(),
        output.count());
  }

  static RowType typeOf(List<ResultColumn> columns) {
    return RowType.anonymous(
        columns.stream().map(ResultColumn::name).toList(),
        columns.stream().map(ResultColumn::type).toList());
  }

  RowType requireType() {
    if (type == null) {
      throw new SqlException(SqlState.INVALID_CURSOR_DEFINITION, "the statement returns no rows");
    }
    return type;
  }

  @Nullable Object @Nullable [] next() {
    return source.get();
  }

  /// Reads the remaining rows, and returns their number.
  long drain() {
    long count = 0;
    while (next() != null) {
      count++;
    }
    return count;
  }

  @Override
  public void close() {
    ending.run();
  }
}
