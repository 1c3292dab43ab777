package dev.varve.sql.storage.remote;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.type.HashSlots;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads a table, without a plan, on the shard that has the rows of one distribution value. The
/// keys that it returns suit the statement's `TableWriter`.
public final class PlacedRows {

  /// The rows of a scan.
  public interface Scan extends AutoCloseable {
    /// Returns the chosen columns of the next row, or null at the end.
    @Nullable Object @Nullable [] next();

    /// Returns the key of the last row.
    byte[] key();

    @Override
    default void close() {}
  }

  private final StatementContext context;
  private final Table table;
  private final int shard;

  /// Keeps the value's rows in their place until the transaction ends. If the table is not
  /// distributed, the value does not matter.
  public PlacedRows(StatementContext context, Table table, Object value) {
    this.context = context;
    this.table = table;
    RemoteRows remote = Distribution.of(table) == null ? null : RemoteRows.of(context, table);
    shard = remote == null ? ShardAccess.LOCAL : remote.place(HashSlots.of(value));
  }

  private MessageWriter ask(RowOperation operation) {
    return RemoteRows.of(context).add(shard, operation, table.id());
  }

  private MessageReader reply() {
    return RemoteRows.of(context).ask(shard);
  }

  /// Returns the key of the row with a primary key, or null.
  public byte @Nullable [] find(@Nullable Object[] primaryKey) {
    if (shard == ShardAccess.LOCAL) {
      @Nullable Object[] found = context.reads().get(table, primaryKey, new int[] {Table.ROW_KEY});
      return found == null ? null : (byte[]) found[0];
    }
    ask(RowOperation.FIND).values(primaryKey);
    return reply().value() instanceof byte[] key ? RemoteRows.key(shard, key) : null;
  }

  /// Returns all columns of a row that exists.
  public @Nullable Object[] get(byte[] key) {
    if (shard == ShardAccess.LOCAL) {
      return requireNonNull(context.reads().get(table, key, table.allColumns()));
    }
    RemoteRows.of(context).add(key, RowOperation.GET, table);
    return reply().values();
  }

  /// Scans a time series between two times, or another table between two values of its primary
  /// key's first column. Both are included, and null is no bound. The shard's rows of other
  /// distribution values are among the results. Only one scan may be open.
  public Scan scan(@Nullable Object first, @Nullable Object last, boolean reverse, int[] columns) {
    if (shard != ShardAccess.LOCAL) {
      MessageWriter out = ask(RowOperation.OPEN_TIMES).value(first).value(last).flag(reverse);
      out.list(IntStream.of(columns).boxed().toList(), (Integer column) -> out.number(column));
      return new RemoteScan();
    }
    RowCursor rows = open(context, table, first, last, reverse, columns);
    return new Scan() {
      @Override
      public @Nullable Object @Nullable [] next() {
        return rows.next() ? rows.row() : null;
      }

      @Override
      public byte[] key() {
        return rows.key();
      }

      @Override
      public void close() {
        rows.close();
      }
    };
  }

  public static RowCursor open(
      StatementContext context,
      Table table,
      @Nullable Object first,
      @Nullable Object last,
      boolean reverse,
      int[] columns) {
    return context
        .reads()
        .scan(
            table,
            table.accessPaths().getFirst(),
            new IndexRange(new Object[0], first, true, last, true),
            reverse,
            columns);
  }

  private final class RemoteScan implements Scan {
    private final RemoteRows.Pages pages = RemoteRows.of(context).new Pages(shard, table);
    private byte[] key = {};

    @Override
    public @Nullable Object @Nullable [] next() {
      MessageReader in = pages.next();
      if (in == null) {
        return null;
      }
      key = in.bytes();
      return in.values();
    }

    @Override
    public byte[] key() {
      return RemoteRows.key(shard, key);
    }
  }
}
