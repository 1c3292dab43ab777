package dev.varve.sql.storage.series;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Cursor;
import dev.varve.kv.Durability;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.monitor.PeriodicTask;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.ZoneLags;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.time.SeriesTimes;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Deletes rows of time series: by their time for `TTL`, and in order of arrival for `max_size`. It
/// uses ordinary transactions, so indexes, snapshots and recovery need no special case.
///
/// Where commits do not wait for a sync, eviction is *paced*: a commit deletes only what exceeds
/// the limit, and the timer frees the headroom in short transactions.
///
/// @threads safe
final class Retention {
  private static final int CHUNK_ROWS = 16_384;

  /// A table over its limit frees this fraction more, so that not every commit has to delete.
  private static final int HEADROOM_SHARE = 16;

  /// A paced transaction stops collecting deletes after this time.
  private static final long PACED_NANOS = 2_000_000;

  /// A commit scans a table of up to this size itself.
  private static final long SHORT_SCAN_BYTES = 4 << 20;

  private final SqlStore store;
  private final EvictedSpace evicted;
  private final Map<Space, ArrivalOrder> orders = new HashMap<>();
  private final Set<Space> awaitingScan = new HashSet<>();
  private final Map<Space, Long> sizesSeen = new HashMap<>();
  private final Map<Space, ExpiryClock> announced = new HashMap<>();
  private final Map<Space, List<PinAccess.Range>> spared = new HashMap<>();
  private final Set<Space> overPinned = new HashSet<>();
  private Map<Space, Long> shares = Map.of();
  private @Nullable ScheduledExecutorService timer;
  private String lastFailure = "";
  private volatile boolean closed;

  Retention(SqlStore store) {
    this.store = store;
    this.evicted = new EvictedSpace(store);
  }

  private boolean isPaced() {
    Durability level = store.storage.store().options().durability();
    return store.storage.isLocal() && (level == Durability.PERIODIC || level == Durability.NONE);
  }

  /// Checks all tables now and, once a table has a limit, every second.
  void enforce() {
    // Its own commits also arrive here.
    if (Thread.holdsLock(this)) {
      return;
    }
    enforceAll(false);
  }

  private void enforceAll(boolean onTimer) {
    if (!prepare()) {
      return;
    }
    for (Table table : store.schema().catalog().timeSeries()) {
      if (table.series() != null && table.series().hasRetention()) {
        enforce(table, onTimer);
        if (onTimer && isPaced()) {
          prepareOrder(table);
        }
      }
    }
  }

  /// Returns false if nothing may be deleted.
  private synchronized boolean prepare() {
    if (closed || store.isReadOnly()) {
      return false;
    }
    for (Map<Space, ?> each : List.<Map<Space, ?>>of(orders, sizesSeen, announced, spared)) {
      each.keySet().removeIf(space -> store.find(space) == null);
    }
    try {
      shares = SizeGroups.limits(store);
    } catch (RuntimeException _) {
      // Each table's own check reads the same entries, and reports the error.
      shares = Map.of();
    }
    return true;
  }

  /// Returns whether a table needs no transaction, as most of a recording's do.
  private boolean isWithinSize(Table table, SeriesView latest) {
    TimeSeries series = requireNonNull(table.series());
    return series.ttlSeconds() == 0
        && series.rollUp() == null
        && !orders.containsKey(table.space())
        && !shares.containsKey(table.space())
        && latest.size() <= series.maxBytes();
  }

  /// Scans a growing table shortly before it reaches its limit, or just after, so that no commit
  /// has to.
  private void prepareOrder(Table table) {
    long maxBytes = requireNonNull(table.series()).maxBytes();
    if (maxBytes == 0 || closed) {
      return;
    }
    try {
      ReadView view = store.view();
      try {
        SeriesView series = view.series(table.space());
        if (!view.staged.containsKey(table.space())
            && needsOrder(table.space(), series.size(), maxBytes)) {
          List<PinAccess.Range> pins = Pins.committed(store, table.id());
          ArrivalOrder order = new ArrivalOrder(series);
          synchronized (this) {
            orders.put(table.space(), order);
            spared.put(table.space(), pins);
          }
        }
      } finally {
        view.release();
      }
    } catch (RuntimeException _) {
      // The eviction that needs the summary scans again, and reports the error.
    }
  }

