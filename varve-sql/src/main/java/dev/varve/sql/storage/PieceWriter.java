package dev.varve.sql.storage;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.Values;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stores a table's long values in pieces, and deletes them with their rows.
///
/// Pieces are ordinary writes of the transaction, which the row's lock covers. Those of a load or a
/// streamed value go to its sink, so they leave memory as sorted runs and are written once.
///
/// @threads the transaction's
public final class PieceWriter {
  private final SqlTransaction transaction;
  private final Table table;

  /// The positions of the [separable][#isSeparable] columns.
  private final int[] columns;

  PieceWriter(SqlTransaction transaction, Table table, int[] columns) {
    this.transaction = transaction;
    this.table = table;
    this.columns = columns;
  }

  /// Returns whether a value is streamed, or long enough for that.
  public static boolean isLong(@Nullable Object value, Tuning tuning) {
    return value instanceof StreamedBytes
        || (value instanceof byte[] bytes && bytes.length >= tuning.get(Threshold.STREAMED_BYTES));
  }

  /// Returns whether the long values of a column are stored in pieces.
  static boolean isSeparable(Table table, int column) {
    SqlType type = table.columns().get(column).type();
    boolean document =
        switch (type.kind()) {
          case TEXT, JSON, VECTOR -> true;
          case OTHER -> type.layout() == SqlType.Layout.OBJECT;
          default -> false;
        };
    return !table.columns().get(column).isVirtual()
        && (type.kind() == SqlType.Kind.BYTES || (document && !table.space().columnar()));
  }

  /// Returns a row as it is stored, with references in place of its long values.
  ///
  /// @param old the values of the row's previous version, which it takes over or deletes. The list
  ///   loses the former.
  @Nullable Object[] store(
      StatementContext context, @Nullable Object[] row, List<PieceReference> old) {
    if (old.isEmpty() && !mayHaveLongValue(row)) {
      return row;
    }
    @Nullable Object[] stored = row.clone();
    @Nullable Object[] unwritten = new Object[row.length];
    for (int column : columns) {
      if (row[column] instanceof UnreadValue unread && old.remove(unread.reference)) {
        stored[column] = unread.reference;
        continue;
      }
      Object bytes = separated(column, UnreadValue.read(row[column]));
      PieceReference kept = bytes == null ? null : find(old, bytes);
      if (kept != null) {
        old.remove(kept);
        stored[column] = kept;
      } else {
        unwritten[column] = bytes;
      }
    }
    // Deletions go first, because one stops a sink that has entries.
    old.forEach(this::delete);
    for (int column : columns) {
      Object bytes = unwritten[column];
      if (bytes != null) {
        stored[column] = write(context, bytes);
      }
    }
    context.pieces().loadAll(stored);
    return stored;
  }

  private boolean mayHaveLongValue(@Nullable Object[] row) {
    for (int column : columns) {
      if (mayBeLong(row[column])) {
        return true;
      }
    }
    return false;
  }

  /// Tests a value without encoding it.
  private boolean mayBeLong(@Nullable Object value) {
    long most =
        value instanceof String text
            ? 3L * text.length()
            : value instanceof float[] vector ? 4L * vector.length : 3 * Values.size(value);
    return most >= transaction.store.tuning.get(Threshold.SEPARATE_BYTES)
        || isLong(value, transaction.store.tuning);
  }

  /// Returns the stored form of a value that belongs in pieces, or null. The rows of distributed
  /// tables travel between shards as they are stored, and a cluster does not stream values.
  private @Nullable Object separated(int column, @Nullable Object value) {
    if (value == null
        || !mayBeLong(value)
        || !PieceReference.isPossibleIn(table.space())
        || table.distribution() != null) {
      return null;
    }
    SqlStore store = transaction.store;
    boolean binary = value instanceof StreamedBytes || value instanceof byte[];
    Object bytes = binary ? value : ValueCodec.toBytes(value);
    int length = StreamedBytes.length(bytes);
    boolean apart =
        (binary && store.tuning.reaches(Threshold.STREAMED_BYTES, length))
            ? store.storage.isLocal() && !PieceReader.isKey(table, column)
            : !table.space().columnar()
                && store.tuning.reaches(Threshold.SEPARATE_BYTES, length)
                && !PieceReader.isConstrained(table, column);
    return apart && length <= SqlType.VALUE_BYTES_MAX ? bytes : null;
  }

  /// Returns the reference whose pieces already hold a value, or null.
  private @Nullable PieceReference find(List<PieceReference> old, Object bytes) {
    for (PieceReference each : old) {
      if (bytes instanceof PieceReader.Stored value
          ? value.reference.equals(each)
              && value.space.equals(PieceReference.spaceOf(table.space()))
          : holds(each, bytes)) {
        return each;
      }
    }
    return null;
  }

  private boolean holds(PieceReference reference, Object bytes) {
    WriteSet set = writes();
    boolean equal = reference.length() == StreamedBytes.length(bytes);
    for (int i = 0; equal && i < reference.pieces(); i++) {
      equal =
          Arrays.equals(
              set.latest(reference.key(set.space.space, i)), StreamedBytes.piece(bytes, i));
    }
    return equal;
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
    if (isLong(value, context.tuning())) {
      transaction.expectWrites(Threshold.BULK_WRITES.standard);
    }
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

  /// Deletes the pieces of a value of a locked row.
  void delete(PieceReference value) {
    WriteSet set = writes();
    for (int i = 0; i < value.pieces(); i++) {
      transaction.write(set.space.lock(set, value.key(set.space.space, i), 0), null, 0);
    }
  }

  /// Returns the values of a locked row that are stored in pieces.
  List<PieceReference> references(WriteSet.Node node) {
    byte[] stored = transaction.store.hasPieces(table.space()) ? node.set.latest(node) : null;
    return stored == null ? List.of() : RowCodec.references(stored);
  }

  /// Deletes the pieces of a `bytea` column that is being dropped from a locked table. Those of
  /// other types go with the next change of their row, so that dropping them reads nothing.
  public static void dropColumn(StatementContext context, Table table, int column) {
    int[] only = {column};
    if (context.transaction.store.hasPieces(table.space())
        && table.columns().get(column).type().kind() == SqlType.Kind.BYTES
        && !table.columns().get(column).isVirtual()) {
      PieceWriter writer = new PieceWriter(context.transaction, table, only);
      context.advance();
      try (RowCursor rows = context.reads().scan(table, only).withReferences()) {
        while (rows.next()) {
          if (rows.row()[0] instanceof PieceReference value) {
            writer.delete(value);
          }
        }
      }
    }
  }
}
