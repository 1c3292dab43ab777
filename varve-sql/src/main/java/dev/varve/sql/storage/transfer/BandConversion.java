package dev.varve.sql.storage.transfer;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.Participant;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.RowCodec;
import java.util.List;

/// Copies one shard's rows of a table into spaces with [Bands], while writers continue. The
/// transaction then commits the rows together with the table's new definition.
///
/// @threads the transaction's
public final class BandConversion implements Participant {
  /// After a round of at most this many rows, the next is short enough for writers to wait.
  public static final int LAST_ROUND_ROWS = 256;

  private final Table from;
  private final Table to;
  private final RowFeed feed;

  private BandConversion(SqlTransaction transaction, Table from, Table to) {
    this.from = from;
    this.to = to;
    feed = new RowFeed(transaction, Keys::all);
    to.spaces().forEach(transaction::create);
  }

  /// Returns the transaction's conversion, which the first call starts.
  public static BandConversion of(SqlTransaction transaction, Table from, Table to) {
    return transaction.participant(Role.TRANSFERS) instanceof BandConversion known
        ? known
        : transaction.join(Role.TRANSFERS, new BandConversion(transaction, from, to));
  }

  /// Returns whether another round is worthwhile, given the sizes of the last two. Writers that are
  /// about as fast as the copy must wait in the end.
  public static boolean gains(long before, long last) {
    return last < before - before / 4;
  }

  /// Copies until few changes are left.
  public void approach(StatementContext context) {
    long before = Long.MAX_VALUE;
    for (long rows = copyRound(context); rows > LAST_ROUND_ROWS; rows = copyRound(context)) {
      context.transaction().sealEarly();
      if (!gains(before, rows)) {
        return;
      }
      before = rows;
    }
  }

  /// Copies the last changes. The transaction has locked the table.
  public void finish(StatementContext context) {
    var _ = copyRound(context);
    feed.close();
  }

  private long copyRound(StatementContext context) {
    TableRows rows = context.transaction().rows(to, context.schema());
    feed.startRound(List.of(from));
    long count = 0;
    for (RowFeed.Part part = feed.next(); part != null; part = feed.next(), count++) {
      context.checkCancelled();
      byte[] stored = part.rows().value().toArray();
      Object[] row = RowCodec.decode(from, stored);
      byte[] old = part.rows().key();
      byte[] key =
          to.primaryKey() != null || to.space().columnar()
              ? rows.key(row, old)
              : Bands.rowKey(to, Bands.rowId(from.space(), old), row);
      Arrival.change(context, rows, part.adds(), key, stored, row);
    }
    return count;
  }

  @Override
  public void rollBack(long[] mark, int statement, boolean releasesLocks) {
    // The statement is its transaction's only one, and does not run again.
  }

  @Override
  public void close() {
    feed.close();
  }
}
