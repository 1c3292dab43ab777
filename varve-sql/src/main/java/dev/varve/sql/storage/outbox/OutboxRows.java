package dev.varve.sql.storage.outbox;

import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.VirtualColumns;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Reads all rows of a synced table as its base should have them, whether or not they were sent.
///
/// @threads safe
public final class OutboxRows {
  /// The times, in microseconds, that tell a time series' rows from its history on the base.
  ///
  /// @param oldest no row is earlier
  /// @param evictedThrough retention has removed no later row
  public record Extent(long oldest, long evictedThrough) {}

  private final SqlStore store;
  private final SyncedTable synced;
  private final Outbox.Source source;
  private final String filter;

  OutboxRows(SqlStore store, SyncedTable synced, Outbox.Source source, String filter) {
    this.store = store;
    this.synced = synced;
    this.source = source;
    this.filter = filter;
  }

  /// Returns the time of a time series' first row, or the greatest long if it has none.
  static long oldest(StatementContext context, Table table) {
    try (RowCursor rows = context.reads().scan(table, new int[] {table.timeColumn()})) {
      return rows.next() ? SeriesKey.of(rows.key()).time() : Long.MAX_VALUE;
    }
  }

  /// Returns the present extent. A table that is no time series has no history.
  public Extent extent() {
    if (source.table().series() == null) {
      return new Extent(Long.MIN_VALUE, Long.MIN_VALUE);
    }
    try (SqlTransaction transaction = begin()) {
      long oldest = transaction.run(0, context -> oldest(context, table(context)));
      byte[] losses = synced.read(SyncedTable.LOSSES);
      return new Extent(oldest, OutboxState.Losses.decode(losses, synced.older).evictedThrough());
    }
  }

  /// Returns the device's present schema.
  public Schema schema() {
    return store.schema();
  }

  /// Passes the key and the contents of each row that satisfies the filter, from one snapshot.
  /// Throws SQLSTATE 40001 if the table's definition has changed.
  ///
  /// @param times the ranges to read of a time series. Other tables are read whole.
  public void forEach(List<PinAccess.Range> times, BiConsumer<byte[], Outbox.Change> action) {
    try (SqlTransaction transaction = begin()) {
      var _ =
          transaction.run(
              0,
              context -> {
                Table table = table(context);
                OutboxRead read =
                    new OutboxRead(
                        context,
                        synced,
                        table,
                        filter,
                        source.generation().offset(synced.identity),
                        0);
                for (KeyRange keys : keys(context, table, times)) {
                  scan(context, read, keys, action);
                }
                return true;
              });
    }
  }

  private static List<KeyRange> keys(
      StatementContext context, Table table, List<PinAccess.Range> times) {
    if (table.series() == null) {
      return List.of(Keys.all(table.space()));
    }
    byte[] prefix = context.view().series(table.space()).rowPrefix;
    return times.stream()
        .map(range ->
            new Span(SeriesKey.start(range.from()), SeriesKey.end(range.to()), 0, 0, false))
        .map(span -> span.keys(prefix))
        .toList();
  }

  private void scan(
      StatementContext context,
      OutboxRead read,
      KeyRange keys,
      BiConsumer<byte[], Outbox.Change> action) {
    Table table = source.table();
    boolean virtual = VirtualColumns.among(table, table.allColumns());
    // A content id is a hash of the stored row, which a cursor shows with its virtual columns.
    try (Entries stored = context.entries(table.space(), keys, false)) {
      while (stored.next()) {
        context.checkCancelled();
        byte[] key = stored.key();
        byte[] bytes = stored.value().toArray();
        @Nullable Object[] row =
            context
                .pieces()
                .decode(table, virtual ? VirtualColumns.fill(context, table, bytes) : bytes);
        if (read.selects(row)) {
          context.pieces().loadAll(row);
          long id = read.syncId(key, () -> bytes);
          action.accept(key, read.change(Outbox.Action.STORE, id, key, row));
        }
        context.releaseCharges();
      }
    }
  }

  private SqlTransaction begin() {
    return store.begin(Isolation.READ_COMMITTED, true, new Interrupts());
  }

  @SuppressWarnings("ReferenceEquality") // An unchanged table keeps its instance.
  Table table(StatementContext context) {
    if (context.schema().findTable(source.table().id()) != source.table()) {
      throw new SqlException(
          SqlState.SERIALIZATION_FAILURE, "the table was altered during the comparison");
    }
    return source.table();
  }
}
