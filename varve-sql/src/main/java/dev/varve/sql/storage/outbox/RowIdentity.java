package dev.varve.sql.storage.outbox;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import java.util.List;

/// Identifies the rows of a synced table on the base.
///
/// A device that is restored from a backup gives numbers out a second time. Rows that Varve numbers
/// therefore have a *sync id*, which differs for each run of the store.
public enum RowIdentity {
  /// A primary key that the application chooses. There is no sync id.
  KEY,
  /// A serial primary key and the sync id.
  SERIAL,
  /// The sync id of a table without a primary key.
  ROW,
  /// The time and the sync id of a time series.
  SERIES;

  /// Returns a table's kind of identity.
  public static RowIdentity of(Table table) {
    Index primary = table.primaryKey();
    if (primary == null) {
      return table.series() == null ? ROW : SERIES;
    }
    Column first = table.columns().get(primary.columns().getFirst());
    return primary.columns().size() == 1
            && first.type().isInteger()
            && (first.autoIncrement() || first.sequenceId() != 0)
        ? SERIAL
        : KEY;
  }

  /// Returns the positions of the columns that are part of a table's identity.
  public static List<Integer> columns(Table table) {
    Index primary = table.primaryKey();
    return primary != null
        ? primary.columns()
        : table.series() == null ? List.of() : List.of(table.timeColumn());
  }

  /// Returns whether rows keep their identities and keys across a change of the table.
  static boolean isSame(Table a, Table b) {
    return of(a) == of(b) && shape(a).equals(shape(b));
  }

  private static List<String> shape(Table table) {
    return columns(table).stream()
        .map(table.columns()::get)
        .map(c -> c.name() + " " + c.slot() + " " + (c.type().isInteger() ? "" : c.type()))
        .toList();
  }
}
