package dev.varve.sync.base;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.RejectedRows;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.RowDigest;
import dev.varve.sync.protocol.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rows of `varve_sync.rejected_v1` for one device and table: the latest change of each row
/// that the base has refused. Values are stored as texts with their names, so that a change can be
/// tried again after the table has got other columns.
final class Rejections {
  private static final int ERROR_CHARS_MAX = 1000;
  private static final int ID = 2;
  private static final int ACTION = 3;
  private static final int SYNC_ID = 4;
  private static final int FIRST_TIME = 5;
  private static final int NAMES = 6;
  private static final int TEXTS = 7;
  private static final int ERROR = 9;

  /// Some stored changes.
  ///
  /// @param next the id at which the others start, or null
  record Page(List<Outbox.Change> changes, @Nullable Long next) {}

  private final StatementContext context;
  private final Shape shape;
  private final Table table;
  private final List<SqlType> types;
  final RowDigest digest;

  Rejections(StatementContext context, Shape shape) {
    this.context = context;
    this.shape = shape;
    table = Registry.table(context, "rejected_v1");
    types = shape.fields().stream().map(field -> Shape.type(context.schema(), field)).toList();
    digest = new RowDigest(shape, types, types);
  }

  private RowCursor scan(long from, int... columns) {
    Object[] owner = {shape.device(), shape.name()};
    IndexRange range = new IndexRange(owner, from, true, null, false);
    return context.reads().scan(table, requireNonNull(table.primaryKey()), range, false, columns);
  }

  RejectedRows report() {
    long count = 0;
    String reason = "";
    try (RowCursor rows = scan(Long.MIN_VALUE, ERROR)) {
      for (; rows.next(); count++) {
        reason = count == 0 ? (String) requireNonNull(rows.row()[0]) : reason;
      }
    }
    return new RejectedRows(count, reason);
  }

  void clear() {
    TableWriter writer = TableWriter.of(context, table);
    try (RowCursor rows = scan(Long.MIN_VALUE, ID)) {
      while (rows.next()) {
        var _ = writer.delete(rows.key());
      }
    }
  }

  /// Forgets the refused changes of rows that have now been stored or deleted.
  void resolve(List<Outbox.Change> applied) {
    try (RowCursor rows = scan(Long.MIN_VALUE, ID)) {
      if (!rows.next()) {
        return;
      }
    }
    TableWriter writer = TableWriter.of(context, table);
    for (long id : applied.stream().mapToLong(digest::id).distinct().toArray()) {
      if (find(id, Table.ROW_KEY) instanceof byte[] key) {
        var _ = writer.delete(key);
      }
    }
  }

  private @Nullable Object find(long id, int column) {
    @Nullable Object[] found =
        context
            .reads()
            .get(table, new Object[] {shape.device(), shape.name(), id}, new int[] {column});
    return found == null ? null : found[0];
  }

  /// @param retried whether the change was read from here, so that only a new error is stored
  void add(Outbox.Change change, SqlException error, boolean retried) {
    long id = digest.id(change);
    String reason = error.reason();
    int length = Math.min(ERROR_CHARS_MAX, reason.codePointCount(0, reason.length()));
    reason = reason.substring(0, reason.offsetByCodePoints(0, length));
    if (retried && reason.equals(find(id, ERROR))) {
      return;
    }
    @Nullable Object[] texts = new Object[types.size()];
    for (int i = 0; i < texts.length; i++) {
      Object value = change.row()[i];
      texts[i] = value == null ? null : Values.output(value, types.get(i), TypeContext.DEFAULT);
    }
    @Nullable Object[] row = {
      shape.device(),
      shape.name(),
      id,
      (long) Messages.ACTIONS.indexOf(change.action()),
      change.syncId(),
      change.firstTime(),
      ArrayValue.of(SqlType.TEXT, shape.fields().stream().map(Shape.Field::name).toArray()),
      ArrayValue.of(SqlType.TEXT, texts),
      error.code(),
      reason,
      context.now()
    };
    if (find(id, Table.ROW_KEY) instanceof byte[] key) {
      var _ = TableWriter.of(context, table).update(key, row);
    } else {
      TableWriter.of(context, table).insert(row);
    }
  }

  /// Reads up to `limit` changes from an id on. It skips those that do not fit the present columns.
  Page read(long from, int limit) {
    List<Outbox.Change> changes = new ArrayList<>();
    try (RowCursor rows = scan(from, table.allColumns())) {
      for (int seen = 0; rows.next(); seen++) {
        @Nullable Object[] stored = rows.row();
        if (seen == limit) {
          return new Page(changes, (Long) stored[ID]);
        }
        context.charge(Values.sizeOfAll(stored));
        Outbox.Change change = decode(stored);
        if (change != null && Objects.equals(stored[ID], digest.id(change))) {
          changes.add(change);
        }
      }
    }
    return new Page(changes, null);
  }

  private Outbox.@Nullable Change decode(@Nullable Object[] stored) {
    List<?> names = ((ArrayValue) requireNonNull(stored[NAMES])).elements();
    List<?> texts = ((ArrayValue) requireNonNull(stored[TEXTS])).elements();
    @Nullable Object[] row = new Object[types.size()];
    try {
      for (int i = 0; i < row.length; i++) {
        int position = names.indexOf(shape.fields().get(i).name());
        if (position >= 0 && texts.get(position) instanceof String text) {
          row[i] = Casts.parse(text, types.get(i), TypeContext.DEFAULT);
        }
      }
    } catch (SqlException _) {
      return null;
    }
    return new Outbox.Change(
        Messages.ACTIONS.get(((Long) requireNonNull(stored[ACTION])).intValue()),
        (Long) requireNonNull(stored[SYNC_ID]),
        (Long) stored[FIRST_TIME],
        row);
  }
}
