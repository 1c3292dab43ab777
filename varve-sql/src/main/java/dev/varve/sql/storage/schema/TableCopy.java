package dev.varve.sql.storage.schema;

import dev.varve.sql.catalog.Renumbering;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.BorrowedTables;
import dev.varve.sql.storage.PieceReader;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import org.jspecify.annotations.Nullable;

/// Fills a table's [copy][Renumbering] with its rows as they are stored. No default, check or
/// trigger runs; index expressions run as the table's owner.
public record TableCopy(StatementContext context, SchemaEditor editor, Renumbering ids) {
  /// Copies the counters and, unless the copy borrows them, the rows of a snapshot.
  public void run(StatementContext snapshot, Table from, Table to) {
    SqlTransaction transaction = context.transaction();
    long lastNumber = editor.lastAutoIncrement(from.space());
    boolean borrows = BorrowedTables.of(transaction).contains(to);
    if (lastNumber != 0 || borrows) {
      editor.raiseAutoIncrement(to.space(), lastNumber);
    }
    transaction.session().zoneLags.inherit(transaction.store(), from, to);
    if (borrows) {
      if (transaction.store().hasPieces(to.space())) {
        transaction.saveCounters(
            transaction.writes(transaction.state(PieceReference.spaceOf(to.space()))));
      }
      return;
    }

    try (RowCursor cursor = snapshot.reads().scan(from, from.storedColumns())) {
      if (cursor.next()) {
        editor.runAs(
            editor.schema().entry(to.id()).grants().owner(),
            () -> addRows(cursor, snapshot.pieces(), from, to));
      }
    }
  }

  private void addRows(RowCursor cursor, PieceReader pieces, Table from, Table to) {
    TableRows rows = context.transaction().rows(to, editor.schema());

    do {
      byte[] stored = cursor.stored();
      @Nullable Object[] row = RowCodec.decode(to, stored);
      pieces.stream(from, row);
      boolean differs = ids.redirect(row) || RowCodec.hasReferences(stored);
      // A time series keeps its row ids, which are its order of arrival.
      byte[] oldKey = to.series() == null ? null : cursor.key();
      if (oldKey != null) {
        rows.writes.space.lastRowId.accumulateAndGet(SeriesKey.of(oldKey).id(), Math::max);
      }
      if (differs) {
        rows.add(context, rows.key(row, oldKey), row, true);
      } else {
        rows.add(context, rows.key(row, oldKey), stored, row, true);
      }
    } while (cursor.next());
  }
}
