package dev.varve.sql.storage;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.KeyRows;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.BitSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Fetches the rows whose keys an index holds. The column store reads only the wanted columns.
final class IndexedRows implements UnaryOperator<byte[]> {
  private final StatementContext context;
  private final Table table;
  private final @Nullable BitSet slots;

  IndexedRows(StatementContext context, Table table, int[] columns) {
    this.context = context;
    this.table = table;
    slots = table.space().columnar() && !VirtualColumns.among(table, columns) ? new BitSet() : null;
    for (int i = 0; slots != null && i < columns.length; i++) {
      if (columns[i] != Table.ROW_KEY) {
        slots.set(table.columns().get(columns[i]).slot());
      }
    }
  }

  @Override
  public byte[] apply(byte[] key) {
    return read(context, table, key, slots);
  }

  static byte[] read(StatementContext context, Table table, byte[] key, @Nullable BitSet slots) {
    byte[] row = context.read(table.space(), key, slots);
    if (row == null) {
      throw new SqlException(
          SqlState.DATA_CORRUPTED,
          "an index of "
              + Names.quote(table.name())
              + " refers to a missing row; run 'varve verify --deep', or REINDEX if a function of"
              + " the index has changed");
    }
    return row;
  }

  /// Returns the rows of some [entries][TableReads#indexEntries], without fetching them if the
  /// entries suffice.
  static RowCursor cursor(
      StatementContext context, Table table, Index index, Entries entries, int[] columns) {
    if (index.holdsRows()) {
      return context.reads().decode(table, entries, columns);
    }
    IndexedRows fetch = new IndexedRows(context, table, columns);
    return context
        .reads()
        .decode(
            table,
            KeyRows.covers(table, index, columns) && context.tuning().allows(Shortcut.INDEX_ONLY)
                ? new KeyRows(entries, table, index, columns, fetch)
                : new Entries.Indexed(entries, fetch),
            columns);
  }
}
