package dev.varve.sql.storage.series;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.DiskSpace;
import dev.varve.kv.Durability;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.monitor.PeriodicTask;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.ZoneLags;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Deletes rows of time series: by their time for `TTL`, and in an [EvictionOrder] for `max_size`.
/// [Eviction] decides which rows are spared. It uses ordinary transactions, so indexes, snapshots
/// and recovery need no special case.
///
/// Where commits do not wait for a sync, eviction is *paced*: a commit deletes only what exceeds
/// the limit, and the timer frees the headroom in short transactions.
///
/// @threads safe
final class Retention {

  /// A table over its limit frees this fraction more, so that not every commit has to delete.
  private static final int HEADROOM_SHARE = 16;

  /// With less available space than this and than a quarter of its reserve, the disk counts as
  /// full.
  private static final long SHORT_BYTES = 64 << 20;

  /// A commit scans a table of up to this size itself.
  private static final long SHORT_SCAN_BYTES = 4 << 20;

  private final SqlStore store;
  private final Expiry expiry;
  private final Arrivals arrivals;
  private final EvictedSpace evicted;
  private final Map<Space, EvictionOrder> orders = new HashMap<>();
  private final Set<Space> awaitingScan = new HashSet<>();
  private final Map<Space, Long> sizesSeen = new HashMap<>();
  private final Map<Space, Set<Cause>> announced = new HashMap<>();

  /// The key from which the timer looks for expired rows after those that the base lacks.
  private final Map<Space, byte[]> searchFrom = new HashMap<>();

  private final Map<Space, List<PinAccess.Range>> spared = new HashMap<>();
  private final Set<Space> overPinned = new HashSet<>();
  private Map<Space, Long> shares = Map.of();
  private @Nullable ScheduledExecutorService timer;
  private String lastFailure = "";
  private volatile boolean closed;

  /// A reason for a warning, which is logged once for each table.
  private enum Cause {
    HELD,
    UNSENT,
    BACKFILL
  }

  Retention(SqlStore store, Expiry expiry, Arrivals arrivals) {
    this.store = store;
    this.expiry = expiry;
    this.arrivals = arrivals;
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
    for (Map<Space, ?> each :
        List.<Map<Space, ?>>of(orders, sizesSeen, announced, searchFrom, spared)) {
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
          EvictionOrder order = scan(table, series);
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

  private EvictionOrder scan(Table table, SeriesView view) {
    Backfills backfills = Backfills.read(view.stored, table);
    EvictionOrder order = new EvictionOrder(view, backfills, store.backlog(table)::contains);
    arrivals.watch(table).scanned(backfills);
    return order;
  }

  private synchronized boolean needsOrder(Space space, long size, long maxBytes) {
    Long before = sizesSeen.put(space, size);
    EvictionOrder order = orders.get(space);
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
              RollUps.of(store).coarsen(table, expiry.horizon(table)), table.timeType());
      SeriesView latest =
          new SeriesView(store.columns, table.space(), store.latest(table.space()), false);
      // Freed space shows late, so one check takes only a share of the unsent rows.
      AtomicLong forSpace =
          new AtomicLong(
              onTimer && horizon != Long.MIN_VALUE && isDiskFull()
                  ? 1 + store.open(table.space()).rows / HEADROOM_SHARE
                  : 0);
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
                              () -> attempt(context, table, horizon, attempts, onTimer, forSpace)));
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

  private boolean isDiskFull() {
    DiskSpace disk = store.storage.store().diskSpace();
    return disk.availableBytes() < Math.min(SHORT_BYTES, disk.reserveBytes() / 4);
  }

