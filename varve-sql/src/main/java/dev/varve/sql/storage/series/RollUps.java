package dev.varve.sql.storage.series;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.function.time.Buckets;
import dev.varve.sql.monitor.PeriodicTask;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SeriesChanges;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.storage.row.TimeRanges;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps track of which buckets of each roll-up are stale, and refreshes them in the background.
///
/// A reader computes stale buckets from the source's rows, so a refresh changes no result. It only
/// makes reading cheaper, and may be skipped, repeated or interrupted.
///
/// @threads safe
public final class RollUps {
  private static final int PIECE_ROWS = 16_384;
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// The pause is at least this many times the duration of the last refresh.
  private static final int PAUSE_FACTOR = 10;

  private static final long EXPIRY_STEP_MICROS = 60_000_000;

  /// Computes partial aggregates, which takes the planner.
  public interface Writer {
    /// Returns the roll-up's buckets.
    Buckets buckets();

    /// Recomputes the state of whole buckets.
    ///
    /// @param empty whether the source has no rows in them
    void refresh(long first, long last, boolean empty);

    /// Adds rows that the statement has deleted from whole buckets to the retired aggregates.
    void retire(long first, long last, NavigableSet<byte[]> deleted);
  }

  /// Creates the writer of a state table for one statement.
  public interface Writers {
    /// Binds the roll-up's query.
    Writer of(StatementContext context, Table state);
  }

  private record Piece(Table state, Table source, long first, long last, long grain) {}

  private record Links(Catalog catalog, List<Table> states) {}

  private final SqlStore store;

  /// Retention and refreshes change the same rows, so they exclude each other with this monitor.
  private final Object exclusion;

  private final Map<Integer, Long> dueNanos = new HashMap<>();
  private volatile @Nullable Writers writers;
  private volatile @Nullable Links links;
  private volatile boolean closed;
  private @Nullable ScheduledExecutorService timer;
  private String lastFailure = "";

  /// The state table being refreshed, and the times of its source that commits have changed since
  /// the refresh began. The commit lock guards both.
  private int refreshing;

  private TimeRanges concurrent = new TimeRanges();

  RollUps(SqlStore store, Object exclusion) {
    this.store = store;
    this.exclusion = exclusion;
  }

  /// Returns what maintains a store's roll-ups.
  public static RollUps of(SqlStore store) {
    return store.feature(SeriesUpkeep.class).rollUps;
  }

  /// Sets what computes the aggregates.
  public void writeWith(Writers factory) {
    writers = factory;
  }

  private List<Table> states(Schema schema) {
    Links known = links;
    if (known == null || known.catalog != schema.catalog()) {
      List<Table> states = new ArrayList<>(schema.catalog().timeSeries());
      states.removeIf(table -> RollUp.of(table) == null);
      // A roll-up is refreshed after the one that it reads.
      states.sort(Comparator.comparingInt(Table::id));
      links = known = new Links(schema.catalog(), states);
    }
    return known.states;
  }

  private static Table sourceOf(Schema schema, Table state) {
    return schema.table(requireNonNull(RollUp.of(state)).source());
  }

  /// Returns the source, and then the states of the roll-ups between it and this one.
  private static List<Table> inputsOf(Schema schema, Table table) {
    List<Table> inputs = new ArrayList<>();
    for (RollUp mark = RollUp.of(table); mark != null; mark = RollUp.of(inputs.getFirst())) {
      inputs.addFirst(schema.table(mark.input()));
    }
    return inputs;
  }

  private List<Table> statesOver(Schema schema, Table source) {
    return states(schema).stream()
        .filter(s -> requireNonNull(RollUp.of(s)).input() == source.id())
        .toList();
  }

  /// Returns the buckets that a statement must compute from the source. The result stays the same
  /// while the statement runs.
  public static TimeRanges stale(StatementContext context, Table state, Supplier<Buckets> grid) {
    TimeRanges known = context.staleBuckets(state.id());
    if (known != null) {
      return known;
    }
    Table source = sourceOf(context.schema(), state);
    context.transaction().noteRollUpRead(source.space(), state.space());
    context.transaction().observe(source.space());
    TimeRanges times = Coverage.read(context.view().of(state.space()), state, source).stale();
    SeriesChanges own = context.transaction().tables().seriesChanges().get(source.space());
    times = own == null ? times : times.addAll(own.written);
    Buckets buckets = grid.get();
    TimeRanges whole = new TimeRanges();
    for (int i = 0; i < times.size(); i++) {
      whole.add(buckets.first(times.low(i)), buckets.last(times.high(i)));
    }
    context.staleBuckets(state.id(), whole);
    return whole;
  }

