package dev.varve.sql.storage.shard;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.remote.RemoteRows;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.HashSlots;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Takes the rows of some slots out of a shard's table, and puts them into another's. The rows do
/// not change, so no constraint, trigger or sync sees this.
final class RowTransfer {
  private final StatementContext context;
  private final Object[] value = new Object[1];

  /// The scan of the table that is being taken.
  private @Nullable RowCursor cursor;

  private boolean indexed;
  private int nextSlot;

  RowTransfer(StatementContext context) {
    this.context = context;
    declareMove(context);
  }

  /// Marks a statement's transaction as one that only moves rows.
  static void declareMove(StatementContext context) {
    context.transaction().purpose(SqlTransaction.Purpose.MOVE);
    context.transaction().session().yieldInDeadlocks();
  }

  /// Some rows, and how many were read to find them.
  record Page(byte[] rows, int count, long examined, boolean more) {
    static Page read(MessageReader in) {
      return new Page(in.bytes(), in.integer(), in.number(), in.flag());
    }

    void write(MessageWriter out) {
      out.bytes(rows).number(count).number(examined).flag(more);
    }
  }

  private TableRows rows(Table table) {
    return context.transaction().rows(table, context.schema(), LockMode.ROW_EXCLUSIVE);
  }

  /// Counts the rows of some slots, without a lock.
  SlotSizes count(Table table, BitSet slots) {
    int column = requireNonNull(Distribution.of(table)).column();
    long rowBytes =
        context.sizes().bytes(table.space())
            / Math.max(1, context.transaction().state(table.space()).rows);
    SlotSizes sizes = new SlotSizes();
    Index index = slotIndex(table, column);
    for (BitSet left = (BitSet) slots.clone(); advance(table, column, left, _ -> false); ) {
      int slot = slot();
      if (index == null) {
        sizes.addRow(slot, rowBytes, true);
        continue;
      }
      // A slot's rows are scattered over the table, so only its first one is fetched.
      requireNonNull(cursor).close();
      cursor = null;
      left.clear(0, slot + 1);
      try (RowCursor entries =
          context.reads().scan(table, index, range(slot, slot + 1), false, new int[0])) {
        while (entries.next()) {
          sizes.addRow(slot, rowBytes, false);
        }
      }
    }
    return sizes;
  }

  private static IndexRange range(long firstSlot, long endSlot) {
    return new IndexRange(new Object[0], firstSlot, true, endSlot, false);
  }

  private int slot() {
    requireNonNull(cursor).read(value, 0);
    return HashSlots.of(value[0]);
  }

  /// Deletes and returns the next rows of some slots.
  Page take(Table table, BitSet slots) {
    return takePage(table, rows(table), slots);
  }

  /// Adds the rows of a [Page].
  void put(Table table, byte[] page) {
    TableRows rows = rows(table);
    for (MessageReader in = new MessageReader(page); in.hasMore(); ) {
      context.checkCancelled();
      Object[] row = RowCodec.decode(table, in.bytes());
      rows.add(context, rows.key(row, null), row, true);
    }
  }

  /// Adds rows that another copy of the table has returned.
  void put(Table table, List<@Nullable Object[]> copied) {
    TableRows rows = rows(table);
    copied.forEach(row -> rows.add(context, rows.key(row, null), row, true));
  }

  private Page takePage(Table table, TableRows rows, BitSet slots) {
    int column = requireNonNull(Distribution.of(table)).column();
    MessageWriter page = new MessageWriter();
    int count = 0;
    long examined = 0;

    LongPredicate taken = TakenSegments.of(context, table, slots);
    while (page.size() < RemoteRows.MESSAGE_BYTES && advance(table, column, slots, taken)) {
      examined++;
      if (slots.get(slot())) {
        WriteSet.Node node =
            rows.lock(
                context,
                rows.writes,
                requireNonNull(cursor).key(),
                WriteSet.WRITE | WriteSet.REMOVE);
        // Retention may have deleted the row since the snapshot.
        byte[] stored = rows.writes.latest(node);
        if (stored != null) {
          rows.remove(context, node, RowCodec.decode(table, stored));
          page.bytes(stored);
          count++;
        }
      }
    }
    return new Page(page.toBytes(), count, examined, cursor != null);
  }

  /// Moves to the next row that may be in the slots. At the table's end there is no cursor.
  private boolean advance(Table table, int column, BitSet slots, LongPredicate skipsSegment) {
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

      int[] columns = {column};
      cursor =
          index == null
              ? context.reads().scan(table, columns)
              : context.reads().scan(table, index, range(first, nextSlot), false, columns);
      cursor.skipSegments(skipsSegment);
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
