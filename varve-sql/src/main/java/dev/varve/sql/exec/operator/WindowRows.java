package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.PagedRows;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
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

  /// Marks the rows of the last batch that start a partition, and those that start a peer group.
  private boolean[] partitionStarts = {};

  private boolean[] peerStarts = {};

  /// The first row of the current partition, and the end of its rows that are known so far.
  private long start;

  private long end;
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
  }

  /// Starts the next partition, whose rows follow those of the last, or returns false at the end.
  boolean nextPartition() {
    partitionEnded = false;
    start = end;
    return has(start);
  }

  /// Returns whether the current partition reaches as far as this row.
  boolean has(long row) {
    while (row >= end && !partitionEnded) {
      extend();
    }
    return row < end;
  }

  private void extend() {
    if (end == pages.size() && !load()) {
      partitionEnded = true;
      return;
    }
    long first = pages.size() - staged.size;
    int at = (int) (Math.max(end, start + 1) - first);
    while (at < staged.size && !partitionStarts[at]) {
      at++;
    }
    end = first + at;
    partitionEnded = at < staged.size;
  }

  private boolean load() {
    Batch batch = input.next();
    if (batch == null) {
      return false;
    }
    int width = previous.columns.length;
    if (peerStarts.length < batch.size) {
      partitionStarts = new boolean[batch.size];
      peerStarts = new boolean[batch.size];
      staged.columns[width] = new ColumnVector(SqlType.BIGINT, batch.size);
    }
    Arrays.fill(partitionStarts, false);
    partitionStarts[0] = previous.size == 0 || partitionOrder.compare(batch, 0, previous, 0) != 0;
    partitionOrder.markChanges(batch, partitionStarts);
    System.arraycopy(partitionStarts, 0, peerStarts, 0, batch.size);
    peerStarts[0] = peerStarts[0] || peerOrder.compare(batch, 0, previous, 0) != 0;
    peerOrder.markChanges(batch, peerStarts);
    numberPeers(staged.columns[width].longs, batch.size);
    System.arraycopy(batch.columns, 0, staged.columns, 0, width);
    staged.size = batch.size;
    pages.add(staged);
    previous.clear().appendRow(batch, batch.size - 1);
    return true;
  }

  private void numberPeers(long[] groups, int size) {
    for (int row = 0; row < size; row++) {
      peerGroup += peerStarts[row] ? 1 : 0;
      groups[row] = peerGroup;
    }
  }

  /// Copies one value without boxing it.
  void copy(long row, int column, ColumnVector into, int at) {
    PagedRows.Page page = pages.page(row);
    ColumnVector from = page.rows().columns[column];
    if (from.type.equals(into.type)) {
      Vectors.copyValue(from, page.index(row), into, at);
    } else {
      into.set(at, from.get(page.index(row)));
    }
  }

  /// Returns the row, or the end of the partition if that comes first.
  long limit(long row) {
    return has(row) ? row : end;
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
