package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Durability;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.OutboxState.Losses;
import dev.varve.sql.storage.OutboxState.Selection;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Reads the changes of a synced table that its base does not have yet, in batches.
///
/// One batch is *in flight* at a time. Its outcome is learned from [#delivered] or, after a
/// failure, from [#connected]. Batches come in *rounds*; at the end of one, the base has everything
/// that was committed before its start.
///
/// @threads one at a time
/// @lifetime until [#close]. Changes are noted until [SyncFlag#stop].
public final class Outbox implements AutoCloseable {
  private static final int COUNTED_MAX = 2048;

  /// What the base does with a row.
  public enum Action {
    STORE,
    DELETE,
    /// Deletes a row of a time series only if it has this time, because it may have moved.
    DELETE_AT
  }

  /// A row to store or to remove. A deletion needs only the [RowIdentity#columns].
  ///
  /// @param firstTime for a row of a time series from before the first sync, the time that it had
  ///   then, in microseconds; otherwise null
  public record Change(
      Action action, long syncId, @Nullable Long firstTime, @Nullable Object[] row) {
    public boolean deleted() {
      return action != Action.STORE;
    }
  }

  /// The base's position for the table.
  ///
  /// @param stream changes when the base starts a new copy of the table
  /// @param token that of the last batch
  public record Position(long stream, long batches, long token) {}

  /// How much is left to send.
  ///
  /// @param pending estimates the rows that are waiting
  /// @param lost the rows that retention removed before they were sent
  /// @param lag the base has every change that is older than this
  public record Progress(long pending, long lost, Duration lag) {}

  /// Changes to apply in one transaction.
  ///
  /// @param origin is shared by the store's backups since syncing began, and by no other store
  /// @param token identifies the batch, or is 0 if it changes nothing but the progress
  /// @param lost the lost rows that no earlier batch has reported
  /// @param progress the state after the batch
  /// @param more whether the next batch can be taken at once
  public record Batch(
      Table table,
      long origin,
      long token,
      List<Change> changes,
      long lost,
      Progress progress,
      boolean more) {}

  /// Chooses the rows of a batch.
  public enum Scope {
    /// Pinned rows first, then the others.
    ALL,
    PINNED,
    /// No rows, to report the progress.
    NONE
  }

  private final SqlStore store;
  private final int id;
  private final String filter;
  private final SyncedTable synced;
  private final Interrupts session = session();
  private final KeyRange allMarks;

  private boolean delivered;
  private boolean inRound;

  /// Whether a power cut could still undo an update or delete that the next batch reflects.
  private boolean unsyncedEdits = true;

  private long roundStart;
  private long completeNanos;

  /// The value of [#completeNanos] once the batch in flight has arrived.
  private long flightCompleteNanos;

  /// The marks that the round has yet to read, or null.
  private @Nullable KeyRange lap;

  private Outbox(SqlStore store, int id, String filter) {
    this.store = store;
    this.id = id;
    this.filter = filter;
    synced = requireNonNull(SyncedTable.find(store, id));
    allMarks = KeyRange.prefix(synced.key(SyncedTable.MARK));
    long age = Math.max(1, System.currentTimeMillis() - committedState().completeAt);
    completeNanos = System.nanoTime() - Math.min(age, Long.MAX_VALUE >> 22) * 1_000_000;
    flightCompleteNanos = completeNanos;
  }

  private static Interrupts session() {
    Settings settings = new Settings();
    settings.start("lock_timeout", "1s");
    return new Interrupts(settings);
  }

  /// Starts to note a table's changes, unless that has been done before, and opens its outbox. The
  /// first call waits for the table's writers.
  ///
  /// @param name the table's name, as SQL text
  /// @param filter a condition on the rows to send, or the empty string
  public static Outbox open(SqlStore store, String name, String filter) {
    int id = SyncFlag.start(store, name, filter);
    Outbox outbox = new Outbox(store, id, filter);
    if (!outbox.synced.hasReader.compareAndSet(false, true)) {
      throw SyncFlag.inUse(name);
    }
    try {
      outbox.select();
    } catch (RuntimeException e) {
      outbox.close();
      throw e;
    }
    return outbox;
  }

  /// Returns the table's current definition. Throws if it was dropped.
  public Table table() {
    return table(store.schema());
  }

  /// Returns the name of the table's schema.
  public String schemaName() {
    Schema schema = store.schema();
    return schema.schemaName(table(schema));
  }

  private Table table(Schema schema) {
    Table table = schema.findTable(id);
    if (table == null) {
      throw new SqlException(SqlState.UNDEFINED_TABLE, "the synced table was dropped");
    }
    return table;
  }

  /// Returns whether the table has pinned ranges.
  public boolean hasPins() {
    return !Pins.committed(store, id).isEmpty();
  }

