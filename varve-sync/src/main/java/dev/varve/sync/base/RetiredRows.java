package dev.varve.sync.base;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sync.protocol.Shape;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The [ids][RowDigest.Print#id] of the base's rows that came from a table which the device has
/// since dropped and recreated. They are history, so no comparison sees them.
final class RetiredRows {
  static final String TABLE = "retired_v1";

  private static final int GENERATION = 3;

  private final StatementContext context;
  private final Shape shape;
  private final Table table;
  private final boolean empty;

  RetiredRows(StatementContext context, Shape shape) {
    this.context = context;
    this.shape = shape;
    table = Registry.table(context, TABLE);
    try (RowCursor rows = scan()) {
      empty = !rows.next();
    }
  }

  private RowCursor scan() {
    Object[] owner = {shape.device(), shape.name()};
    IndexRange range = new IndexRange(owner, Long.MIN_VALUE, true, null, false);
    return context
        .reads()
        .scan(table, requireNonNull(table.primaryKey()), range, false, new int[] {GENERATION});
  }

  private byte @Nullable [] find(long id) {
    @Nullable Object[] found =
        empty
            ? null
            : context
                .reads()
                .get(
                    table,
                    new Object[] {shape.device(), shape.name(), id},
                    new int[] {Table.ROW_KEY});
    return found == null ? null : (byte[]) found[0];
  }

  boolean contains(long id) {
    return find(id) != null;
  }

  /// @param generation the one that has taken the name
  void add(List<Long> ids, long generation) {
    TableWriter writer = TableWriter.of(context, table);
    ids.stream()
        .distinct()
        .filter(id -> !contains(id))
        .forEach(id -> writer.insert(new Object[] {shape.device(), shape.name(), id, generation}));
  }

  /// Takes back the rows that a generation has retired, because it has turned out to be their copy.
  void revive(long generation) {
    try (RowCursor rows = scan()) {
      while (rows.next()) {
        if (rows.row()[0] instanceof Long own && own == generation) {
          var _ = TableWriter.of(context, table).delete(rows.key());
        }
      }
    }
  }

  /// Forgets the rows that the present table has written again under the same key.
  void remove(LongStream ids) {
    for (long id : empty ? new long[0] : ids.distinct().toArray()) {
      byte[] key = find(id);
      if (key != null) {
        var _ = TableWriter.of(context, table).delete(key);
      }
    }
  }
}
