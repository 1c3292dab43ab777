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

  /// Copies until few changes are left.
  public void approach(StatementContext context) {
    var _ = CatchUp.approach(() -> copyRound(context), context.transaction().sealing()::sealEarly);
  }

  /// Copies the last changes. The transaction has locked the table.
  public void finish(StatementContext context) {
    var _ = copyRound(context);
    feed.close();
  }

  private CatchUp.Round copyRound(StatementContext context) {
    TableRows rows = context.transaction().rows(to, context.schema());
    feed.startRound(List.of(from));
    CatchUp.Round round = CatchUp.Round.EMPTY;
    for (RowFeed.Part part = feed.next(); part != null; part = feed.next()) {
      context.checkCancelled();
      byte[] stored = part.rows().value().toArray();
      Object[] row = RowCodec.decode(from, stored);
      byte[] old = part.rows().key();
      byte[] key =
          to.primaryKey() != null || to.space().columnar()
              ? rows.key(row, old)
              : Bands.rowKey(to, Bands.rowId(from.space(), old), row);
      Arrival.change(context, rows, part.adds(), key, stored, row);
      round = round.plus(1, stored.length);
    }
    return round;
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
