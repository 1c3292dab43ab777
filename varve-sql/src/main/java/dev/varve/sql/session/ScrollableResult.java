package dev.varve.sql.session;

import dev.varve.kv.Store;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.Values;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// A complete result whose rows can be read in any order. It holds no snapshot.
///
/// @lifetime until [#close], which the owner calls before it closes the session
public final class ScrollableResult implements SqlResult {
  private final List<ResultColumn> columns;
  private final long size;
  private final LongFunction<@Nullable Object[]> rows;
  private final Runnable release;
  private long position;

  private ScrollableResult(
      List<ResultColumn> columns,
      long size,
      LongFunction<@Nullable Object[]> rows,
      Runnable release) {
    this.columns = columns;
    this.size = size;
    this.rows = rows;
    this.release = release;
  }

  /// Returns a result over rows in memory.
  public static ScrollableResult of(List<ResultColumn> columns, List<Object[]> rows) {
    return new ScrollableResult(columns, rows.size(), index -> rows.get((int) index), () -> {});
  }

  /// Reads up to `limit` rows of an unread result, and closes it. The rows spill to disk.
  public static ScrollableResult copy(Session session, Store store, SqlResult source, long limit) {
    source.skipExport();
    RowBuffer buffer =
        new RowBuffer(
            new Workspace(Tuning.STANDARD, store, () -> {}),
            source.columns().stream().map(ResultColumn::type).toList());
    try (source) {
      for (Object[] row; buffer.size() < limit && (row = source.next()) != null; ) {
        buffer.add(row);
      }
    } catch (RuntimeException | Error e) {
      buffer.close();
      throw e;
    }
    LongFunction<@Nullable Object[]> rows =
        index -> {
          @Nullable Object[] row = buffer.get(index);
          Values.export(row, session.settings());
          return row;
        };
    return new ScrollableResult(source.columns(), buffer.size(), rows, buffer::close);
  }

  /// Returns the number of rows.
  public long size() {
    return size;
  }

  /// Chooses the row that [#next] returns; the first has the index 0.
  public void seek(long index) {
    position = index;
  }

  @Override
  public List<ResultColumn> columns() {
    return columns;
  }

  @Override
  public boolean returnsRows() {
    return true;
  }

  @Override
  public long updateCount() {
    return 0;
  }

  @Override
  public @Nullable Object @Nullable [] next() {
    return position < size ? rows.apply(position++) : null;
  }

  @Override
  public void close() {
    release.run();
  }
}
