package dev.varve.sql.storage;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.column.ColumnScan;
import dev.varve.sql.storage.column.SeriesEntries;
import dev.varve.sql.storage.column.WholeSegment;
import dev.varve.sql.storage.row.BatchDecoder;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.RowSieve;
import dev.varve.sql.storage.row.ZoneBound;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.ByteStrings;
import dev.varve.sql.type.ColumnVector;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads chosen columns of a table, row by row or in batches.
///
/// @lifetime until it or its statement is closed
public final class RowCursor implements AutoCloseable {
  private final StatementContext context;
  private final Table table;
  private final Entries rows;
  private final int[] columns;
  private boolean wantsKey;
  private @Nullable BatchDecoder batches;

  /// Null if no column can be stored in pieces.
  private @Nullable PieceReader pieces;

  private boolean[] deferred = {};
  private int moves;
  private boolean closed;

  public RowCursor(StatementContext context, Table table, Entries rows, int[] columns) {
    this.context = context;
    this.table = table;
    this.rows = rows;
    this.columns = columns;
    for (int column : columns) {
      wantsKey |= column == Table.ROW_KEY;
    }
    pieces = PieceReference.mayBeAmong(table, columns) ? context.pieces() : null;
    narrow(List.of());
  }

  /// Makes the cursor return [PieceReference]s in place of their values.
  public RowCursor withReferences() {
    pieces = null;
    return this;
  }

  /// Replaces long values with any that are not null, in the table's columns that pass the test.
  public void skipValues(IntPredicate onlyTested) {
    if (pieces != null) {
      pieces = new PieceReader(context, onlyTested);
    }
  }

  /// Returns whether [#nextBatch] is faster for this many rows than reading them one by one.
  public boolean prefersBatch(int count) {
    return context.tuning().reaches(Threshold.COLUMN_DECODING_ROWS, count);
  }

  /// Lets batches hold encoded vectors.
  public void encode() {
    if (rows instanceof ColumnScan.BySegment series) {
      series.encode();
    }
  }

  /// Leaves the marked columns of each batch to [#fill]. Returns false if this cursor cannot.
  public boolean defer(boolean[] late) {
    if (rows instanceof ColumnScan.BySegment series) {
      series.defer(late);
    } else if (table.space().columnar() || !decoder().defer(late)) {
      return false;
    }
    deferred = late;
    return true;
  }

  /// Stores a deferred column of some rows of the last batch at the start of a cleared vector.
  public void fill(int column, int[] chosen, int count, ColumnVector into) {
    if (rows instanceof ColumnScan.BySegment series) {
      series.fill(column, chosen, count, into);
    } else {
      decoder().fill(column, chosen, count, into);
    }
    if (pieces != null) {
      pieces.resolve(table, columns[column], into, count);
    }
  }

  /// Lets later batches of a row table leave out the rows that a sieve rejects.
  public void sift(RowSieve sieve) {
    if (!table.space().columnar()) {
      decoder().sift(sieve);
    }
  }

  /// Lets a scan of the column store skip the whole segments that a summary accepts.
  public void summarize(Predicate<WholeSegment> accepts) {
    if (rows instanceof ColumnScan.BySegment series) {
      series.summarize(accepts);
    }
  }

  /// Lets a scan of the column store skip segments by their numbers.
  public void skipSegments(LongPredicate accepts) {
    if (rows instanceof SeriesEntries series) {
      series.skip(accepts);
    }
  }

  /// Adds a bound to those of [#narrow(List)] while the scan runs.
  public void narrow(ZoneBound bound) {
    if (rows instanceof ColumnScan series) {
      series.narrow(bound);
    }
  }

  /// Lets a scan of the column store skip segments. The caller must still filter the rows.
  public void narrow(List<ZoneBound> bounds) {
    if (rows instanceof ColumnScan series) {
      series.select(table, columns, bounds);
    }
  }

  /// Moves to the next row; returns false at the end.
  public boolean next() {
    assert !closed : "moved a closed cursor";
    if ((++moves & 255) == 0) {
      context.checkCancelled();
    }
    return rows.next();
  }

  /// Decodes the current row into consecutive elements.
  public void read(@Nullable Object[] into, int offset) {
    if (wantsKey && columns.length == 1) {
      into[offset] = rows.key();
    } else if (columns.length > 0 && !rows.readRow(into, offset)) {
      RowCodec.decode(table, rows.value(), wantsKey ? rows.key() : null, columns, into, offset);
    }
    if (pieces != null) {
      pieces.resolve(table, columns, into, offset);
    }
  }

  /// Returns the current row in a new array.
  public @Nullable Object[] row() {
    Object[] row = new Object[columns.length];
    read(row, 0);
    return row;
  }

  /// Returns the key that identifies the current row to a `TableWriter`.
  public byte[] key() {
    return rows.key();
  }

  /// Returns a copy of the current row as it is stored.
  public byte[] stored() {
    return rows.value().toArray();
  }

  /// Fills the vectors with up to `max` rows and returns their number. Only 0 means the end.
  public int nextBatch(ColumnVector[] into, int max) {
    assert !closed : "read a closed cursor";
    context.checkCancelled();
    for (int i = 0; i < columns.length; i++) {
      into[i].clearNulls();
    }
    int count = rows.readBatch(into, max);
    if (count < 0) {
      while ((count = decoder().read(rows, into, max)) == 0 && !decoder().isAtEnd()) {
        context.checkCancelled();
      }
      if (!decoder().hasMetReferences()) {
        return count;
      }
    }
    for (int i = 0; pieces != null && i < columns.length; i++) {
      if (i >= deferred.length || !deferred[i]) {
        pieces.resolve(table, columns[i], into[i], count);
      }
    }
    return count;
  }

  /// Like [#nextBatch] for at most [RowCodec#BATCH_ROWS], and returns the rows as they are stored.
  /// They are valid until the next call.
  ByteStrings nextStored(ColumnVector[] into) {
    context.checkCancelled();
    return decoder().readStored(rows, into);
  }

  long memoryBytes() {
    return rows.memoryBytes() + (batches == null ? 0 : batches.batchBytes());
  }

  private BatchDecoder decoder() {
    if (batches == null) {
      batches = new BatchDecoder(table, columns, context.tuning());
    }
    return batches;
  }

  @Override
  public void close() {
    closed = true;
    context.forget(this);
    rows.close();
  }
}
