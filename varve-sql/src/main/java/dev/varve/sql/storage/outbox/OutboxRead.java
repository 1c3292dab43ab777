package dev.varve.sql.storage.outbox;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.RowRules;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.outbox.Outbox.Action;
import dev.varve.sql.storage.outbox.OutboxState.Mark;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.SeriesTimes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects the rows of one batch from a snapshot, while the caller holds the lock on the state.
final class OutboxRead {
  /// Updates, deletes and retention wait for the lock, so a read ends after this time.
  private static final long NANOS_MAX = 20_000_000;

  private static final int STEPS_MIN = 16;
  private static final int COPIED_MAX = 4096;
  private static final int COUNTED_MAX = 2048;

  final List<Outbox.Change> changes = new ArrayList<>();

  /// The marks of [#changes], with their values, in the order in which they were read.
  final Map<ByteBuffer, byte[]> marks = new LinkedHashMap<>();

  /// The marks of those that delete a row.
  final Map<ByteBuffer, Mark> deletions = new HashMap<>();

  private final StatementContext context;
  private final SyncedTable synced;
  private final Table table;
  private final RowRules.@Nullable Expression filter;
  private final long idOffset;
  private final long bytesMax;
  private final long start = System.nanoTime();
  private long bytes;
  private int steps;

  OutboxRead(
      StatementContext context,
      SyncedTable synced,
      Table table,
      String filter,
      long idOffset,
      long bytesMax) {
    this.context = context;
    this.synced = synced;
    this.table = table;
    this.filter = compile(context, table, filter);
    this.idOffset = idOffset;
    this.bytesMax = bytesMax;
  }

  /// Returns null for the empty filter.
  static RowRules.@Nullable Expression compile(StatementContext context, Table table, String sql) {
    return sql.isEmpty()
        ? null
        : context
            .transaction()
            .store()
            .compiler(context.schema())
            .compile("(" + sql + "\n) IS TRUE", table.columns());
  }

  private boolean isFull() {
    return bytes >= bytesMax || (++steps % STEPS_MIN == 0 && System.nanoTime() - start > NANOS_MAX);
  }

  boolean selects(@Nullable Object[] row) {
    return filter == null || (filter.evaluate(context, row) instanceof Boolean holds && holds);
  }

  private void add(Action action, long syncId, byte[] rowKey, @Nullable Object[] row) {
    changes.add(change(action, syncId, rowKey, row));
    bytes += 32 + Values.sizeOfAll(row);
  }

  /// Each generation numbers its first rows from 1. Later rows of a time series need no offset.
  Outbox.Change change(Action action, long syncId, byte[] rowKey, @Nullable Object[] row) {
    Long first = synced.firstTime(table, rowKey);
    boolean unique = synced.identity == RowIdentity.SERIES && first == null;
    return new Outbox.Change(action, unique ? syncId : syncId + idOffset, first, row);
  }

  /// A mark that has changed since it was read stays for a later batch.
  static void removeMarks(
      StatementContext context, SyncedTable synced, Map<ByteBuffer, byte[]> marks) {
    WriteSet writes = context.transaction().writes(synced.space);
    marks.forEach((key, value) -> {
      byte[] bytes = new byte[key.remaining()];
      key.get(0, bytes);
      // A new row's mark would count as unsent if it stayed. Only a transaction that is ending
      // can hold its lock.
      WriteSet.Node node =
          Mark.decode(value).kind() == Mark.NEW
              ? synced.space.lock(writes, bytes, WriteSet.WRITE)
              : synced.space.tryLock(writes, bytes, WriteSet.WRITE);
      if (node != null && Arrays.equals(writes.latest(node), value)) {
        context.transaction().write(node, null, 0);
      }
    });
  }

  /// Estimates the rows that are waiting, apart from those of the marks in `sent`.
  static long pending(
      StatementContext context,
      SyncedTable synced,
      Table table,
      OutboxState state,
      Map<ByteBuffer, byte[]> sent) {
    KeyRange allMarks = KeyRange.prefix(synced.key(SyncedTable.MARK));
    long marks = 0;
    try (Entries entries = context.entries(synced.space.space, allMarks, false)) {
      while (marks < COUNTED_MAX && entries.next()) {
        byte[] offered = sent.get(ByteBuffer.wrap(entries.key()));
        marks += offered != null && entries.value().compareTo(offered) == 0 ? 0 : 1;
      }
    }
    if (marks == COUNTED_MAX) {
      long all = context.view().of(synced.space.space).estimate(allMarks).count();
      marks = Math.max(marks, all - sent.size());
    }
    long rows = context.rowCount(table);
    if (table.series() == null) {
      return state.copyFrom == null ? marks : Math.max(marks, rows);
    }
    long fresh = context.transaction().state(table.space()).lastRowId.get() - state.horizon;
    return marks + Math.min(rows, state.backlog + Math.max(0, fresh));
  }