  /// Adds the times that a commit makes stale to its batch. Rows that arrive in order add nothing.
  /// The caller holds the commit lock.
  void committing(SqlTransaction transaction, WriteBatch batch, Schema schema) {
    for (Table state :
        transaction.tables().seriesChanges().isEmpty() ? List.<Table>of() : states(schema)) {
      Table source = sourceOf(schema, state);
      // Retention changes no result. It marks the buckets that it empties, for the next roll-up
      // only.
      Table changed =
          transaction.purpose() == SqlTransaction.Purpose.EVICT
              ? inputsOf(schema, state).getLast()
              : source;
      SeriesChanges changes = transaction.tables().seriesChanges().get(changed.space());
      if (changes != null && (changed.id() == source.id() || changes.retired != null)) {
        invalidate(batch, state, source, changes.written);
      }
      if (transaction.purpose() != SqlTransaction.Purpose.EVICT) {
        // A dump loads this state and finer ones.
        for (Table loaded = state;
            loaded.id() != source.id();
            loaded = schema.table(requireNonNull(RollUp.of(loaded)).input())) {
          SeriesChanges rows = transaction.tables().seriesChanges().get(loaded.space());
          if (rows != null && !rows.keepsRollUps) {
            invalidate(batch, state, source, TimeRanges.all());
          }
        }
      }
    }
  }

  private void invalidate(WriteBatch batch, Table state, Table source, TimeRanges times) {
    Keyspace keyspace = store.keyspace(state.space().engine());
    Coverage coverage = Coverage.read(keyspace, state, source);
    if (coverage.invalidate(times)) {
      batch.put(keyspace, Coverage.key(state), coverage.encode());
    }
    if (refreshing == state.id()) {
      concurrent.addAll(times);
    }
  }

  /// Rounds the time before which rows expire, since each expiry rewrites a bucket's aggregates.
  long coarsen(Table table, long horizon) {
    if (horizon == Long.MIN_VALUE || statesOver(store.schema(), table).isEmpty()) {
      return horizon;
    }
    long step =
        Math.min(EXPIRY_STEP_MICROS, requireNonNull(table.series()).ttlSeconds() * 1_000_000 / 16);
    return horizon - Math.floorMod(horizon, step);
  }

  /// Adds to a table's pins the other times that retention must leave. A roll-up that another one
  /// reads keeps the buckets in which its inputs may have rows, because those would count twice.
  List<PinAccess.Range> spared(StatementContext context, Table table, List<PinAccess.Range> pins) {
    if (RollUp.of(table) == null || statesOver(context.schema(), table).isEmpty()) {
      return pins;
    }
    Buckets buckets = requireNonNull(writers).of(context, table).buckets();
    List<PinAccess.Range> held = pins;
    for (Table input : inputsOf(context.schema(), table)) {
      for (PinAccess.Range pin : Pins.committed(store, input.id())) {
        held =
            Pins.union(
                held, new PinAccess.Range(buckets.first(pin.from()), buckets.last(pin.to())));
      }
      Long oldest = oldestOutside(context, input, held, buckets);
      held = oldest == null ? held : Pins.union(held, new PinAccess.Range(oldest, Long.MAX_VALUE));
    }
    return held;
  }

  /// Returns the first bucket that has a row of a table, and does not start in one of the ranges.
  private static @Nullable Long oldestOutside(
      StatementContext context, Table table, List<PinAccess.Range> ranges, Buckets buckets) {
    Long time = timeOfRow(context, table, Long.MIN_VALUE, Long.MAX_VALUE, 1);
    for (PinAccess.Range range : ranges) {
      if (time != null && Pins.contain(List.of(range), buckets.first(time))) {
        long last = buckets.last(range.to());
        time =
            last == Long.MAX_VALUE ? null : timeOfRow(context, table, last + 1, Long.MAX_VALUE, 1);
      }
    }
    return time == null ? null : buckets.first(time);
  }

  /// Deletes the other rows of the buckets that have lost some, because a group can have several.
  private static void completeBuckets(
      StatementContext context, Table state, NavigableSet<byte[]> deleted) {
    byte[] prefix = context.view().series(state.space()).rowPrefix;
    for (long time :
        deleted.stream().mapToLong(key -> SeriesKey.of(key).time()).distinct().toArray()) {
      KeyRange bucket =
          KeyRange.closed(SeriesKey.start(time).bytes(prefix), SeriesKey.end(time).bytes(prefix));
      try (Entries rows = context.entries(state.space(), bucket, false)) {
        while (rows.next()) {
          var _ = TableWriter.of(context, state).delete(rows.key());
        }
      }
    }
  }

