package dev.varve.sql.storage.shard;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.remote.RemoteRows;
import dev.varve.sql.storage.remote.RowOperation;
import dev.varve.sql.storage.schema.ShardSchema;
import dev.varve.sql.txn.LockMode;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The statements that move the rows of some slots from one shard to another, one by one. Tables
/// with bands are left to a [BandCopy].
record SlotMove(BitSet slots, int from, int to) {
  /// The rows that were moved, and the most rows of other slots that a statement has read.
  record Amount(long rows, long bytes, long skipped) {
    static final Amount NONE = new Amount(0, 0, 0);

    Amount plus(Amount other) {
      return new Amount(rows + other.rows, bytes + other.bytes, Math.max(skipped, other.skipped));
    }
  }

  /// Returns the move of at most so many of the slots.
  SlotMove first(int count) {
    BitSet some = new BitSet();
    slots.stream().limit(count).forEach(some::set);
    return new SlotMove(some, from, to);
  }

  private static List<Table> tables(StatementContext context) {
    return context.schema().catalog().distributed().stream()
        .filter(table -> !Distribution.isReference(table) && !table.space().banded())
        .toList();
  }

  SlotSizes count(StatementContext context) {
    SlotSizes total = new SlotSizes();
    context.shards().read(slots);
    tables(context).forEach(table -> total.add(askSource(context, RowOperation.COUNT, table)));
    return total;
  }

  /// Moves the present rows of column tables and time series as an ordinary writer, so that others
  /// can go on inserting. The target must have the schema.
  Amount moveColumnStore(StatementContext context) {
    List<Table> tables =
        tables(context).stream().filter(table -> table.space().columnar()).toList();
    for (Table table : tables) {
      var _ = context.transaction().rows(table, context.schema(), LockMode.ROW_EXCLUSIVE);
    }
    context.shards().write(slots);
    return move(context, tables);
  }

  /// Gives the target the schema, unless it has it. The transaction has locked some slots.
  Amount install(StatementContext context) {
    context.shards().write(slots);
    if (!context.shards().shards().contains(to)) {
      ShardSchema.install(context, to);
      context.advance();
    }
    return Amount.NONE;
  }

  /// Moves all remaining rows. The transaction has locked the slots against other writers.
  Amount moveRest(StatementContext context) {
    return install(context).plus(move(context, tables(context)));
  }

  private Amount move(StatementContext context, List<Table> tables) {
    long rows = 0;
    long bytes = 0;
    long examined = 0;
    CompletableFuture<byte[]> stored = CompletableFuture.completedFuture(ShardMessage.EMPTY);
    for (Table table : tables) {
      for (boolean more = true; more; ) {
        RowTransfer.Page page = RowTransfer.Page.read(askSource(context, RowOperation.TAKE, table));
        if (page.count() > 0) {
          var _ = context.shards().await(stored);
          stored = call(context, to, RowOperation.PUT, table, page.rows());
        }
        rows += page.count();
        bytes += page.rows().length;
        examined += page.examined();
        more = page.more();
      }
    }
    return new Amount(rows, bytes, examined - rows);
  }

  private MessageReader askSource(StatementContext context, RowOperation operation, Table table) {
    return new MessageReader(
        context.shards().await(call(context, from, operation, table, slots.toByteArray())));
  }

  private static CompletableFuture<byte[]> call(
      StatementContext context, int shard, RowOperation operation, Table table, byte[] operand) {
    MessageWriter request =
        RemoteRows.request(context, true).number(operation.code).number(table.id());
    return context.shards().call(shard, request.bytes(operand).toBytes(), false);
  }
}
