package dev.varve.sql.storage.shard;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.remote.RemoteRows;
import dev.varve.sql.storage.remote.RowOperation;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.transfer.CatchUp;
import dev.varve.sql.storage.transfer.Departure;
import dev.varve.sql.txn.LockMode;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/// Relays the pages of a [Departure] to the target of a move, within the move's transaction.
///
/// @threads the transaction's
final class BandCopy {
  /// A statement ends after this many pages, so that the other shards can release its snapshot.
  private static final int STATEMENT_PAGES = 16;

  private final SqlTransaction transaction;
  private final SlotMove move;
  private final int vacated;
  private final LongConsumer pause;
  private long rows;
  private long bytes;
  private long reportedBytes;
  private boolean sealed;
  private boolean failed;

  /// @param held all slots of the source
  /// @param pause runs between statements while writers continue, with the bytes since its last
  ///   call
  BandCopy(SqlTransaction transaction, SlotMove move, BitSet held, LongConsumer pause) {
    this.transaction = transaction;
    this.move = move;
    this.pause = pause;
    held.andNot(move.slots());
    vacated = Bands.touching(move.slots()) & ~Bands.touching(held);
  }

  /// Copies until few changes are left. Returns whether there were more than a few.
  boolean approach() {
    failed = true;
    if (sealed) {
      // Another transaction may have left staged writes, which the commit would have to apply.
      transaction.run(0, this::seal);
    }
    boolean many = CatchUp.approach(this::copyRound, this::sealRound);
    failed = false;
    return many;
  }

  /// Returns whether [#approach] has thrown. Pages may then be lost, so the move must not continue.
  boolean hasFailed() {
    return failed;
  }

  private CatchUp.Round copyRound() {
    long rowsBefore = rows;
    long bytesBefore = bytes;
    while (transaction.run(0, this::relay)) {
      report();
    }
    return new CatchUp.Round(rows - rowsBefore, bytes - bytesBefore);
  }

  private void sealRound() {
    report();
    transaction.run(0, this::seal);
    sealed = true;
  }

  private void report() {
    long copied = bytes - reportedBytes;
    reportedBytes = bytes;
    pause.accept(copied);
  }

  /// Returns the size of all pages so far.
  long bytes() {
    return bytes;
  }

  /// Copies the last changes, once the slots are locked. Returns the bytes that no pause has
  /// counted.
  long finish() {
    while (transaction.run(0, this::relay)) {
      // The round has further pages.
    }
    return bytes - reportedBytes;
  }

  /// Returns whether the round continues. The source reads a page while the target writes the last.
  private boolean relay(StatementContext context) {
    List<Table> tables = Departure.tables(context.schema());
    if (tables.isEmpty()) {
      return false;
    }
    tables.forEach(table -> transaction.rows(table, context.schema(), LockMode.ROW_EXCLUSIVE));
    ShardAccess shards = context.shards();
    shards.read(move.slots());
    transaction.forbidRestarts();
    byte[] next =
        request(context, RowOperation.DEPART)
            .bytes(move.slots().toByteArray())
            .number(vacated)
            .toBytes();
    CompletableFuture<byte[]> stored = CompletableFuture.completedFuture(ShardMessage.EMPTY);
    boolean more = true;
    for (int pages = 0; more && pages < STATEMENT_PAGES; pages++) {
      byte[] encoded = shards.await(shards.call(move.from(), next, false));
      Departure.Page page = Departure.Page.read(new MessageReader(encoded));
      if (page.count() > 0) {
        var _ = shards.await(stored);
        stored =
            shards.call(
                move.to(), request(context, RowOperation.ARRIVE).raw(encoded).toBytes(), false);
      }
      rows += page.count();
      bytes += page.rows().length;
      more = page.more();
    }
    var _ = shards.await(stored);
    return more;
  }

  private boolean seal(StatementContext context) {
    byte[] request = request(context, RowOperation.SEAL_EARLY).toBytes();
    Stream.of(move.to(), move.from())
        .map(shard -> context.shards().call(shard, request, false))
        .toList()
        .forEach(context.shards()::await);
    return true;
  }

  private static MessageWriter request(StatementContext context, RowOperation operation) {
    return RemoteRows.request(context, true).number(operation.code).number(0);
  }
}