  /// Runs a statement of retention, and keeps what the rows that it deletes contribute.
  boolean retiring(StatementContext context, Table source, Supplier<Boolean> deletion) {
    List<Table> states = statesOver(context.schema(), source);
    if (states.isEmpty()) {
      return deletion.get();
    }
    NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    SeriesChanges changes = context.transaction().tables().changesOf(source.space());
    changes.retired = keys;
    boolean more = deletion.get();
    if (keys.isEmpty() || context.isStale()) {
      return more;
    }
    // The aggregates take less space than the rows, so a full disk must not stop retention.
    context.transaction().useReserve();
    changes.keepsRollUps = RollUp.of(source) == null;
    if (!changes.keepsRollUps) {
      completeBuckets(context, source, keys);
    }
    for (Table state : states) {
      context.transaction().tables().changesOf(state.space()).keepsRollUps = true;
      Writer writer = requireNonNull(writers).of(context, state);
      Buckets buckets = writer.buckets();
      long first = buckets.first(SeriesKey.of(keys.first()).time());
      long last = buckets.last(SeriesKey.of(keys.last()).time());
      writer.retire(first, last, keys);
      // A refresh of the emptied buckets stores their totals and retired aggregates only once.
      Long next = timeOfRow(context, source, keys.last(), last, 1);
      long kept = next == null ? last : buckets.first(next);
      if (kept > first) {
        changes.written.add(first, next == null ? last : kept - 1);
      }
    }
    return more;
  }

  /// Returns the time of the `count`th row after a key and up to a time, or null.
  private static @Nullable Long timeOfRow(
      StatementContext context, Table table, byte[] after, long last, int count) {
    KeyRange range = upTo(context, table, last).intersect(KeyRange.greaterThan(after));
    try (Entries rows = context.view().entries(table.space(), range, false)) {
      for (int i = 0; i < count; i++) {
        if (!rows.next()) {
          return null;
        }
      }
      return SeriesKey.of(rows.key()).time();
    }
  }

  private static @Nullable Long timeOfRow(
      StatementContext context, Table table, long first, long last, int count) {
    byte[] before = new SeriesKey(first, -1).bytes(context.view().series(table.space()).rowPrefix);
    return timeOfRow(context, table, before, last, count);
  }

  private static KeyRange upTo(StatementContext context, Table table, long last) {
    byte[] prefix = context.view().series(table.space()).rowPrefix;
    return KeyRange.closed(prefix, new SeriesKey(last, Long.MAX_VALUE - 1).bytes(prefix));
  }

  /// Returns the newest time, without those so far ahead that they must come from a wrong clock.
  private static @Nullable Long newest(StatementContext context, Table table) {
    long limit =
        SeriesTimes.fromMicros(
            System.currentTimeMillis() * 1000 + DateTimes.MICROS_PER_DAY, table.timeType());
    try (Entries rows = context.view().entries(table.space(), upTo(context, table, limit), true)) {
      return rows.next() ? SeriesKey.of(rows.key()).time() : null;
    }
  }

  /// Refreshes a roll-up and those that it reads now, in transactions of its own.
  public static void refreshNow(StatementContext caller, Table state) {
    Table input = inputsOf(caller.schema(), state).getLast();
    if (RollUp.of(input) != null) {
      refreshNow(caller, input);
    }
    RollUps.of(caller.transaction().store()).refresh(state.id(), caller::checkCancelled);
  }

  private void refresh(int id, Runnable check) {
    for (long from = Long.MIN_VALUE; !closed; ) {
      check.run();
      Piece piece;
      synchronized (exclusion) {
        piece = closed ? null : refreshPiece(id, from);
      }
      if (piece == null || piece.last == Long.MAX_VALUE) {
        return;
      }
      from = piece.last + 1;
    }
  }

  /// The totals commit before the coverage. In between they are stale, and so unread.
  private @Nullable Piece refreshPiece(int id, long from) {
    store.committer.serially(() -> {
      refreshing = id;
      concurrent = new TimeRanges();
    });
    try (SqlTransaction transaction =
        store.begin(Isolation.READ_COMMITTED, false, new Interrupts())) {
      transaction.waits = false;
      Piece piece = transaction.run(0, context -> write(context, id, from)).orElse(null);
      transaction.commit();
      if (piece != null) {
        cover(piece);
      }
      return piece;
    } finally {
      store.committer.serially(() -> {
        refreshing = 0;
      });
    }
  }