  /// Returns whether the base is known to have all that was committed before a [System#nanoTime].
  public boolean isCompleteSince(long nanos) {
    return completeNanos - nanos >= 0;
  }

  /// Returns the progress without taking a lock.
  public Progress progress() {
    try (SqlTransaction transaction = store.begin(Isolation.READ_COMMITTED, true, session)) {
      return transaction.run(
          0,
          context -> {
            OutboxState state = committedState();
            Losses losses = Losses.decode(synced.read(SyncedTable.LOSSES));
            Map<ByteBuffer, byte[]> sent = delivered ? synced.offered : Map.of();
            long pending = pending(context, state, sent);
            boolean idle = pending == 0 && (delivered || state.token == 0) && !inRound;
            return new Progress(pending, losses.lost(), idle ? Duration.ZERO : age(completeNanos));
          });
    }
  }

  private OutboxState committedState() {
    byte[] stored = synced.read(SyncedTable.STATE);
    if (stored == null) {
      throw new SqlException(SqlState.UNDEFINED_TABLE, "the synced table was dropped");
    }
    return OutboxState.decode(stored);
  }

  private static Duration age(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }

  private long pending(StatementContext context, OutboxState state, Map<ByteBuffer, byte[]> sent) {
    Table table = table(context.schema());
    long marks = 0;
    try (Entries entries = context.entries(synced.space.space, allMarks, false)) {
      while (marks < COUNTED_MAX && entries.next()) {
        byte[] offered = sent.get(ByteBuffer.wrap(entries.key()));
        marks += offered != null && entries.value().compareTo(offered) == 0 ? 0 : 1;
      }
    }
    if (marks == COUNTED_MAX) {
      long all = context.view.of(synced.space.space).estimate(allMarks).count();
      marks = Math.max(marks, all - sent.size());
    }
    long rows = context.rowCount(table);
    if (table.series() == null) {
      return state.copyFrom == null ? marks : Math.max(marks, rows);
    }
    long fresh = context.transaction.state(table.space()).lastRowId.get() - state.horizon;
    return marks + Math.min(rows, state.backlog + Math.max(0, fresh));
  }

  /// Stores the filter and the columns. If rows that were sent would differ now, sends all again.
  private void select() {
    var _ =
        change(
            null,
            (context, state) -> {
              select(context, state);
              return true;
            });
  }

  private void select(StatementContext context, OutboxState state) {
    Table table = table(context.schema());
    byte[] stored = read(context, SyncedTable.SELECTION);
    if (stored != null && state.stream != 0) {
      Selection old = Selection.decode(stored);
      if (!old.filter().equals(filter) || table.columns().stream().anyMatch(c -> isNew(c, old))) {
        resend(context, state);
      }
    }
    List<String> names = table.columns().stream().map(Column::name).toList();
    write(context, SyncedTable.SELECTION, new Selection(filter, table.slots(), names).encode());
  }

  /// Returns whether old rows have values under a name that the base has not had them for.
  private static boolean isNew(Column column, Selection old) {
    return column.slot() < old.slots()
        ? !old.columns().contains(column.name())
        : column.missing() != null || column.isVirtual() || old.columns().contains(column.name());
  }

  private void resend(StatementContext context, OutboxState state) {
    Table table = table(context.schema());
    if (table.series() == null) {
      state.copyFrom = new byte[0];
    } else {
      state.spans.removeIf(Span::again);
      state.spans.add(
          new Span(Span.start(Long.MIN_VALUE), Span.end(Long.MAX_VALUE), 0, state.horizon, true));
      state.backlog = context.rowCount(table);
    }
    inRound = false;
  }

  /// Takes the position that the base has reported on a new connection. No earlier batch can arrive
  /// after that.
  public void connected(Position base) {
    inRound = false;
    var _ =
        change(
            null,
            (context, state) -> {
              boolean same = base.stream() == state.stream;
              settle(context, state, same && base.token() == state.token);
              if (state.stream != 0 && (!same || base.batches() < state.batches)) {
                resend(context, state);
              }
              select(context, state);
              state.stream = base.stream();
              state.batches = base.batches();
              return true;
            });
    synced.sweepFrom(allMarks.from());
  }

  /// Notes that the last batch has arrived. The next call stores that along with its own changes.
  public void delivered() {
    delivered = true;
    completeNanos = flightCompleteNanos;
  }

  /// Stores the arrival of the last batch.
  public void flush() {
    if (delivered) {
      var _ = change(null, (_, _) -> true);
    }
  }