  private synchronized boolean needsOrder(Space space, long size, long maxBytes) {
    Long before = sizesSeen.put(space, size);
    ArrivalOrder order = orders.get(space);
    if (awaitingScan.remove(space)) {
      return order == null || order.isExhausted();
    }
    return before != null
        && size > before
        && size + 4 * (size - before) > maxBytes - maxBytes / HEADROOM_SHARE / 2
        && (order == null || order.remainingBytes() < maxBytes / HEADROOM_SHARE);
  }

  private synchronized void enforce(Table table, boolean onTimer) {
    if (closed || store.isReadOnly()) {
      return;
    }
    startTimer();
    try {
      long horizon =
          SeriesTimes.fromMicros(
              RollUps.of(store).coarsen(table, checkedHorizon(table)), table.timeType());
      SeriesView latest =
          new SeriesView(store.columns, table.space(), store.latest(table.space()), false);
      for (boolean more = !isWithinSize(table, latest);
          more && !closed;
          more = more && letCommitsPass(onTimer)) {
        try (SqlTransaction transaction =
            store.begin(Isolation.READ_COMMITTED, false, new Interrupts())) {
          transaction.waits = false;
          transaction.purpose(SqlTransaction.Purpose.EVICT);
          AtomicInteger attempts = new AtomicInteger();
          more =
              transaction.run(
                  0,
                  context ->
                      RollUps.of(store)
                          .retiring(
                              context,
                              table,
                              () -> attempt(context, table, horizon, attempts, onTimer)));
          long before = transaction.hasWrites() ? latest.size() : 0;
          transaction.commit();
          if (before > 0) {
            evicted.add(table.space(), Math.max(0, before - latest.size()), before);
          }
        }
      }
    } catch (RuntimeException e) {
      orders.remove(table.space());
      report(table, e);
    }
  }