  private void cover(Piece piece) {
    store.committer.serially(() -> {
      Keyspace keyspace = store.keyspace(piece.state.space().engine());
      Coverage old = Coverage.read(keyspace, piece.state, piece.source);
      Coverage next =
          new Coverage(old.source(), piece.grain, old.stale().without(piece.first, piece.last));
      var _ = next.invalidate(concurrent);
      var _ =
          store.commitFor(
              piece.state,
              new WriteBatch().put(keyspace, Coverage.key(piece.state), next.encode()));
    });
  }

  /// Recomputes the first stale buckets from a time on. The bucket of the newest row stays stale,
  /// because more rows are likely to arrive in it.
  private Optional<Piece> write(StatementContext context, int id, long from) {
    Table state = context.schema().findTable(id);
    if (state == null) {
      return Optional.empty();
    }
    Table source = sourceOf(context.schema(), state);
    TimeRanges stale = Coverage.read(context.view().of(state.space()), state, source).stale();
    Long open = newest(context, source);
    List<Table> inputs = inputsOf(context.schema(), state);
    Long end =
        open != null
            ? open
            : Stream.concat(inputs.stream(), Stream.of(state))
                .flatMap(table -> Stream.ofNullable(newest(context, table)))
                .max(Long::compare)
                .orElse(null);
    int range = stale.find(from);
    if (end == null || range == stale.size() || stale.low(range) > end) {
      return Optional.empty();
    }
    Writer writer = requireNonNull(writers).of(context, state);
    Buckets buckets = writer.buckets();
    long first = buckets.first(Math.max(from, stale.low(range)));
    if (open != null ? buckets.first(open) <= first : end < first) {
      return Optional.empty();
    }
    long last =
        Math.min(
            buckets.last(stale.high(range)),
            open != null ? buckets.first(open) - 1 : buckets.last(end));
    for (Table table : List.of(inputs.getLast(), state)) {
      Long limit = timeOfRow(context, table, first, last, PIECE_ROWS);
      last = limit == null ? last : buckets.last(limit);
    }
    Long live = earliest(context, inputs, first, last);
    Long stored = timeOfRow(context, state, first, last, 1);
    boolean startsEmpty = live != null && stored != null && stored < buckets.first(live);
    last = live != null && startsEmpty ? buckets.first(live) - 1 : last;
    context.transaction().tables().changesOf(state.space()).keepsRollUps = true;
    writer.refresh(first, last, live == null || startsEmpty);
    return Optional.of(new Piece(state, source, first, last, buckets.width()));
  }

  private static @Nullable Long earliest(
      StatementContext context, List<Table> tables, long first, long last) {
    return tables.stream()
        .flatMap(table -> Stream.ofNullable(timeOfRow(context, table, first, last, 1)))
        .min(Long::compare)
        .orElse(null);
  }

  /// Starts the background refresh, if there are roll-ups.
  @SuppressWarnings("FutureReturnValueIgnored")
  void start() {
    if (states(store.schema()).isEmpty() || store.isReadOnly()) {
      return;
    }
    synchronized (this) {
      if (timer == null && !closed) {
        timer =
            Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("varve-sql-roll-ups").factory());
        timer.scheduleWithFixedDelay(new PeriodicTask(this::refreshDue), 1, 1, TimeUnit.SECONDS);
      }
    }
  }

  private void refreshDue() {
    List<Table> states = states(store.schema());
    dueNanos.keySet().retainAll(states.stream().map(Table::id).toList());
    for (Table state : states) {
      long start = System.nanoTime();
      if (start - dueNanos.getOrDefault(state.id(), start) >= 0) {
        try {
          refresh(state.id(), () -> {});
        } catch (RuntimeException e) {
          report(state, e);
        }
        long end = System.nanoTime();
        long pause = Math.clamp(PAUSE_FACTOR * (end - start), PAUSE_NANOS, 30 * PAUSE_NANOS);
        dueNanos.put(state.id(), end + pause);
      }
    }
  }

  private void report(Table state, RuntimeException failure) {
    boolean busy = failure instanceof SqlException e && e.state() == SqlState.LOCK_NOT_AVAILABLE;
    if (!busy && !closed && !lastFailure.equals(failure.toString())) {
      lastFailure = failure.toString();
      System.getLogger(RollUps.class.getName())
          .log(System.Logger.Level.WARNING, "cannot refresh " + Names.quote(state.name()), failure);
    }
  }

  /// Stops after the running piece, for which closing the retention waits.
  synchronized void close() {
    closed = true;
    if (timer != null) {
      timer.shutdown();
    }
  }
}