  /// Ends the flight of a batch.
  private void settle(StatementContext context, OutboxState state, boolean arrived) {
    if (state.token != 0) {
      Losses losses = Losses.decode(read(context, SyncedTable.LOSSES));
      if (losses.doubtful() > 0) {
        long lost = losses.lost() + (arrived ? 0 : losses.doubtful());
        write(context, SyncedTable.LOSSES, new Losses(lost, 0).encode());
      }
      if (arrived) {
        state.batches++;
        state.lostReported += state.lostInFlight;
        state.completeAt = System.currentTimeMillis() - age(completeNanos).toMillis();
        removeMarks(context, synced.offered);
      } else if (state.flight != null) {
        synced.returnedThrough = Math.max(synced.returnedThrough, state.flight.through());
        state.spans.addFirst(state.flight);
        state.backlog++;
      }
    }
    state.token = 0;
    state.lostInFlight = 0;
    state.flight = null;
  }

  /// A mark that has changed since it was read stays for a later batch.
  private void removeMarks(StatementContext context, Map<ByteBuffer, byte[]> marks) {
    WriteSet writes = context.transaction.writes(synced.space);
    marks.forEach(
        (key, value) -> {
          byte[] bytes = new byte[key.remaining()];
          key.get(0, bytes);
          // A new row's mark would count as unsent if it stayed. Only a transaction that is ending
          // can hold its lock.
          WriteSet.Node node =
              OutboxState.Mark.decode(value).kind() == OutboxState.Mark.NEW
                  ? synced.space.lock(writes, bytes, WriteSet.WRITE)
                  : synced.space.tryLock(writes, bytes, WriteSet.WRITE);
          if (node != null && Arrays.equals(writes.latest(node), value)) {
            context.transaction.write(node, null, 0);
          }
        });
  }

  /// Takes the next batch, of about `bytes` or a single row. The one before must have been
  /// [#delivered]. Throws SQLSTATE 55P03 if a transaction that updates or deletes rows stays open.
  public Batch next(Scope scope, long bytes) {
    Take take = new Take(scope, bytes);
    try {
      Batch batch = change(take, take::run);
      if (unsyncedEdits && !batch.changes().isEmpty()) {
        syncEdits();
      }
      return batch;
    } catch (RuntimeException | Error e) {
      if (take.horizon != null) {
        synced.forgetTimes();
      }
      inRound = false;
      throw e;
    }
  }

  /// An undone change leaves no mark, so nothing would take it back on the base.
  private void syncEdits() {
    Durability level = store.storage.store().options().durability();
    if (level == Durability.PERIODIC || level == Durability.NONE) {
      store.storage.store().sync();
    }
    unsyncedEdits = false;
  }

  /// The work of one call of [#next].
  private final class Take {
    private final Scope scope;
    private final long bytes;
    private boolean startsRound;
    private SyncedTable.@Nullable Horizon horizon;
    private List<PinAccess.Range> pins = List.of();
    private Map<ByteBuffer, byte[]> marks = Map.of();

    Take(Scope scope, long bytes) {
      this.scope = scope;
      this.bytes = bytes;
    }

    /// Runs before the snapshot is taken, which therefore has all rows up to the horizon.
    void prepare() {
      unsyncedEdits |= synced.edited;
      synced.edited = false;
      pins = Pins.committed(store, id);
      if (!pins.equals(synced.pins)) {
        synced.pins = pins;
        synced.sweepFrom(allMarks.from());
      }
      startsRound = scope == Scope.ALL && !inRound;
      if (startsRound) {
        roundStart = System.nanoTime();
      }
      Table table = table();
      if (table.series() != null
          && (startsRound
              || (scope != Scope.NONE
                  && synced.hasUnsentTimeIn(pins)
                  && committedState().spans.size() < 2 * Pins.RANGES_MAX))) {
        horizon = synced.advance(store.open(table.space()));
        roundStart = startsRound ? horizon.nanos() : roundStart;
      }
    }

    Batch run(StatementContext context, OutboxState state) {
      if (state.token != 0) {
        throw new IllegalStateException("the outcome of the last batch is unknown");
      }
      Table table = table(context.schema());
      addSpan(context, state, table);
      OutboxRead read = new OutboxRead(context, synced, table, filter, bytes);
      boolean more = false;
      if (scope != Scope.NONE && state.copyFrom != null) {
        more = scope == Scope.ALL || !pins.isEmpty();
        if (more) {
          read.copy(state);
          synced.sweepFrom(allMarks.from());
        }
        inRound = false;
      } else if (scope != Scope.NONE) {
        more = take(context, state, read);
      }
      if (read.changes.isEmpty()) {
        removeMarks(context, read.marks);
      } else {
        marks = read.marks;
      }
      long lost = Losses.decode(read(context, SyncedTable.LOSSES)).lost();
      state.lostInFlight = lost - state.lostReported;
      if (!read.changes.isEmpty() || state.lostInFlight > 0) {
        state.token = ThreadLocalRandom.current().nextLong() | 1;
      }
      Progress progress =
          new Progress(pending(context, state, read.marks), lost, age(flightCompleteNanos));
      return new Batch(
          table, state.origin, state.token, read.changes, state.lostInFlight, progress, more);
    }

