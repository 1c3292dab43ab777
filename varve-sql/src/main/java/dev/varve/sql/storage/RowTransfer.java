package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.HashSlots;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Takes the rows of some slots out of a shard's table, and puts them into another's. The rows do
/// not change, so no constraint, trigger or sync sees this.
final class RowTransfer {
  private static final int TAKE = 1;
  private static final int PUT = 2;
  private static final int PAGE_BYTES = 256 << 10;

  private final StatementContext context;

  /// The scan of the table that is being taken.
  private @Nullable RowCursor cursor;

  private boolean indexed;
  private int nextSlot;

  RowTransfer(StatementContext context) {
    this.context = context;
    context.transaction.movesRows = true;
  }

  /// Some rows, and how many were read to find them.
  record Page(byte[] rows, int count, long examined, boolean more) {
    static Page decode(byte[] reply) {
      ShardMessage.Reader in = new ShardMessage.Reader(reply);
      return new Page(in.bytes(), in.integer(), in.number(), in.flag());
    }
  }

  /// Returns the request that deletes and returns the next [Page] of a table.
  static byte[] take(Table table, BitSet slots) {
    return new ShardMessage().code(TAKE).integer(table.id()).bytes(slots.toByteArray()).toBytes();
  }

  static byte[] put(Table table, Page page) {
    return new ShardMessage().code(PUT).integer(table.id()).raw(page.rows).toBytes();
  }

  byte[] handle(byte[] request) {
    ShardMessage.Reader in = new ShardMessage.Reader(request);
    int kind = in.code();
    Table table = context.schema().table(in.integer());
    TableRows rows = context.transaction.rows(table, context.schema(), LockMode.ROW_EXCLUSIVE);
    if (kind == TAKE) {
      return takePage(table, rows, BitSet.valueOf(in.bytes()));
    }
    while (in.hasMore()) {
      context.checkCancelled();
      Object[] row = decode(rows, in.bytes());
      rows.add(context, rows.key(row, null), row, true);
    }
    return ShardMessage.EMPTY;
  }

  private Object[] decode(TableRows rows, byte[] stored) {
    Object[] row = RowCodec.decode(rows.table, stored);
    rows.rules.computeVirtual(context, row);
    return row;
  }

  private byte[] takePage(Table table, TableRows rows, BitSet slots) {
    int column = requireNonNull(Distribution.of(table)).column();
    ShardMessage page = new ShardMessage();
    int count = 0;
    long examined = 0;
    Object[] value = new Object[1];
    while (page.size() < PAGE_BYTES && advance(table, column, slots)) {
      examined++;
      requireNonNull(cursor).read(value, 0);
      if (slots.get(HashSlots.of(value[0]))) {
        WriteSet.Node node =
            rows.lock(context, rows.writes, cursor.key(), WriteSet.WRITE | WriteSet.REMOVE);
        // Retention may have deleted the row since the snapshot.
        byte[] stored = rows.writes.latest(node);
        if (stored != null) {
          rows.remove(context, node, decode(rows, stored), false);
          page.bytes(stored);
          count++;
        }
      }
    }
    return new ShardMessage()
        .bytes(page.toBytes())
        .integer(count)
        .number(examined)
        .flag(cursor != null)
        .toBytes();
  }

  /// Moves to the next row that may be in the slots. At the table's end there is no cursor.
  private boolean advance(Table table, int column, BitSet slots) {
    while (cursor == null || !cursor.next()) {
      int first = slots.nextSetBit(cursor == null ? 0 : nextSlot);
      if (cursor != null) {
        cursor.close();
        cursor = null;
        first = indexed ? first : -1;
      }
      if (first < 0) {
        return false;
      }
      Index index = slotIndex(table, column);
      indexed = index != null;
      nextSlot = slots.nextClearBit(first);
      IndexRange range = new IndexRange(new Object[0], (long) first, true, (long) nextSlot, false);
      int[] columns = {column};
      cursor =
          index == null
              ? context.scan(table, columns)
              : context.scan(table, index, range, false, columns);
    }
    return true;
  }

  /// Returns an ordered index of all rows that starts with their slot, or null.
  private static @Nullable Index slotIndex(Table table, int column) {
    String sql =
        Distribution.FUNCTION + "(" + Parser.quote(table.columns().get(column).name()) + ")";
    return table.indexes().stream()
        .filter(index -> index.ready() && index.isOrdered())
        .filter(index -> index.shape().predicate() == null)
        .filter(index -> index.shape().expressions().containsKey(0))
        .filter(index -> requireNonNull(index.shape().expressions().get(0)).sql().equals(sql))
        .findFirst()
        .orElse(null);
  }
}
