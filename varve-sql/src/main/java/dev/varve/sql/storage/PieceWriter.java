package dev.varve.sql.storage;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.StreamedBytes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores a table's long `bytea` values in pieces, and deletes them with their rows.
///
/// Pieces are ordinary writes of the transaction, which the row's lock covers. New ones go to its
/// sink, so they leave memory as sorted runs and are written once.
///
/// @threads the transaction's
public final class PieceWriter {
  private final SqlTransaction transaction;
  private final Table table;

  /// The positions of the `bytea` columns.
  private final int[] columns;

  PieceWriter(SqlTransaction transaction, Table table, int[] columns) {
    this.transaction = transaction;
    this.table = table;
    this.columns = columns;
  }

  /// Returns whether a value is streamed, or long enough for pieces.
  public static boolean isLong(@Nullable Object value, Tuning tuning) {
    return value instanceof StreamedBytes
        || (value instanceof byte[] bytes && bytes.length >= tuning.get(Threshold.STREAMED_BYTES));
  }

  /// Returns a row as it is stored, with references in place of its long values.
  ///
  /// @param replaced the locked row whose pieces it takes over or deletes
  @Nullable Object[] store(
      StatementContext context, @Nullable Object[] row, WriteSet.@Nullable Node replaced) {
    @Nullable Object[] stored = row.clone();
    // Deletions go first, because one stops a sink that has entries.
    for (PieceReference old : replaced == null ? List.<PieceReference>of() : references(replaced)) {
      if (!keep(old, stored)) {
        delete(old);
      }
    }
    for (int column : columns) {
      Object value = stored[column];
      if (value != null && isLong(value, context.tuning()) && takes(column, value)) {
        stored[column] = write(context, value);
      }
    }
    context.pieces().loadAll(stored);
    return stored;
  }

  /// Rows travel between a cluster's shards as they are stored, so only a local store has pieces.
  private boolean takes(int column, Object value) {
    return PieceReference.isPossibleIn(table.space())
        && transaction.store.storage.isLocal()
        && table.distribution() == null
        && !PieceReader.isKey(table, column)
        && StreamedBytes.length(value) <= SqlType.VALUE_BYTES_MAX
        && transaction.store.tuning.reaches(Threshold.STREAMED_BYTES, StreamedBytes.length(value));
  }

  private boolean keep(PieceReference old, @Nullable Object[] row) {
    for (int column : columns) {
      if (row[column] instanceof PieceReader.Stored value
          && value.reference.equals(old)
          && value.space.equals(PieceReference.spaceOf(table.space()))) {
        row[column] = old;
        return true;
      }
    }
    return false;
  }

  private WriteSet writes() {
    return transaction.writes(transaction.store.open(PieceReference.spaceOf(table.space())));
  }

  private PieceReference write(StatementContext context, Object value) {
    WriteSet set = writes();
    // Sync tells rows apart by their stored bytes, so copies of a store should draw different ids.
    long least = System.currentTimeMillis() << 10;
    PieceReference reference =
        new PieceReference(
            set.space.lastRowId.updateAndGet(last -> Math.max(least, last + 1)),
            StreamedBytes.length(value));
    transaction.saveCounters(set);
    transaction.expectWrites(Threshold.BULK_WRITES.standard);
    for (int i = 0; i < reference.pieces(); i++) {
      context.checkCancelled();
      byte[] key = reference.key(set.space.space, i);
      byte[] piece = StreamedBytes.piece(value, i);
      if (!transaction.insert(set, key, piece, false, 0, Long.MAX_VALUE)) {
        transaction.write(set.space.lock(set, key, 0), piece, 0);
      }
    }
    return reference;
  }

  /// Deletes the pieces of a locked row.
  void delete(WriteSet.Node row) {
    references(row).forEach(this::delete);
  }

  private void delete(PieceReference value) {
    WriteSet set = writes();
    for (int i = 0; i < value.pieces(); i++) {
      transaction.write(set.space.lock(set, value.key(set.space.space, i), 0), null, 0);
    }
  }

  private List<PieceReference> references(WriteSet.Node node) {
    byte[] stored = transaction.store.hasPieces(table.space()) ? node.set.latest(node) : null;
    if (stored == null || !RowCodec.hasReferences(stored)) {
      return List.of();
    }
    Object[] values = new Object[columns.length];
    RowCodec.decode(table, new ByteSlice().wrap(stored), null, columns, values, 0);
    return Stream.of(values)
        .filter(PieceReference.class::isInstance)
        .map(PieceReference.class::cast)
        .toList();
  }

  /// Deletes the pieces of a column that is being dropped from a locked table.
  public static void dropColumn(StatementContext context, Table table, int column) {
    int[] only = {column};
    if (context.transaction.store.hasPieces(table.space())
        && PieceReference.mayBeAmong(table, only)
        && !table.columns().get(column).isVirtual()) {
      PieceWriter writer = new PieceWriter(context.transaction, table, only);
      context.advance();
      try (RowCursor rows = context.scan(table, only).withReferences()) {
        while (rows.next()) {
          if (rows.row()[0] instanceof PieceReference value) {
            writer.delete(value);
          }
        }
      }
    }
  }
}