    private void addSpan(StatementContext context, OutboxState state, Table table) {
      if (horizon == null) {
        return;
      }
      SyncedTable.Times times = horizon.times();
      if (horizon.id() > state.horizon) {
        if (times.least <= times.greatest) {
          state.spans.add(
              new Span(
                  Span.start(times.least),
                  Span.end(times.greatest),
                  state.horizon,
                  horizon.id(),
                  false));
          state.backlog =
              Math.min(context.rowCount(table), state.backlog + horizon.id() - state.horizon);
        }
        state.horizon = horizon.id();
      } else if (horizon.id() < context.transaction.state(table.space()).lastRowId.get()) {
        synced.keep(times);
      }
    }

    /// Returns whether there may be more in the scope.
    private boolean take(StatementContext context, OutboxState state, OutboxRead read) {
      if (startsRound) {
        inRound = true;
        try (Entries last = context.entries(synced.space.space, allMarks, true)) {
          lap = last.next() ? KeyRange.closed(requireNonNull(allMarks.from()), last.key()) : null;
        }
      }
      if (takePinned(state, read)) {
        return true;
      }
      if (scope == Scope.PINNED) {
        return false;
      }
      if (lap != null) {
        byte[] rest = read.takeMarks(lap, _ -> true);
        lap = rest == null ? null : lap.intersect(KeyRange.atLeast(rest));
      } else if (!state.spans.isEmpty()) {
        read.takeSpan(state, 0, state.spans.getFirst());
      }
      inRound = lap != null || !state.spans.isEmpty();
      flightCompleteNanos = inRound ? completeNanos : roundStart;
      return inRound;
    }

    /// Returns whether it has done any work.
    private boolean takePinned(OutboxState state, OutboxRead read) {
      for (PinAccess.Range pin : pins) {
        for (int i = 0; i < state.spans.size(); i++) {
          Span part = state.spans.get(i).within(pin);
          if (part != null) {
            read.takeSpan(state, i, part);
            return true;
          }
        }
      }
      byte[] from = synced.takeSweep();
      if (from == null || pins.isEmpty()) {
        return false;
      }
      byte[] rest =
          read.takeMarks(
              allMarks.intersect(KeyRange.atLeast(from)), time -> Pins.contain(pins, time));
      synced.sweepFrom(rest);
      return rest != null || !read.marks.isEmpty();
    }
  }

  @FunctionalInterface
  private interface Step<T> {
    T run(StatementContext context, OutboxState state);
  }

  /// Runs a step under the lock on the state, and stores the state if it has changed.
  private <T> T change(@Nullable Take take, Step<T> step) {
    try (SqlTransaction transaction = store.begin(Isolation.READ_COMMITTED, false, session)) {
      // Sending is how a device frees space, so it must work on a full disk.
      transaction.usesReserve = true;
      byte[] key = synced.key(SyncedTable.STATE);
      var _ =
          transaction.run(
              0, _ -> synced.space.lock(transaction.writes(synced.space), key, WriteSet.WRITE));
      if (take != null) {
        take.prepare();
      }
      flightCompleteNanos = completeNanos;
      OutboxState state = committedState();
      T result =
          transaction.run(
              0,
              context -> {
                if (delivered) {
                  settle(context, state, true);
                  context.advance();
                }
                T value = step.run(context, state);
                write(context, SyncedTable.STATE, state.encode());
                return value;
              });
      // Writers must know of the offered marks as soon as the lock is released.
      Map<ByteBuffer, byte[]> before = synced.offered;
      if (take != null || state.token == 0) {
        synced.offered = take == null ? Map.of() : take.marks;
      }
      try {
        transaction.commit();
      } catch (RuntimeException | Error e) {
        synced.offered = before;
        throw e;
      }
      delivered = false;
      return result;
    }
  }

  private byte @Nullable [] read(StatementContext context, byte kind) {
    WriteSet writes = context.transaction.writes(synced.space);
    return writes.latest(synced.space.lock(writes, synced.key(kind), WriteSet.WRITE));
  }

  private void write(StatementContext context, byte kind, byte[] value) {
    WriteSet writes = context.transaction.writes(synced.space);
    WriteSet.Node node = synced.space.lock(writes, synced.key(kind), WriteSet.WRITE);
    if (!Arrays.equals(writes.latest(node), value)) {
      context.transaction.write(node, value, 0);
    }
  }

  /// Lets another reader open the outbox.
  @Override
  public void close() {
    synced.hasReader.set(false);
  }
}
