package dev.varve.sql.storage.outbox;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Durability;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.outbox.OutboxState.Losses;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.storage.series.Pins;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.time.Duration;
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
  /// What the base does with a row.
  public enum Action {
    STORE,
    DELETE,
    /// Deletes a row of a time series only if it has this time, because it may have moved.
    DELETE_AT,
    /// Lists a row as rejected, because it is too large. It needs the same columns as a deletion.
    SET_ASIDE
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

  /// The point from which a store continues, by which a base tells it from its copies.
  ///
  /// @param session that of its last greeting, or 0
  /// @param token that of its batch in flight, or 0
  public record Writer(long history, long session, long batches, long token) {}

  /// The table as it is described to the base.
  public record Source(String schema, Table table, long origin, SyncGeneration generation) {}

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
  private final String name;
  private final String filter;
  private final SyncedTable synced;
  private final Interrupts session = session();
  private final KeyRange allMarks;

  private long idOffset;
  private long lossesTaken;
  private boolean closed;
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

  private Outbox(SqlStore store, int id, String name, String filter) {
    this.store = store;
    this.id = id;
    this.name = name;
    this.filter = filter;
    synced = requireNonNull(SyncedTable.find(store, id));
    allMarks = KeyRange.prefix(synced.key(SyncedTable.MARK));
    lossesTaken = committedState().lostReported;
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
    return open(store, new Interrupts(), name, filter);
  }

  private static Outbox open(SqlStore store, Interrupts session, String name, String filter) {
    Outbox outbox = new Outbox(store, SyncFlag.start(store, session, name, filter), name, filter);
    if (!outbox.synced.hasReader.compareAndSet(false, true)) {
      throw SyncFlag.inUse(name);
    }
    try {
      var _ = outbox.source();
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
    return store.schema().schemaName(table());
  }

  /// Returns whether the name now means another table, or [#successor] has failed. A table that was
  /// renamed stays until its old name is taken.
  public boolean isReplaced() {
    Schema schema = store.schema();
    Entry named = schema.findRelation(schema.typedName(name));
    return closed || (named != null && named.id() != id);
  }

  /// Returns whether the base needs another [#source], although the table's definition is the same.
  public boolean isOutdated() {
    return SyncName.isOutdated(store, schemaName(), table());
  }

  /// Closes this outbox and opens the one that [replaces][#isReplaced] it. Throws SQLSTATE 55P03 if
  /// a writer of that table stays open.
  public Outbox successor() {
    close();
    Outbox next = open(store, session(), name, filter);
    // The start of its sync says nothing about what the base has under the name.
    next.completeNanos = completeNanos;
    next.flightCompleteNanos = completeNanos;
    return next;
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

  /// Returns the pinned ranges in microseconds.
  public List<PinAccess.Range> pins() {
    Table table = store.schema().findTable(id);
    int unit = table != null && table.series() != null && table.timeType().isInteger() ? 1000 : 1;
    return Pins.committed(store, id).stream()
        .map(pin ->
            new PinAccess.Range(Math.floorDiv(pin.from(), unit), Math.floorDiv(pin.to(), unit)))
        .toList();
  }

  /// Returns the age beyond which the base has every change.
  public Duration lag() {
    return age(completeNanos);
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
            Losses losses = Losses.decode(synced.read(SyncedTable.LOSSES), synced.older);
            Map<ByteBuffer, byte[]> sent = delivered ? synced.offered : Map.of();
            long pending =
                OutboxRead.pending(context, synced, table(context.schema()), state, sent);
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

  /// Returns what a greeting says of the table. If rows that were sent would differ now, it sends
  /// all again.
  public Source source() {
    Source source = change(null, this::select);
    idOffset = source.generation.offset(synced.identity);
    return source;
  }

  private Source select(StatementContext context, OutboxState state) {
    Table table = table(context.schema());
    byte[] stored = synced.read(context, SyncedTable.SELECTION);
    OutboxSelection old =
        stored == null || state.stream == 0
            ? null
            : OutboxSelection.decode(stored, table, synced.older);
    if (old != null && old.isOutdated(filter, table)) {
      resend(context, state);
    }
    synced.write(context, SyncedTable.SELECTION, OutboxSelection.of(filter, table, old).encode());
    SyncGeneration own = SyncName.claim(context, table, old != null && old.hasRespelledKey(table));
    return new Source(context.schema().schemaName(table), table, state.origin, own);
  }

  private void resend(StatementContext context, OutboxState state) {
    Table table = table(context.schema());
    state.resend(table.series() != null, context.rowCount(table));
    inRound = false;
  }

  /// Returns a reader of all rows.
  public OutboxRows rows(Source source) {
    return new OutboxRows(store, synced, source, filter);
  }

  /// Sends the rows with some of the keys from [#rows] again.
  public void resend(Source source, List<byte[]> keys) {
    var _ =
        change(
            null,
            (context, state) -> {
              Table table = rows(source).table(context);
              new OutboxRead(context, synced, table, filter, idOffset, 0).copy(state, keys);
              return true;
            });
    inRound = false;
  }

  /// Returns the base's last report of the rows that it has set aside.
  public RejectedRows rejected() {
    return RejectedRows.decode(synced.read(SyncedTable.REJECTED));
  }

  /// Stores that report.
  public void rejected(RejectedRows report) {
    if (!report.equals(rejected())) {
      var _ =
          change(
              null,
              (context, _) -> {
                synced.write(context, SyncedTable.REJECTED, report.encode());
                return true;
              });
    }
  }

  /// Returns the rows that were lost since the last call, or else since the base last learned of
  /// any before this outbox was opened.
  public long takeLosses() {
    long before = lossesTaken;
    lossesTaken = Losses.decode(synced.read(SyncedTable.LOSSES), synced.older).lost();
    return lossesTaken - before;
  }

  /// Returns whether the base was restored from before deletions that can no longer be repeated.
  public boolean needsRepair() {
    return SentDeletions.isIncomplete(synced);
  }

  /// Notes that a repair has removed the base's extra rows.
  public void repaired() {
    var _ =
        change(
            null,
            (context, _) -> {
              new SentDeletions(context, synced).repaired();
              return true;
            });
  }

  /// Returns the point from which this store continues.
  public Writer writer() {
    OutboxState state = committedState();

    return new Writer(store.storage.history(), state.session, state.batches, state.token);
  }

  /// Takes the position that the base has reported on a new connection. No earlier batch can arrive
  /// after that.
  public void connected(Position base, long baseSession) {
    inRound = false;
    var _ =
        change(
            null,
            (context, state) -> {
              boolean same = base.stream() == state.stream;
              settle(context, state, same && base.token() == state.token);
              if (state.stream != 0 && (!same || base.batches() < state.batches)) {
                resend(context, state);
                new SentDeletions(context, synced).restart(base.batches());
              }
              state.stream = base.stream();
              state.batches = base.batches();
              state.session = baseSession;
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
      Losses losses = Losses.decode(synced.read(context, SyncedTable.LOSSES), synced.older);
      if (losses.doubtful() > 0) {
        long lost = losses.lost() + (arrived ? 0 : losses.doubtful());
        synced.write(
            context, SyncedTable.LOSSES, new Losses(lost, 0, losses.evictedThrough()).encode());
      }
      if (arrived) {
        state.batches++;
        state.lostReported += state.lostInFlight;
        state.completeAt = System.currentTimeMillis() - age(completeNanos).toMillis();
        OutboxRead.removeMarks(context, synced, synced.offered);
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
      OutboxRead read = new OutboxRead(context, synced, table, filter, idOffset, bytes);
      boolean more = false;
      SentDeletions deletions = new SentDeletions(context, synced);
      if (scope == Scope.ALL && deletions.repeat(read)) {
        more = true;
        inRound = false;
      } else if (scope != Scope.NONE && state.copyFrom != null) {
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
        OutboxRead.removeMarks(context, synced, read.marks);
      } else {
        marks = read.marks;
      }
      if (!read.deletions.isEmpty()) {
        deletions.add(read.deletions, state.batches + 1);
      }
      long lost = Losses.decode(synced.read(context, SyncedTable.LOSSES), synced.older).lost();
      state.lostInFlight = lost - state.lostReported;
      if (!read.changes.isEmpty() || state.lostInFlight > 0) {
        state.token = ThreadLocalRandom.current().nextLong() | 1;
      }
      Progress progress =
          new Progress(
              OutboxRead.pending(context, synced, table, state, read.marks),
              lost,
              age(flightCompleteNanos));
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
                  SeriesKey.start(times.least),
                  SeriesKey.end(times.greatest),
                  state.horizon,
                  horizon.id(),
                  false));
          state.backlog =
              Math.min(context.rowCount(table), state.backlog + horizon.id() - state.horizon);
        }
        state.horizon = horizon.id();
      } else if (horizon.id() < context.transaction().state(table.space()).lastRowId.get()) {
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
      transaction.useReserve();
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
                synced.write(context, SyncedTable.STATE, state.encode());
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

  /// Lets another reader open the outbox.
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      synced.hasReader.set(false);
    }
  }
}
