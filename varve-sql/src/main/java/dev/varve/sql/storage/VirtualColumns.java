package dev.varve.sql.storage;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.storage.row.RowCodec;
import org.jspecify.annotations.Nullable;

/// Stored rows with their `VIRTUAL` columns, which are null on disk, filled in.
public record VirtualColumns(StatementContext context, Table table, Entries rows)
    implements Entries {
  /// Returns whether any of these positions is that of a virtual column.
  public static boolean among(Table table, int[] columns) {
    for (int column : columns) {
      if (column >= 0 && table.columns().get(column).isVirtual()) {
        return true;
      }
    }
    return false;
  }

  /// Returns a stored row with the values of its virtual columns.
  public static byte[] fill(StatementContext context, Table table, byte[] stored) {
    @Nullable Object[] row = context.pieces().decodeLazily(table, stored);
    SqlStore store = context.transaction.store;
    RowRules.of(table, store.find(table.space()), store, context.schema())
        .computeVirtual(context, row);
    for (int i = 0; i < row.length; i++) {
      PieceReference kept = PieceReader.referenceOf(row[i]);
      row[i] = kept != null ? kept : row[i];
    }
    return new RowCodec().encode(table, row, true);
  }

  @Override
  public boolean next() {
    return rows.next();
  }

  @Override
  public byte[] key() {
    return rows.key();
  }

  @Override
  public ByteSlice value() {
    return new ByteSlice().wrap(fill(context, table, rows.value().toArray()));
  }

  @Override
  public long memoryBytes() {
    return rows.memoryBytes();
  }

  @Override
  public void close() {
    rows.close();
  }
}
