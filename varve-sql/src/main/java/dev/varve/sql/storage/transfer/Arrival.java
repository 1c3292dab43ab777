package dev.varve.sql.storage.transfer;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.MergedEntries;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;

/// The target's side of a move, which applies the pages of a [Departure]. The rows do not change,
/// so no constraint, trigger or sync sees this.
public final class Arrival {
  private Arrival() {}

  static TableRows rows(StatementContext context, int table) {
    return context
        .transaction()
        .rows(context.schema().table(table), context.schema(), LockMode.ROW_EXCLUSIVE);
  }

  public static void apply(StatementContext context, Departure.Page page) {
    context.expectInserts(page.count());
    TableRows rows = null;
    for (MessageReader in = new MessageReader(page.rows()); in.hasMore(); ) {
      int table = in.integer();
      rows = rows == null || rows.table.id() != table ? rows(context, table) : rows;
      apply(context, rows, in.flag(), in.bytes(), in.bytes());
    }
  }

  /// A time series numbers its rows in order of arrival on each shard, so they get new keys.
  private static void apply(
      StatementContext context, TableRows rows, boolean adds, byte[] key, byte[] stored) {
    Object[] row = RowCodec.decode(rows.table, stored);
    byte[] own =
        rows.table.series() == null
            ? key
            : adds
                ? rows.key(row, null)
                : findEqual(rows, Bands.ofRow(rows.table, row), SeriesKey.of(key).time(), stored);
    change(context, rows, adds, own, stored, row);
  }

  /// Adds or removes a row under a key that may have come from another space or shard.
  static void change(
      StatementContext context,
      TableRows rows,
      boolean adds,
      byte[] key,
      byte[] stored,
      Object[] row) {
    Table table = rows.table;
    assert Keys.spaceId(key) == table.space().id()
            && Bands.ofKey(table.space(), key) == Bands.ofRow(table, row)
        : "a row is outside its band";
    if (!adds) {
      rows.remove(context, rows.lock(context, rows.writes, key), row);
      return;
    }
    if (table.primaryKey() == null) {
      rows.writes.space.lastRowId.accumulateAndGet(
          table.space().columnar() ? SeriesKey.of(key).id() : Bands.rowId(table.space(), key),
          Math::max);
    }
    rows.add(context, key, stored, row, true);
  }

  /// Equal rows cannot be told apart, so any of them will do.
  private static byte[] findEqual(TableRows rows, int band, long time, byte[] stored) {
    byte[] prefix = SeriesKey.prefix(rows.table.space(), band, SeriesKey.ROW);
    KeyRange range =
        KeyRange.closed(SeriesKey.start(time).bytes(prefix), SeriesKey.end(time).bytes(prefix));
    try (Entries found =
        MergedEntries.of(
            SpaceState.of(rows.writes).committed(range),
            rows.writes,
            range,
            false,
            Integer.MAX_VALUE)) {
      while (found.next()) {
        if (RowCodec.isSame(rows.table, found.value().toArray(), stored)) {
          return found.key();
        }
      }
    }
    throw new SqlException(
        SqlState.INTERNAL_ERROR,
        "a moved row of " + Names.quote(rows.table.name()) + " is missing on its new shard");
  }
}