  /// Releases the monitor between two paced transactions. Returns false if interrupted.
  private synchronized boolean letCommitsPass(boolean onTimer) {
    try {
      long end = System.nanoTime() + Eviction.PACED_NANOS;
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
      boolean onTimer,
      AtomicLong forSpace) {
    if (context.schema().findTable(table.id()) != table) {
      // The commit that changed the table checks it again.
      return false;
    }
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
    Eviction chunk = new Eviction(context, table, kept, isPaced());
    if (horizon != Long.MIN_VALUE) {
      List<PinAccess.Range> held = expiry.held(table, lag);
      announceHeld(context, table, held, horizon - lag);
      expire(context, table, horizon - lag, held, chunk, onTimer, forSpace);
    }
    boolean more = shrink(context, table, chunk, onTimer);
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
    if (!Eviction.isBusy(failure) && !lastFailure.equals(failure.toString())) {
      lastFailure = failure.toString();
      System.getLogger(Retention.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "cannot delete old rows of " + Names.quote(table.name()),
              failure);
    }
  }

  private void warnOnce(Table table, Cause cause, String message) {
    if (announced.computeIfAbsent(table.space(), _ -> new HashSet<>()).add(cause)) {
      System.getLogger(Retention.class.getName())
          .log(System.Logger.Level.WARNING, message.formatted(Names.quote(table.name())));
    }
  }

  private void announceHeld(
      StatementContext context, Table table, List<PinAccess.Range> held, long horizon) {
    if (held.isEmpty()) {
      announced.getOrDefault(table.space(), new HashSet<>()).remove(Cause.HELD);
    }
    for (PinAccess.Range range : held) {
      if (range.from() < horizon
          && hasRow(context, table, range.from(), Math.min(range.to(), horizon - 1))) {
        warnOnce(
            table,
            Cause.HELD,
            "the clock has moved, or an old dump was loaded, so expired rows of %s stay for up to"
                + " one more TTL. If the clock is wrong, correct it; to delete them now, set the"
                + " table's ttl again with ALTER TABLE");
      }
    }
  }

  private static boolean hasRow(StatementContext context, Table table, long first, long last) {
    for (SeriesView band : context.view().series(table.space()).bands()) {
      KeyRange keys =
          KeyRange.closed(
              SeriesKey.start(first).bytes(band.rowPrefix),
              SeriesKey.end(last).bytes(band.rowPrefix));
      try (Entries rows = context.entries(table.space(), keys, false)) {
        if (rows.next()) {
          return true;
        }
      }
    }
    return false;
  }

  /// Deletes rows that have expired.
  private void expire(
      StatementContext context,
      Table table,
      long horizon,
      List<PinAccess.Range> held,
      Eviction chunk,
      boolean onTimer,
      AtomicLong forSpace) {
    for (SeriesView band : context.view().series(table.space()).bands()) {
      KeyRange expired =
          KeyRange.closed(band.rowPrefix, SeriesKey.start(horizon).bytes(band.rowPrefix));
      byte[] stop = chunk.expire(expired, held, forSpace);
      if (stop != null && onTimer) {
        // A long backlog is not read every second, but searched a piece at a time.
        byte[] from = searchFrom.getOrDefault(table.space(), stop);
        byte[] next = chunk.expire(expired.intersect(KeyRange.greaterThan(from)), held, forSpace);
        searchFrom.compute(table.space(), (_, _) -> chunk.full ? from : next);
      }
    }
    if (chunk.sparedUnsent) {
      warnOnce(
          table,
          Cause.UNSENT,
          "expired rows of %s stay until the base has them; if the table is no longer synced, run"
              + " varve sync --forget");
    }
  }

  /// Deletes rows over the size limit, unless some have expired. Returns whether more may be due.
  private boolean shrink(StatementContext context, Table table, Eviction chunk, boolean onTimer) {
    SeriesView view = context.view().series(table.space());
    // The stored size and segments lack what a staged commit has yet to add and delete.
    boolean staged = context.view().staged.containsKey(table.space());
    long maxBytes = staged ? 0 : limit(table, view, chunk.pins);
    boolean over = maxBytes > 0 && view.size() > maxBytes;
    if (chunk.deleted > 0) {
      return chunk.full || over;
    }
    EvictionOrder order = orders.get(table.space());
    if (order != null && maxBytes > 0 && (over || onTimer || !isPaced())) {
      var _ = chunk.evict(order, order.cut());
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
        order = scan(table, view);
        orders.put(table.space(), order);
        fresh = true;
      }
      EvictionOrder.Cut before = order.cut();
      order.choose(view.size() - maxBytes, view.size() - maxBytes + maxBytes / HEADROOM_SHARE);
      if (!fresh && arrivals.watch(table).oldestUnscanned() < order.cut().newest()) {
        orders.remove(table.space());
        order = null;
      } else if (chunk.evict(order, before) && chunk.deleted == 0) {
        // Otherwise each check during a long lock would add to what goes when the lock ends.
        order.unchoose();
        break;
      } else if (order.dropsLateArrivals()) {
        warnOnce(
            table,
            Cause.BACKFILL,
            "%s is full, and its max_size deletes rows that were loaded after newer ones; to keep"
                + " them, raise max_size or load them into another table");
      }
    }
    return chunk.deleted > 0;
  }

  /// Returns whether a table may stay over its limit until the timer has scanned it.
  private static boolean mayWaitForScan(long size, long maxBytes) {
    return size > SHORT_SCAN_BYTES && size - maxBytes < maxBytes / HEADROOM_SHARE;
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
