package dev.varve.sql.table;

import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.ZoneBound;
import dev.varve.sql.storage.statistics.KeyPieces;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The pieces of a table.
///
/// @param replaceIndex whether the whole table is read in place of an index
record RowPieces(KeyPieces keys, boolean replaceIndex, List<ZoneBound> bounds)
    implements RowSource.Pieces {
  static @Nullable RowPieces of(
      @Nullable KeyPieces keys, boolean replaceIndex, List<ZoneBound> bounds) {
    return keys == null ? null : new RowPieces(keys, replaceIndex, bounds);
  }

  @Override
  public int count() {
    return keys.count();
  }

  @Override
  public RowSource.Rows open(int piece, StatementContext worker) {
    RowCursor cursor = keys.open(piece, worker);
    cursor.narrow(bounds);
    return new CursorRows(cursor) {
      @Override
      public boolean abandonedIndex() {
        return replaceIndex;
      }
    };
  }
}
