package dev.varve.parquet;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.ColumnVector;
import java.io.IOException;
import org.apache.parquet.column.page.PageReadStore;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A column that may be deferred. A row group's pages are then decompressed only once one of its
/// rows has passed a filter.
@NullMarked
final class LateColumn {
  private final VectorColumn column;
  boolean deferred;
  private @Nullable PageReadStore unopened;
  private @Nullable ColumnVector last;

  /// The unread rows of the row group before the last batch, and those of that batch.
  private long skipped;

  private int pending;

  LateColumn(VectorColumn column) {
    this.column = column;
  }

  void open(PageReadStore group) throws IOException {
    unopened = deferred ? group : null;
    skipped = 0;
    pending = 0;
    if (!deferred) {
      column.open(group);
    }
  }

  int available() throws IOException {
    return unopened == null ? column.available() : Integer.MAX_VALUE;
  }

  void read(ColumnVector into, int count) throws IOException {
    last = into;
    if (unopened == null) {
      column.read(into, count);
    } else {
      skipped += pending;
      pending = count;
    }
  }

  /// Returns the last batch, in which at least some ascending rows are valid.
  ColumnVector values(int[] rows, int count) throws IOException {
    ColumnVector out = requireNonNull(last);
    if (unopened != null) {
      column.open(unopened);
      unopened = null;
      ColumnVector piece = new ColumnVector(out.type, out.capacity());
      int next = 0;
      for (long at = -skipped; at < pending; ) {
        int size = (int) Math.min(pending - at, Math.min(piece.capacity(), column.available()));
        piece.clear();
        column.read(piece, size);
        for (; next < count && rows[next] < at + size; next++) {
          out.set(rows[next], piece.get((int) (rows[next] - at)));
        }
        at += size;
      }
    }
    return out;
  }
}
