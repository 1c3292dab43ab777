package dev.varve.sql.storage.changes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Publication.Action;
import dev.varve.sql.catalog.ReplicaIdentity;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.PieceReader;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.UnreadValue;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.type.ObjectNames;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Records one statement's changes of a published table.
public final class ChangeRecorder {
  /// The bits that say which rows pass a route's filter, or that it has failed.
  static final int OLD_PASSES = 1;

  static final int NEW_PASSES = 2;
  static final int FILTER_FAILED = 4;

  /// An update omits a longer value that it has not changed. PostgreSQL does so from about this
  /// size.
  private static final int LONG_BYTES = 2000;

  private final StatementContext context;
  private final PublishedTable published;

  /// Null if the database has no slot.
  private final @Nullable ChangeBuffer out;

  /// Values are written in the default formats, whatever the session's settings are.
  private final TypeContext formats;

  private ChangeRecorder(ChangeLog log, StatementContext context, PublishedTable published) {
    this.context = context;
    this.published = published;
    out =
        log.slots.exist(published.database)
            ? ChangeBuffer.of(context.transaction(), published.database)
            : null;
    formats =
        new TypeContext() {
          @Override
          public ObjectNames objectNames() {
            return context.objectNames();
          }
        };
  }

  /// Returns null unless a table, which the statement has locked, is published.
  public static @Nullable ChangeRecorder of(StatementContext context, Table table) {
    SqlTransaction transaction = context.transaction();
    ChangeLog log = transaction.store().findFeature(ChangeLog.class);
    if (log == null || transaction.purpose() == SqlTransaction.Purpose.EVICT) {
      return null;
    }
    // A new slot either is seen below, or waits for this transaction.
    transaction.changesRows = true;
    PublishedTable published = PublishedTable.of(log, context, table);
    return published == null ? null : new ChangeRecorder(log, context, published);
  }

  /// Returns whether a slot needs the rows.
  public boolean isActive() {
    return out != null;
  }

  /// Throws unless the table's replica identity allows updates or deletions.
  public void require(Action action) {
    published.requireIdentity(action);
  }

  /// Records an insert if `old` is null, a deletion if `row` is null, and otherwise an update.
  public void changed(@Nullable Object @Nullable [] old, @Nullable Object @Nullable [] row) {
    Action action = old == null ? Action.INSERT : row == null ? Action.DELETE : Action.UPDATE;
    if (old != null) {
      require(action);
    }
    if (out == null || !published.actions.contains(action)) {
      return;
    }
    out.describe(published.table.id(), published.description);
    int[] passes = new int[published.filters.size()];
    boolean enters = false;
    for (int i = 0; i < passes.length; i++) {
      passes[i] = test(published.filters.get(i), old, row);
      enters |= passes[i] == NEW_PASSES;
    }
    // A row that enters a filter is sent as an insert, which needs all its values.
    BitSet unchanged = old == null || row == null || enters ? null : unchanged(old, row);
    (unchanged == null
            ? out.number(action.letter())
            : out.number('V').value(unchanged.toByteArray()))
        .number(published.table.id());
    for (int bits : passes) {
      out.number(bits);
    }
    ReplicaIdentity identity = published.identity;
    if (old != null
        && identity.exists()
        && (row == null || identity.isFull() || changesKey(old, row))) {
      out.number(identity.isFull() ? 'O' : 'K');
      for (int i = 0; i < old.length; i++) {
        out.value(identity.includes(i) ? text(old, i) : null);
      }
    } else {
      out.number(0);
    }
    for (int i = 0; row != null && i < row.length; i++) {
      out.value(unchanged != null && unchanged.get(i) ? null : text(row, i));
    }
  }

  /// Returns the positions of the long values that an update need not send, or null if there are
  /// none.
  private @Nullable BitSet unchanged(@Nullable Object[] old, @Nullable Object[] row) {
    BitSet found = null;
    for (int i = 0; i < row.length; i++) {
      if ((published.identity.isFull() || !published.identity.includes(i))
          && isLongAndSame(old, row, i)) {
        found = found == null ? new BitSet() : found;
        found.set(i);
      }
    }
    return found;
  }

  private boolean isLongAndSame(@Nullable Object[] old, @Nullable Object[] row, int column) {
    if (!published.columns.get(column)) {
      return false;
    }
    if (row[column] instanceof UnreadValue kept && kept.length() > LONG_BYTES) {
      return true;
    }
    Object before = UnreadValue.read(old[column]);
    Object after = UnreadValue.read(row[column]);
    if (before == null || after == null) {
      return false;
    }
    if (published.table.columns().get(column).type().kind() == SqlType.Kind.BYTES) {
      return StreamedBytes.length(after) > LONG_BYTES
          && StreamedBytes.length(after) == StreamedBytes.length(before)
          && (PieceReader.isSameValue(before, after) || Values.compare(before, after) == 0);
    }
    if (after instanceof String text && text.length() > LONG_BYTES) {
      return text.equals(before);
    }
    byte[] text = Values.size(after) > LONG_BYTES ? text(row, column) : null;
    return text != null && text.length > LONG_BYTES && Arrays.equals(text, text(old, column));
  }

  private boolean changesKey(@Nullable Object[] old, @Nullable Object[] row) {
    for (int column : requireNonNull(published.identity.index()).columns()) {
      if (!Objects.deepEquals(old[column], row[column])
          && !Arrays.equals(text(old, column), text(row, column))) {
        return true;
      }
    }
    return false;
  }

  private byte @Nullable [] text(@Nullable Object[] row, int column) {
    Object value = published.columns.get(column) ? UnreadValue.read(row[column]) : null;
    if (value == null) {
      return null;
    }
    context.chargeScratch(
        4 * (value instanceof StreamedBytes ? StreamedBytes.length(value) : Values.size(value)));
    return Values.output(value, published.table.columns().get(column).type(), formats)
        .getBytes(UTF_8);
  }

  /// A filter's error stops the publication's consumers, and not the writer.
  private int test(
      PublishedTable.@Nullable Filter filter,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] row) {
    try {
      return (passes(filter, old) ? OLD_PASSES : 0) | (passes(filter, row) ? NEW_PASSES : 0);
    } catch (SqlException e) {
      if (!e.code().startsWith("22")) {
        throw e;
      }
      return FILTER_FAILED;
    }
  }

  private boolean passes(
      PublishedTable.@Nullable Filter filter, @Nullable Object @Nullable [] row) {
    return row != null
        && (filter == null
            || (filter.condition().evaluate(context, Keys.pick(row, filter.columns()))
                    instanceof Boolean holds
                && holds));
  }

  /// Records a `TRUNCATE` of locked tables.
  public static void truncated(
      StatementContext context, List<Table> tables, boolean cascade, boolean restart) {
    ChangeBuffer out = null;
    List<Integer> ids = new ArrayList<>();
    for (Table table : tables) {
      ChangeRecorder recorder = of(context, table);
      if (recorder != null && recorder.out != null) {
        out = recorder.out;
        out.describe(table.id(), recorder.published.description);
        ids.add(table.id());
      }
    }
    if (out != null) {
      out.number('T').number((cascade ? 1 : 0) | (restart ? 2 : 0)).number(ids.size());
      ids.forEach(out::number);
    }
  }
}
