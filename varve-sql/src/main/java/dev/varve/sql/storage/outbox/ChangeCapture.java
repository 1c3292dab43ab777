package dev.varve.sql.storage.outbox;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.storage.RowWatcher;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.outbox.OutboxState.Losses;
import dev.varve.sql.storage.outbox.OutboxState.Mark;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.storage.series.Pins;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.txn.WriteSet.Node;
import dev.varve.sql.type.time.SeriesTimes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Notes one transaction's changes of a synced table in its [Outbox], through the write set.
///
/// An insert never waits for the outbox's reader. What other changes write depends on whether the
/// row has been sent, so they share the lock on the state, and the reader takes no batch meanwhile.
final class ChangeCapture implements RowWatcher {
  private static final byte[] NO_KEY = {};

  private final SqlTransaction transaction;
  private final SyncedTable synced;
  private final Table table;
  private final WriteSet rows;
  private final SyncedTable.Writer writer;
  private final byte[] stateKey;
  private final int timeColumn;
  private final boolean isSeries;
  private @Nullable OutboxState state;
  private long stateCommit;
  private @Nullable UnsentRows unsent;

  private ChangeCapture(
      SqlTransaction transaction, SyncedTable synced, Table table, WriteSet rows) {
    this.transaction = transaction;
    this.synced = synced;
    this.table = table;
    this.rows = rows;
    writer = synced.join(rows);
    stateKey = synced.key(SyncedTable.STATE);
    timeColumn = PinAccess.timeColumn(table);
    isSeries = synced.identity == RowIdentity.SERIES;
  }

  /// Returns null if the table is not synced. The transaction must have locked the table.
  static @Nullable ChangeCapture of(SqlTransaction transaction, Table table, WriteSet rows) {
    SyncedTable synced =
        transaction.purpose() == SqlTransaction.Purpose.MOVE
            ? null
            : SyncedTable.find(transaction.store(), table.id());
    if (synced != null && synced.identity != RowIdentity.of(table)) {
      throw SyncedTable.keyChanged(table);
    }
    return synced == null ? null : new ChangeCapture(transaction, synced, table, rows);
  }

  /// Notes that all rows of a synced table are deleted, because it gets another space.
  static void replacing(StatementContext context, Table table, SpaceState next) {
    if (SyncedTable.find(context.transaction().store(), table.id()) == null) {
      return;
    }
    context.advance();
    ChangeCapture capture =
        (ChangeCapture) requireNonNull(context.transaction().rows(table, context.schema()).watcher);
    var _ = capture.state();
    next.lastRowId.set(capture.rows.space.lastRowId.get());
    try (Entries entries = context.entries(table.space(), Keys.all(table.space()), false)) {
      while (entries.next()) {
        context.checkCancelled();
        capture.deleted(entries.key(), capture.isSeries ? NO_KEY : entries.value().toArray(), true);
      }
    }
  }

  @Override
  public void added(byte[] key, @Nullable Object[] row, boolean copied) {
    storeRun();
    if (!isSeries) {
      long id =
          synced.hasContentId(table, key)
              ? synced.contentId(table, key, new RowCodec().encode(table, row))
              : synced.numberId(table, key);
      Node node = lock(synced.markKey(table, key, id), WriteSet.WRITE);
      mark(node, latest(node) == null ? Mark.NEW : Mark.CHANGED, time(row), NO_KEY);
      return;
    }
    SeriesKey place = SeriesKey.of(key);
    writer.own.add(place.time());
    // Only a row that was removed before can have an id from before the horizon.
    if (copied || state != null) {
      Node node = lock(synced.markKey(table, key, synced.numberId(table, key)), 0);
      if (!state().willSend(place) || latest(node) != null) {
        mark(lock(node.key, WriteSet.WRITE), Mark.CHANGED, place.time(), NO_KEY);
      }
      synced.moved(place.time());
    }
  }

  @Override
  public void replacing(Node old, @Nullable Object[] row) {
    OutboxState current = state();
    synced.edited = true;
    // A span sends no deletion for a row that leaves the filter, so the base must not have the row.
    if (isSeries && isAbsentFromBase(current, SeriesKey.of(old.key))) {
      return;
    }
    long id = synced.numberId(table, old.key);
    if (synced.hasContentId(table, old.key)) {
      Node fixed = lock(synced.key(SyncedTable.FIXED_ID, table, old.key), 0);
      byte[] known = latest(fixed);
      id =
          known != null
              ? SyncedTable.lastLong(known)
              : synced.contentId(table, old.key, requireNonNull(rows.latest(old)));
      if (known == null) {
        transaction.write(fixed, SyncedTable.bytes(id), 0);
      }
    }
    Node node = lock(synced.markKey(table, old.key, id), WriteSet.WRITE);
    mark(node, isUnsent(node) ? Mark.NEW : Mark.CHANGED, time(row), NO_KEY);
  }

  @Override
  public void removing(StatementContext context, Node old, boolean moves) {
    // Databases keep the body with which drop_chunks was installed, and that is a plain DELETE.
    if (transaction.purpose() == SqlTransaction.Purpose.EVICT
        || (isSeries
            && transaction.nesting().isIn(context.schema(), "timescaledb", "drop_chunks"))) {
      evicted(context, old);
    } else {
      if (moves && synced.hasFirstTime(table, old.key)) {
        keepFirstTime(old.key);
      }
      deleted(old.key, isSeries ? NO_KEY : requireNonNull(rows.latest(old)), moves);
    }
  }

