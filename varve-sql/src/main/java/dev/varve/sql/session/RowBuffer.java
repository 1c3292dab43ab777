package dev.varve.sql.session;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.PagedRows;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows that outlive their statement, with access by number. They spill to disk.
final class RowBuffer implements AutoCloseable {
  private final Workspace workspace;
  private final PagedRows rows;
  private final Batch scratch;

  RowBuffer(Workspace workspace, List<SqlType> types) {
    this.workspace = workspace;
    rows = new PagedRows(workspace, types);
    scratch = new Batch(types);
  }

  /// Appends a row, without any surplus values at its end.
  void add(@Nullable Object[] row) {
    rows.add(scratch.clear().appendValues(row), 0);
  }

  long size() {
    return rows.size();
  }

  /// Returns a row; the first has the index 0.
  @Nullable Object[] get(long index) {
    PagedRows.Page page = rows.page(index);
    @Nullable Object[] row = new Object[scratch.columns.length];
    for (int i = 0; i < row.length; i++) {
      row[i] = page.rows().columns[i].get(page.index(index));
    }
    return row;
  }

  @Override
  public void close() {
    try {
      rows.close();
    } finally {
      workspace.release();
    }
  }
}
