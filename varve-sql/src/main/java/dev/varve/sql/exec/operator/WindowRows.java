package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.PagedRows;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The input of a window, numbered from 0. Rows are read on demand and kept in pages, which move to
/// disk when memory runs out and are dropped when no frame needs them.
final class WindowRows {
  private final Source input;
  private final RowOrder partitionOrder;
  private final RowOrder peerOrder;
  private final PagedRows pages;
  private final Batch previous;
  private final Batch staged;
  private @Nullable Batch batch;
  private int at;
  private long peerGroup;
  private boolean partitionEnded = true;

  WindowRows(Workspace workspace, Operator input, RowOrder partitionOrder, RowOrder peerOrder) {
    this.input = input;
    this.partitionOrder = partitionOrder;
    this.peerOrder = peerOrder;
    List<SqlType> types = Rels.concat(input.types, List.of(SqlType.BIGINT));
    pages = new PagedRows(workspace, types);
    previous = new Batch(input.types);
    staged = new Batch(types.size());
    System.arraycopy(previous.columns, 0, staged.columns, 0, previous.columns.length);
    staged.columns[previous.columns.length] = new ColumnVector(SqlType.BIGINT, 1);
    batch = input.next();
  }

  /// Starts the next partition, whose rows follow those of the last, or returns false at the end.
  boolean nextPartition() {
    partitionEnded = false;
    previous.size = 0;
    return batch != null;
  }

  /// Returns whether the current partition reaches as far as this row.
  boolean has(long row) {
    while (row >= pages.size() && !partitionEnded) {
      if (batch == null
          || (previous.size > 0 && partitionOrder.compare(batch, at, previous, 0) != 0)) {
        partitionEnded = true;
      } else {
        take(batch);
      }
    }
    return row < pages.size();
  }

  private void take(Batch from) {
    peerGroup += previous.size == 0 || peerOrder.compare(from, at, previous, 0) != 0 ? 1 : 0;
    previous.clear().appendRow(from, at);
    staged.columns[previous.columns.length].longs[0] = peerGroup;
    pages.add(staged, 0);
    if (++at == from.size) {
      batch = input.next();
      at = 0;
    }
  }

  /// Returns the row, or the end of the partition if that comes first.
  long limit(long row) {
    return has(row) ? row : pages.size();
  }

  /// Returns a number that rows share if they are equal in the window's order.
  long peerGroup(long row) {
    PagedRows.Page page = pages.page(row);
    return page.rows().columns[previous.columns.length].longs[page.index(row)];
  }

  @Nullable Object value(long row, int column) {
    PagedRows.Page page = pages.page(row);
    return page.rows().columns[column].get(page.index(row));
  }

  PagedRows pages() {
    return pages;
  }
}
