package dev.varve.sql.table;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.storage.PieceReader;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.column.WholeSegment;
import dev.varve.sql.storage.row.RowSieve;
import dev.varve.sql.storage.row.ZoneBound;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the stored rows of one cursor after another.
class CursorRows implements StoredSource.StoredRows {

  private @Nullable RowCursor cursor;
  private boolean @Nullable [] deferred;
  private @Nullable Predicate<WholeSegment> summary;
  private @Nullable RowSieve sieve;
  private IntPredicate onlyTested = PieceReader.READS_ALL;

  CursorRows(@Nullable RowCursor first) {
    cursor = first;
  }

  @Override
  public boolean defer(boolean[] late) {
    deferred = cursor != null && cursor.defer(late) ? late : null;
    return deferred != null;
  }

  @Override
  public void fill(int column, int[] rows, int count, ColumnVector into) {
    requireNonNull(cursor).fill(column, rows, count, into);
  }

  @Override
  public void narrow(ZoneBound bound) {
    if (cursor != null) {
      cursor.narrow(bound);
    }
  }

  @Override
  public void skipValues(IntPredicate columns) {
    onlyTested = columns;
    if (cursor != null) {
      cursor.skipValues(columns);
    }
  }

  @Override
  public void sift(RowSieve with) {
    sieve = with;
    if (cursor != null) {
      cursor.sift(with);
    }
  }

  @Override
  public void summarize(Predicate<WholeSegment> accepts) {
    summary = accepts;
    if (cursor != null) {
      cursor.summarize(accepts);
    }
  }

  /// Opens the cursor that follows the current one, if any.
  @Nullable RowCursor following() {
    return null;
  }

  final boolean isAtEnd() {
    return cursor == null;
  }

  /// Closes the current cursor, and continues with another.
  final void continueWith(Supplier<@Nullable RowCursor> next) {
    close();
    cursor = next.get();
    skipValues(onlyTested);
    if (cursor != null && deferred != null) {
      var _ = cursor.defer(deferred);
    }
    if (sieve != null) {
      sift(sieve);
    }
    if (summary != null) {
      summarize(summary);
    }
  }

  /// Stores a row, and returns the size of its large values.
  static long store(@Nullable Object[] row, ColumnVector[] into, int position) {
    long bytes = 0;
    for (int i = 0; i < into.length; i++) {
      into[i].set(position, row[i]);
      bytes += into[i].layout == SqlType.Layout.OBJECT ? Values.memoryBytes(row[i]) : 0;
    }
    return bytes;
  }

  @Override
  public @Nullable Object @Nullable [] nextRow() {
    while (cursor != null) {
      if (cursor.next()) {
        return cursor.row();
      }
      continueWith(this::following);
    }
    return null;
  }

  @Override
  public int read(ColumnVector[] into, int max) {
    int count = 0;
    long bytes = 0;
    while (cursor != null
        && deferred == null
        && count < max
        && bytes < TARGET_BYTES
        && (count > 0 || !cursor.prefersBatch(max))) {
      if (cursor.next()) {
        bytes += store(cursor.row(), into, count++);
      } else {
        continueWith(this::following);
      }
    }
    while (cursor != null && count == 0) {
      cursor.encode();
      count = cursor.nextBatch(into, max);
      if (count == 0) {
        continueWith(this::following);
      }
    }
    return count;
  }

  @Override
  public final void close() {
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }
}
