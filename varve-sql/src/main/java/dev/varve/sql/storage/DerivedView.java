package dev.varve.sql.storage;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.RowCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [DerivedIndex]'s data, its unapplied changes and its table's rows, all at one snapshot.
///
/// @threads one at a time
/// @lifetime that of its statement
public final class DerivedView {
  /// The version of a view that cannot be compared with others.
  public static final long UNKNOWN_VERSION = -1;

  /// A write to a row that the index does not contain yet. No two changes have equal ids.
  public record Change(byte[] id, byte[] rowKey) {
    /// Returns a random number that distinguishes the changes of one row.
    public long stamp() {
      return ByteBuffer.wrap(id).getLong(id.length - Long.BYTES);
    }
  }

  private final StatementContext context;
  private final Table table;
  private final Space space;
  private final Index index;

  /// The columns that are read: those of the index, or all if it is computed.
  private final int[] columns;

  private @Nullable IndexKeys computed;

  /// Null if the index has the same row keys as its table.
  private final byte @Nullable [] rowPrefix;

  DerivedView(StatementContext context, Table table, Index index) {
    this.context = context;
    this.table = table;
    space = index.space();
    this.index = index;
    rowPrefix = get(DerivedStorage.ROW_PREFIX);
    columns = new int[index.isComputed() ? table.columns().size() : index.columns().size()];
    Arrays.setAll(columns, i -> index.isComputed() ? i : index.columns().get(i));
  }

  /// Returns the statement, for cancellation and settings.
  public StatementContext statement() {
    return context;
  }

  /// Returns a number that is equal for views with equal data and changes, or [#UNKNOWN_VERSION].
  public long version() {
    SpaceState state = context.transaction.store.find(space);
    long last = state == null ? UNKNOWN_VERSION : state.lastCommit;
    return last > context.view.commit || context.transaction.findWrites(space) != null
        ? UNKNOWN_VERSION
        : last;
  }

  /// Returns a value written through [DerivedStorage].
  public byte @Nullable [] get(byte[] key) {
    return context.view.of(space).get(DerivedStorage.key(space, key));
  }

  /// Returns the changes in row key order, ending with the row at which `limit` is reached.
  public List<Change> changes(int limit) {
    List<Change> changes = new ArrayList<>();
    try (Entries entries =
        context.untrackedEntries(
            space, KeyRange.prefix(DerivedStorage.key(space, DerivedStorage.CHANGES)), false)) {
      while (entries.next()
          && (changes.size() < limit
              || Arrays.equals(indexKey(entries.value().toArray()), changes.getLast().rowKey()))) {
        changes.add(new Change(entries.key(), indexKey(entries.value().toArray())));
      }
    }
    return changes;
  }

  /// Returns a row's indexed values. Returns null if the row is deleted, or left out of a partial
  /// index.
  public @Nullable Object @Nullable [] values(byte[] indexKey) {
    byte[] rowKey = tableKey(indexKey);
    context.checkCancelled();
    byte[] stored = context.read(table.space(), rowKey);
    if (stored == null) {
      return null;
    }
    Object[] row = new Object[columns.length];
    RowCodec.decode(table, new ByteSlice().wrap(stored), rowKey, columns, row, 0);
    context.pieces().resolve(table, columns, row, 0);
    return indexed(row);
  }

  /// Returns the indexed values of the current row of a [#scan].
  public @Nullable Object @Nullable [] values(RowCursor rows) {
    return indexed(rows.row());
  }

  private @Nullable Object @Nullable [] indexed(@Nullable Object[] row) {
    if (!index.isComputed()) {
      return row;
    }
    if (computed == null) {
      computed =
          new IndexKeys(
              table, index, context.transaction.store.compiler(context.schema().homeOf(table)));
    }
    return computed.valuesIfIncluded(context, row);
  }

  /// Returns the key by which the index knows the current row of a [#scan].
  public byte[] key(RowCursor rows) {
    return indexKey(rows.key());
  }

  private byte[] indexKey(byte[] rowKey) {
    return rowPrefix == null ? rowKey : Keys.moved(rowKey, rowPrefix);
  }

  /// Returns a row's key in the table, as a reader must return it. It differs from the index's key
  /// only in the copy of a template.
  public byte[] tableKey(byte[] rowKey) {
    return rowPrefix == null ? rowKey : Keys.moved(rowKey, Keys.start(table.space()).toByteArray());
  }

  /// Scans all rows.
  public RowCursor scan() {
    return context.reads().scan(table, columns);
  }
}