  /// The record outlasts a deletion of the row, whose mark needs it.
  private void keepFirstTime(byte[] key) {
    synced.hasFirstTimes = true;
    Node node = lock(synced.firstTimeKey(table, key), 0);
    if (latest(node) == null) {
      transaction.write(node, SyncedTable.bytes(SeriesKey.of(key).time()), 0);
    }
  }

  private void deleted(byte[] key, byte[] stored, boolean mayMove) {
    OutboxState current = state();
    synced.edited = true;
    long id = synced.numberId(table, key);
    if (synced.hasContentId(table, key)) {
      Node fixed = lock(synced.key(SyncedTable.FIXED_ID, table, key), 0);
      byte[] known = latest(fixed);
      id = known != null ? SyncedTable.lastLong(known) : synced.contentId(table, key, stored);
      if (known != null) {
        transaction.write(fixed, null, 0);
      }
    }
    @Nullable Object[] row = new Object[table.columns().size()];
    if (isSeries) {
      SeriesKey place = SeriesKey.of(key);
      if (isAbsentFromBase(current, place) && findMark(synced.markKey(table, key, id)) == null) {
        return;
      }
      row[timeColumn] = SeriesTimes.value(place.time(), table.columns().get(timeColumn).type());
    } else {
      for (int column : RowIdentity.columns(table)) {
        RowCodec.decode(table, new ByteSlice().wrap(stored), key, new int[] {column}, row, column);
      }
    }
    Node node = lock(synced.markKey(table, key, id), WriteSet.WRITE);
    if (isUnsent(node)) {
      transaction.write(node, null, 0);
    } else {
      byte kind = isSeries && mayMove ? Mark.LEFT : Mark.DELETED;
      mark(node, kind, time(row), new RowCodec().encode(table, row));
    }
  }

  /// After a restore, the base may have rows of earlier runs that count as unsent here.
  private boolean isAbsentFromBase(OutboxState current, SeriesKey place) {
    return place.id() >= synced.first
        && place.id() > synced.returnedThrough
        && current.isUnsent(place);
  }

  /// The base keeps an evicted row. It counts as lost if the base lacks its latest version.
  private void evicted(StatementContext context, Node old) {
    OutboxState current = state();
    SeriesKey place = SeriesKey.of(old.key);
    byte[] markKey = synced.markKey(table, old.key, synced.numberId(table, old.key));
    byte[] mark = findMark(markKey);
    boolean offered =
        mark != null && Arrays.equals(mark, synced.offered.get(ByteBuffer.wrap(markKey)));
    boolean lost = current.isUnsent(place) || (mark != null && !offered);
    if (mark != null) {
      transaction.write(lock(markKey, WriteSet.WRITE), null, 0);
    }
    if (synced.hasFirstTimes && synced.hasFirstTime(table, old.key)) {
      Node first = lock(synced.firstTimeKey(table, old.key), 0);
      if (latest(first) != null) {
        transaction.write(first, null, 0);
      }
    }
    Node node = lock(synced.key(SyncedTable.LOSSES), WriteSet.WRITE);
    Losses losses = Losses.decode(latest(node), synced.older).evicted(place.time());
    if ((lost || offered || current.isInFlight(place)) && isSelected(context, old)) {
      losses =
          new Losses(
              losses.lost() + (lost ? 1 : 0),
              losses.doubtful() + (lost ? 0 : 1),
              losses.evictedThrough());
    }
    transaction.write(node, losses.encode(), 0);
  }

  private boolean isSelected(StatementContext context, Node old) {
    if (unsent == null) {
      unsent = new UnsentRows(synced, table);
    }
    return unsent.selects(context, old.key);
  }

  private void storeRun() {
    if (synced.runStored || synced.identity == RowIdentity.KEY) {
      return;
    }
    byte[] value = SyncedTable.bytes(synced.offset);
    synced.runStored = Arrays.equals(synced.space.read(synced.runKey()), value);
    // Concurrent writers store the same value, so they need no lock.
    Node node = lock(synced.runKey(), 0);
    if (!Arrays.equals(latest(node), value)) {
      transaction.write(node, value, 0);
    }
  }

  /// Keeps the reader from changing the state, and returns it.
  private OutboxState state() {
    Node node = lock(stateKey, WriteSet.SHARE);
    if (state == null || stateCommit != synced.space.lastCommit) {
      stateCommit = synced.space.lastCommit;
      state = OutboxState.decode(requireNonNull(latest(node)));
    }
    return state;
  }

  private boolean isUnsent(Node mark) {
    byte[] stored = latest(mark);
    return stored != null && synced.isUnsent(mark.key, Mark.decode(stored));
  }

  private void mark(Node node, byte kind, long time, byte[] keyRow) {
    transaction.write(node, new Mark(kind, synced.nextStamp(), time, keyRow).encode(), 0);
    List<PinAccess.Range> pins = synced.pins;
    if (Pins.contain(pins, time)
        && (writer.pinnedMark == null || Arrays.compareUnsigned(node.key, writer.pinnedMark) < 0)) {
      writer.pinnedMark = node.key;
    }
  }

  private long time(@Nullable Object[] row) {
    Object time = timeColumn < 0 ? null : row[timeColumn];
    return time == null ? Long.MIN_VALUE : SeriesTimes.ticks(time);
  }

  private byte @Nullable [] findMark(byte[] key) {
    return latest(lock(key, 0));
  }

  private static byte @Nullable [] latest(Node node) {
    return node.set.latest(node);
  }

  /// The reader holds its locks only briefly, so even retention waits for them.
  private Node lock(byte[] key, int locks) {
    boolean waits = transaction.waits;
    transaction.waits = true;
    try {
      return synced.space.lock(transaction.writes(synced.space), key, locks);
    } finally {
      transaction.waits = waits;
    }
  }
}
