package dev.varve.sql.session;

import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The few rows of a statement that has ended. It holds no snapshot.
final class BufferedResult implements SqlResult {

  private final List<ResultColumn> columns;
  private final List<@Nullable Object[]> rows;
  private final long updateCount;
  private final TypeContext formats;
  private boolean exports = true;
  private int at;

  BufferedResult(
      List<ResultColumn> columns,
      List<@Nullable Object[]> rows,
      long updateCount,
      TypeContext formats) {
    this.columns = columns;
    this.rows = rows;
    this.updateCount = updateCount;
    this.formats = formats;
  }

  int rowCount() {
    return rows.size();
  }

  @Override
  public void skipExport() {
    exports = false;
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
    return updateCount;
  }

  @Override
  public @Nullable Object @Nullable [] next() {
    @Nullable Object[] row = at < rows.size() ? rows.get(at++) : null;
    if (row != null && exports) {
      Values.export(row, formats);
    }
    return row;
  }

  @Override
  public void close() {
    at = rows.size();
  }
}