  /// Takes rows from the start of `part`, which lies in the state's span at `index`.
  void takeSpan(OutboxState state, int index, Span part) {
    SeriesKey last = part.to();
    KeyRange keys = part.keys(context.view().series(table.space()).rowPrefix);
    try (RowCursor rows =
        context
            .reads()
            .cursor(table, context.entries(table.space(), keys, false), table.allColumns())) {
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
      deletions.put(ByteBuffer.wrap(key), mark);
      return;
    }
    @Nullable Object[] row = context.reads().get(table, rowKey, table.allColumns());
    if (row != null && selects(row)) {
      add(Action.STORE, syncId, rowKey, row);
    } else if (row != null && mark.kind() == Mark.CHANGED) {
      // An earlier version may have passed the filter.
      add(Action.DELETE, syncId, rowKey, row);
      deletions.put(ByteBuffer.wrap(key), mark);
    } else {
      bytes += key.length + 32;
    }
  }

  /// Marks the next rows of an ordinary table that is being sent as a whole.
  void copy(OutboxState state) {
    byte[] from = SyncedTable.rowKey(table, requireNonNull(state.copyFrom));
    KeyRange keys = Keys.all(table.space()).intersect(KeyRange.atLeast(from));
    state.copyFrom = null;
    try (Entries rows = context.entries(table.space(), keys, false)) {
      while (rows.next()) {
        byte[] key = rows.key();
        if (isFull() || steps > COPIED_MAX) {
          state.copyFrom = SyncedTable.rest(table, key);
          return;
        }
        markCopied(key, rows.value());
      }
    }
  }

  /// Marks a deletion that has been sent before, unless its row has returned or has another mark.
  void repeat(byte[] key, Mark deletion) {
    byte[] rowKey = synced.markedRow(table, key);
    byte[] stored = context.read(table.space(), rowKey);
    boolean present = stored != null && syncId(rowKey, () -> stored) == synced.markedId(key);
    // A row that has left the filter is deleted on the base while it exists here.
    if (present != (deletion.kind() == Mark.CHANGED)) {
      return;
    }
    WriteSet writes = context.transaction().writes(synced.space);
    WriteSet.Node node = synced.space.tryLock(writes, key, WriteSet.WRITE);
    if (node != null && writes.latest(node) == null) {
      Mark mark = new Mark(deletion.kind(), synced.nextStamp(), deletion.time(), deletion.keyRow());
      context.transaction().write(node, mark.encode(), 0);
    }
  }

  /// Marks the rows with these keys, as far as they exist and would not be sent otherwise.
  void copy(OutboxState state, List<byte[]> keys) {
    for (byte[] key : keys) {
      byte[] stored = context.read(table.space(), key);
      if (stored != null && (table.series() == null || !state.willSend(SeriesKey.of(key)))) {
        markCopied(key, new ByteSlice().wrap(stored));
      }
    }
  }

  private void markCopied(byte[] key, ByteSlice stored) {
    WriteSet writes = context.transaction().writes(synced.space);
    byte[] markKey = synced.markKey(table, key, syncId(key, stored::toArray));
    WriteSet.Node node = synced.space.tryLock(writes, markKey, WriteSet.WRITE);
    if (node != null && writes.latest(node) == null) {
      int timeColumn = PinAccess.timeColumn(table);
      @Nullable Object[] time = new Object[1];
      if (timeColumn >= 0) {
        RowCodec.decode(table, stored, key, new int[] {timeColumn}, time, 0);
      }
      long ticks = time[0] == null ? Long.MIN_VALUE : SeriesTimes.ticks(time[0]);
      context
          .transaction()
          .write(node, new Mark(Mark.COPIED, synced.nextStamp(), ticks, new byte[0]).encode(), 0);
    }
  }

  long syncId(byte[] key, Supplier<byte[]> stored) {
    if (!synced.hasContentId(table, key)) {
      return synced.numberId(table, key);
    }
    byte[] fixed = synced.space.committed(synced.key(SyncedTable.FIXED_ID, table, key));
    return fixed != null ? SyncedTable.lastLong(fixed) : synced.contentId(table, key, stored.get());
  }
}
