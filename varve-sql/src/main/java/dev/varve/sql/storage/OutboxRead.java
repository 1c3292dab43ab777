package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.storage.Outbox.Action;
import dev.varve.sql.storage.OutboxState.Mark;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.DateTimes;
import dev.varve.sql.type.Values;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Collects the rows of one batch from a snapshot, while the caller holds the lock on the state.
final class OutboxRead {
  /// Updates, deletes and retention wait for the lock, so a read ends after this time.
  private static final long NANOS_MAX = 20_000_000;

  private static final int STEPS_MIN = 16;
  private static final int COPIED_MAX = 4096;

  final List<Outbox.Change> changes = new ArrayList<>();

  /// The marks of [#changes], with their values.
  final Map<ByteBuffer, byte[]> marks = new HashMap<>();

  private final StatementContext context;
  private final SyncedTable synced;
  private final Table table;
  private final WriteSet writes;
  private final RowRules.@Nullable Expression filter;
  private final long bytesMax;
  private final long start = System.nanoTime();
  private long bytes;
  private int steps;

  OutboxRead(
      StatementContext context, SyncedTable synced, Table table, String filter, long bytesMax) {
    this.context = context;
    this.synced = synced;
    this.table = table;
    this.filter = compile(context, table, filter);
    this.bytesMax = bytesMax;
    writes = context.transaction.writes(synced.space);
  }

  /// Returns null for the empty filter.
  static RowRules.@Nullable Expression compile(StatementContext context, Table table, String sql) {
    return sql.isEmpty()
        ? null
        : context
            .transaction
            .store
            .compiler(context.schema())
            .compile("(" + sql + "\n) IS TRUE", table.columns());
  }

  private boolean isFull() {
    return bytes >= bytesMax || (++steps % STEPS_MIN == 0 && System.nanoTime() - start > NANOS_MAX);
  }

  private boolean selects(@Nullable Object[] row) {
    return filter == null || (filter.evaluate(context, row) instanceof Boolean holds && holds);
  }

  private void add(Action action, long syncId, byte[] rowKey, @Nullable Object[] row) {
    changes.add(new Outbox.Change(action, syncId, synced.firstTime(table, rowKey), row));
    bytes += 32 + Values.sizeOfAll(row);
  }

  /// Takes rows from the start of `part`, which lies in the state's span at `index`.
  void takeSpan(OutboxState state, int index, Span part) {
    SeriesKey last = part.to();
    KeyRange keys = part.keys(context.view.series(table.space()).rowPrefix);
    try (RowCursor rows =
        context.cursor(table, context.entries(table.space(), keys, false), table.allColumns())) {
      while (rows.next()) {
        byte[] key = rows.key();
        if (part.hasId(SeriesKey.of(key).id())) {
          state.backlog = Math.max(0, state.backlog - 1);
          @Nullable Object[] row = rows.row();
          if (selects(row)) {
            add(Action.STORE, synced.numberId(table, key), key, row);
          }
        }
        if (isFull()) {
          last = SeriesKey.of(key);
          break;
        }
      }
    }
    Span whole = state.spans.remove(index);
    for (Span rest : new @Nullable Span[] {whole.after(last), whole.before(part.from())}) {
      if (rest != null) {
        state.spans.add(index, rest);
      }
    }
    state.flight = changes.isEmpty() ? null : part.within(part.from(), last);
    state.backlog = state.spans.isEmpty() ? 0 : state.backlog;
  }

  /// Takes the marks in a range that have a wanted time. Returns the key at which to go on, or null
  /// at the end.
  byte @Nullable [] takeMarks(KeyRange keys, LongPredicate wanted) {
    try (Entries entries = context.entries(synced.space.space, keys, false)) {
      while (entries.next()) {
        byte[] key = entries.key();
        if (isFull()) {
          return key;
        }
        byte[] value = entries.value().toArray();
        Mark mark = Mark.decode(value);
        if (wanted.test(mark.time())) {
          take(key, mark);
          marks.put(ByteBuffer.wrap(key), value);
        }
      }
    }
    return null;
  }

  private void take(byte[] key, Mark mark) {
    long syncId = synced.markedId(key);
    byte[] rowKey = synced.markedRow(table, key);
    if (mark.kind() == Mark.DELETED || mark.kind() == Mark.LEFT) {
      Action action = mark.kind() == Mark.LEFT ? Action.DELETE_AT : Action.DELETE;
      add(action, syncId, rowKey, RowCodec.decode(table, mark.keyRow()));
      return;
    }
    @Nullable Object[] row = context.get(table, rowKey, table.allColumns());
    if (row != null && selects(row)) {
      add(Action.STORE, syncId, rowKey, row);
    } else if (row != null && mark.kind() == Mark.CHANGED) {
      // An earlier version may have passed the filter.
      add(Action.DELETE, syncId, rowKey, row);
    } else {
      bytes += key.length + 32;
    }
  }

  /// Marks the next rows of an ordinary table that is being sent as a whole.
  void copy(OutboxState state) {
    byte[] from = SyncedTable.rowKey(table, requireNonNull(state.copyFrom));
    KeyRange keys = Keys.all(table.space()).intersect(KeyRange.atLeast(from));
    int timeColumn = PinAccess.timeColumn(table);
    state.copyFrom = null;
    try (Entries rows = context.entries(table.space(), keys, false)) {
      while (rows.next()) {
        byte[] key = rows.key();
        if (isFull() || steps > COPIED_MAX) {
          state.copyFrom = SyncedTable.rest(table, key);
          return;
        }
        byte[] markKey = synced.markKey(table, key, syncId(key, rows));
        WriteSet.Node node = synced.space.tryLock(writes, markKey, WriteSet.WRITE);
        if (node != null && writes.latest(node) == null) {
          @Nullable Object[] time = new Object[1];
          if (timeColumn >= 0) {
            RowCodec.decode(table, rows.value(), key, new int[] {timeColumn}, time, 0);
          }
          long micros = time[0] == null ? Long.MIN_VALUE : DateTimes.micros(time[0]);
          context.transaction.write(
              node, new Mark(Mark.COPIED, synced.nextStamp(), micros, new byte[0]).encode(), 0);
        }
      }
    }
  }

  private long syncId(byte[] key, Entries row) {
    if (!synced.hasContentId(table, key)) {
      return synced.numberId(table, key);
    }
    byte[] fixed = synced.space.committed(synced.key(SyncedTable.FIXED_ID, table, key));
    return fixed != null
        ? SyncedTable.lastLong(fixed)
        : synced.contentId(table, key, row.value().toArray());
  }
}
