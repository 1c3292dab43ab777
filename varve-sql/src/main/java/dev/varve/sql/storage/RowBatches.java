package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.ByteStrings;
import dev.varve.sql.type.ColumnVector;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds encoded rows to a row table that has no watcher and no computed index. The rows, and the
/// entries of each plain index, go to the sink as one batch. A batch that the sink declines is
/// added one by one, which waits for locks and finds the first duplicate.
///
/// @threads one at a time
public final class RowBatches {
  /// The distribution column and the columns that any index reads, in ascending order.
  public final int[] indexed;

  private final StatementContext context;
  private final TableRows rows;
  private final Table table;
  private final boolean existing;
  private final KeyWriter keyBytes = new KeyWriter();
  private int position;

  /// @param existing whether a schema change copies the rows
  public RowBatches(StatementContext context, TableRows rows, boolean existing) {
    this.context = context;
    this.rows = rows;
    this.existing = existing;
    table = rows.table;
    Stream<Integer> placing =
        Distribution.of(table) != null
            ? Stream.of(requireNonNull(table.distribution()).column())
            : Stream.empty();
    indexed =
        Stream.concat(placing, table.indexes().stream().flatMap(index -> index.columns().stream()))
            .mapToInt(i -> i)
            .distinct()
            .sorted()
            .toArray();
  }

  /// Adds rows whose [#indexed] columns are in the vectors, from the row `from` on.
  public void add(ByteStrings stored, ColumnVector[] columns, int from) {
    position = from;
    ByteStrings keys = packRows(stored, columns, from);
    List<IndexKeys> declined = new ArrayList<>(0);
    for (IndexKeys index : rows.secondary) {
      if (keys != null && !packEntries(index.index, keys, columns, from)) {
        declined.add(index);
      }
    }
    @Nullable Object[] row = new Object[columns.length];
    for (int i = 0; (keys == null || !declined.isEmpty()) && i < stored.count(); i++) {
      position = from + i;
      for (int column : indexed) {
        row[column] = columns[column].get(position);
      }
      if (keys == null) {
        rows.add(context, rows.key(row, null), stored.get(i), row, existing);
      } else {
        for (IndexKeys index : declined) {
          rows.addEntries(context, index, keys.get(i), row, existing);
        }
      }
    }
  }

  /// Returns the row of the vectors at which [#add] has thrown.
  public int failedRow() {
    return position;
  }

  /// Returns the keys of the rows, or null if the sink has not taken them.
  private @Nullable ByteStrings packRows(ByteStrings stored, ColumnVector[] columns, int from) {
    int count = stored.count();
    if (table.series() != null
        || (table.space().banded() && table.primaryKey() == null)
        || !context.tuning().allows(Shortcut.BATCHED_ROWS)) {
      return null;
    }
    Index primary = table.primaryKey();
    ByteStrings keys =
        primary != null
            ? Keys.of(table, primary, columns, from, count, null, keyBytes)
            : Keys.ofIds(table.space(), rows.nextRowIds(count), count, keyBytes);
    for (int i = 0; keys != null && table.space().banded() && i < count; i++) {
      rows.useBand(keys.get(i));
    }
    return keys != null && rows.pack(context, rows.writes, keys, stored, primary != null)
        ? keys
        : null;
  }

  private boolean packEntries(Index index, ByteStrings rowKeys, ColumnVector[] columns, int from) {
    if (!index.isOrdered()
        || index.isInverted()
        || !index.ready()
        || index.isExclusion()
        || index.deferral().deferrable()) {
      return false;
    }
    ByteStrings keys = Keys.of(table, index, columns, from, rowKeys.count(), rowKeys, keyBytes);
    return keys != null && rows.pack(context, rows.writes(index), keys, rowKeys, index.unique());
  }

  /// Adds the rows of a cursor as they are stored. Only the indexed columns are decoded.
  public void copy(RowCursor source) {
    ColumnVector[] columns = new ColumnVector[table.columns().size()];
    ColumnVector[] decoded = new ColumnVector[indexed.length];
    for (int i = 0; i < indexed.length; i++) {
      columns[indexed[i]] =
          decoded[i] =
              new ColumnVector(table.columns().get(indexed[i]).type(), RowCodec.BATCH_ROWS);
    }
    for (ByteStrings stored = source.nextStored(decoded);
        stored.count() > 0;
        stored = source.nextStored(decoded)) {
      for (int column : indexed) {
        if (columns[column].hasNulls && table.columns().get(column).notNull()) {
          throw new Violations(context, table).existingNull(table.columns().get(column));
        }
      }
      add(stored, columns, 0);
    }
  }
}