  /// Releases the monitor between two paced transactions. Returns false if interrupted.
  private synchronized boolean letCommitsPass(boolean onTimer) {
    try {
      long end = System.nanoTime() + PACED_NANOS;
      while (onTimer && isPaced() && System.nanoTime() < end) {
        wait(1);
      }
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private boolean attempt(
      StatementContext context,
      Table table,
      long horizon,
      AtomicInteger attempts,
      boolean onTimer) {
    if (attempts.getAndIncrement() > 0) {
      // The summary has noted deletes that were undone.
      orders.remove(table.space());
    }
    // Read after the snapshot, so that it covers every row that the snapshot has.
    long lag = horizon == Long.MIN_VALUE ? 0 : ZoneLags.micros(store, table);
    List<PinAccess.Range> pins = Pins.committed(store, table.id());
    List<PinAccess.Range> kept = RollUps.of(store).spared(context, table, pins);
    if (!kept.equals(spared.put(table.space(), kept))) {
      // The summary leaves out the rows that were pinned.
      orders.remove(table.space());
    }
    Chunk chunk = new Chunk(context, table, kept, isPaced());
    boolean more = deleteChunk(context, table, horizon - lag, chunk, onTimer);
    if (chunk.deleted > 0 && !new Pins(context).hold(table).equals(pins)) {
      throw context.transaction().conflict();
    }
    return more;
  }

  /// Returns the size limit, raised by what pinned rows take beyond their share.
  private long limit(Table table, SeriesView view, List<PinAccess.Range> pins) {
    Long share = shares.get(table.space());
    if (share != null) {
      return share;
    }
    long maxBytes = requireNonNull(table.series()).maxBytes();
    long excess =
        maxBytes > 0 && view.size() > maxBytes ? Pins.bytes(view, pins) - Pins.share(maxBytes) : 0;
    if (excess <= 0) {
      overPinned.remove(table.space());
      return maxBytes;
    }
    if (overPinned.add(table.space())) {
      System.getLogger(Retention.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "pinned rows keep "
                  + Names.quote(table.name())
                  + " above its max_size; release some with unpin_range"
                  + (RollUp.of(table) == null
                      ? ""
                      : ", or keep the rows of its source for less long"));
    }
    return maxBytes + excess;
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  private void startTimer() {
    if (timer == null) {
      timer =
          Executors.newSingleThreadScheduledExecutor(
              Thread.ofPlatform().daemon().name("varve-sql-retention").factory());
      timer.scheduleWithFixedDelay(
          new PeriodicTask(() -> enforceAll(true)), 1, 1, TimeUnit.SECONDS);
    }
  }

  /// The caller's own commit has succeeded, so a failure is logged and the timer tries again.
  private void report(Table table, RuntimeException failure) {
    if (!isBusy(failure) && !lastFailure.equals(failure.toString())) {
      lastFailure = failure.toString();
      System.getLogger(Retention.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "cannot delete old rows of " + Names.quote(table.name()),
              failure);
    }
  }

  /// Returns the time before which the table's rows may be deleted, and reports a clock jump.
  private long checkedHorizon(Table table) {
    TimeSeries series = requireNonNull(table.series());
    if (series.ttlSeconds() == 0) {
      return Long.MIN_VALUE;
    }
    long now = System.currentTimeMillis();
    Keyspace keyspace = store.keyspace(table.space().engine());
    byte[] key = ExpiryClock.key(table);
    byte[] stored = keyspace.get(key);
    // Without a record, the newest row shows how far the clock had got.
    ExpiryClock known =
        stored != null
            ? ExpiryClock.decode(stored)
            : ExpiryClock.at(Math.min(now, Math.floorDiv(endTime(table, true), 1000)));
    ExpiryClock clock = known.advance(now, series);
    if ((stored == null || !clock.equals(known))
        && !store.commitFor(table, new WriteBatch().put(keyspace, key, clock.encode()))) {
      return Long.MIN_VALUE;
    }
    if (clock.time(now) < now
        && !clock.equals(announced.get(table.space()))
        && endTime(table, false) < series.horizon(now)) {
      announced.put(table.space(), clock);
      announce(table, clock);
    }
    return series.horizon(clock.time(now));
  }

  /// Returns the microseconds of the newest or oldest row, or [Long#MAX_VALUE] if there is none.
  private long endTime(Table table, boolean newest) {
    ReadView view = store.view();
    try {
      LongStream.Builder ends = LongStream.builder();
      for (KeyRange band : Bands.split(table.space(), Keys.all(table.space()))) {
        try (Entries rows = view.entries(table.space(), band, newest)) {
          if (rows.next()) {
            ends.add(SeriesTimes.toMicros(SeriesKey.of(rows.key()).time(), table.timeType()));
          }
        }
      }
      return (newest ? ends.build().max() : ends.build().min()).orElse(Long.MAX_VALUE);
    } finally {
      view.release();
    }
  }

  private static void announce(Table table, ExpiryClock clock) {
    long end = clock.jumped() + ExpiryClock.delayMillis(requireNonNull(table.series()));
    System.getLogger(Retention.class.getName())
        .log(
            System.Logger.Level.WARNING,
            "the clock has moved from "
                + Instant.ofEpochMilli(clock.trusted())
                + " to "
                + Instant.ofEpochMilli(clock.jumped())
                + ", which expires rows of "
                + Names.quote(table.name())
                + ". They are kept until "
                + Instant.ofEpochMilli(end)
                + ". If the clock is wrong, correct it; to delete them now, set the table's ttl"
                + " again with ALTER TABLE");
  }

  /// Deletes rows that have expired, or else rows over the size limit. Returns whether more may be
  /// due.
  private boolean deleteChunk(
      StatementContext context, Table table, long horizon, Chunk chunk, boolean onTimer) {
    if (context.schema().findTable(table.id()) != table) {
      // The commit that changed the table checks it again.
      return false;
    }
    SeriesView view = context.view().series(table.space());
    for (SeriesView band : view.bands()) {
      byte[] expired = new SeriesKey(horizon, 0).bytes(band.rowPrefix);
      long _ = chunk.delete(KeyRange.closed(band.rowPrefix, expired), Long.MAX_VALUE);
    }
    // The stored size and segments lack what a staged commit has yet to add and delete.
    boolean staged = context.view().staged.containsKey(table.space());
    long maxBytes = staged ? 0 : limit(table, view, chunk.pins);
    boolean over = maxBytes > 0 && view.size() > maxBytes;
    if (chunk.deleted > 0) {
      return chunk.full || over;
    }
    ArrivalOrder order = orders.get(table.space());
    if (order != null && maxBytes > 0 && (over || onTimer || !isPaced())) {
      evict(order, chunk);
    }
    // Rows that the summary knows may be gone, so only a new one can show that nothing is left.
    for (boolean fresh = false; over && chunk.deleted == 0; ) {
      if (order == null || order.isExhausted()) {
        if (fresh) {
          break;
        }
        if (isPaced() && mayWaitForScan(view.size(), maxBytes)) {
          awaitingScan.add(table.space());
          break;
        }
        order = new ArrivalOrder(view);
        orders.put(table.space(), order);
        fresh = true;
      }
      long chosenBefore = order.chosenThrough();
      order.choose(view.size() - maxBytes + maxBytes / HEADROOM_SHARE);
      evict(order, chunk);
      if (chunk.greatestLockedId > chosenBefore && chunk.deleted == 0) {
        // Otherwise each check during a long lock would add to what goes when the lock ends.
        order.unchoose();
        break;
      }
    }
    return chunk.deleted > 0;
  }

  /// Returns whether a table may stay over its limit until the timer has scanned it.
  private static boolean mayWaitForScan(long size, long maxBytes) {
    return size > SHORT_SCAN_BYTES && size - maxBytes < maxBytes / HEADROOM_SHARE;
  }

  private static void evict(ArrivalOrder order, Chunk chunk) {
    for (ArrivalOrder.Part part : order.chosenParts()) {
      long leastLeft = chunk.delete(part.keys, order.chosenThrough());
      if (chunk.full) {
        return;
      }
      part.leastId = leastLeft;
    }
  }

  /// The deletes of one transaction.
  private static final class Chunk {
    private final StatementContext context;
    private final Table table;
    final List<PinAccess.Range> pins;
    private final boolean paced;
    private long firstNanos;
    private @Nullable SeriesKey last;
    int deleted;
    boolean full;
    long greatestLockedId;

    Chunk(StatementContext context, Table table, List<PinAccess.Range> pins, boolean paced) {
      this.pins = pins;
      this.context = context;
      this.table = table;
      this.paced = paced;
    }

    /// Returns whether the time is up. The chunk still finishes its segment, because a part of one
    /// would be written again.
    private boolean isOverdue(byte[] key) {
      SeriesKey row = SeriesKey.of(key);
      if (deleted == 1) {
        firstNanos = System.nanoTime();
      }
      if (last == null && System.nanoTime() - firstNanos > PACED_NANOS) {
        SeriesView view = context.view().series(table.space()).bandOf(key);
        try (Cursor segments = view.segments()) {
          last =
              segments.seek(row.bytes(view.segmentPrefix))
                  ? SeriesKey.of(segments.borrowKey())
                  : row;
        }
      }
      return last != null && row.time() >= last.time();
    }

    /// Deletes the unpinned rows of a range up to an id, and returns the least id of those that it
    /// leaves there.
    long delete(KeyRange keys, long throughId) {
      long leastLeft = Long.MAX_VALUE;
      for (KeyRange part :
          Pins.outside(pins, context.view().series(table.space()).rowPrefix, keys)) {
        leastLeft = Math.min(leastLeft, deleteAll(part, throughId));
      }
      return leastLeft;
    }

    private long deleteAll(KeyRange keys, long throughId) {
      long leastLeft = Long.MAX_VALUE;
      try (Entries rows = context.entries(table.space(), keys, false)) {
        while (!full && rows.next()) {
          byte[] key = rows.key();
          long id = SeriesKey.of(key).id();
          if (id <= throughId && Retention.delete(TableWriter.of(context, table), key)) {
            full =
                ++deleted == CHUNK_ROWS
                    || context.transaction().isLarge()
                    || (paced && isOverdue(key));
          } else {
            greatestLockedId = Math.max(greatestLockedId, id <= throughId ? id : 0);
            leastLeft = Math.min(leastLeft, id);
          }
        }
      }
      return leastLeft;
    }
  }

  /// Leaves a row that another transaction has locked, or is copying, for a later check.
  private static boolean delete(TableWriter writer, byte[] key) {
    for (int mask : SpaceState.of(writer.rows.writes).copiedBands) {
      if (Bands.has(mask, Bands.ofKey(writer.table.space(), key))) {
        return false;
      }
    }
    try {
      writer.lock(key);
    } catch (SqlException e) {
      if (isBusy(e)) {
        return false;
      }
      throw e;
    }
    return writer.delete(key);
  }

  private static boolean isBusy(RuntimeException failure) {
    return failure instanceof SqlException e && e.state() == SqlState.LOCK_NOT_AVAILABLE;
  }

  /// Waits for a running chunk.
  void close() {
    closed = true;
    synchronized (this) {
      if (timer != null) {
        timer.shutdown();
      }
      evicted.close();
    }
  }
}
