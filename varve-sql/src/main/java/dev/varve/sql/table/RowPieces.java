package dev.varve.sql.table;

import dev.varve.sql.storage.KeyPieces;
import dev.varve.sql.storage.StatementContext;
import org.jspecify.annotations.Nullable;

/// The pieces of a row table.
///
/// @param replaceIndex whether the whole table is read in place of an index
record RowPieces(KeyPieces keys, boolean replaceIndex) implements RowSource.Pieces {
  static @Nullable RowPieces of(@Nullable KeyPieces keys, boolean replaceIndex) {
    return keys == null ? null : new RowPieces(keys, replaceIndex);
  }

  @Override
  public int count() {
    return keys.count();
  }

  @Override
  public RowSource.Rows open(int piece, StatementContext worker) {
    return new CursorRows(keys.open(piece, worker)) {
      @Override
      public boolean abandonedIndex() {
        return replaceIndex;
      }
    };
  }
}
