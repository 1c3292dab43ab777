package dev.varve.sql.storage.series;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.storage.Backlog;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The deletes of one transaction of [Retention], and the one rule for them. Only a limit that the
/// user has set deletes a row. A pinned row stays. A row that the base lacks goes only for space,
/// and its outbox counts it.
final class Eviction {
  private static final int ROWS_MAX = 16_384;

  /// A search for expired rows gives up after passing this many that the base lacks.
  private static final int UNSENT_MAX = 4096;

  /// A paced transaction stops collecting deletes after this time.
  static final long PACED_NANOS = 2_000_000;

  private final StatementContext context;
  private final Table table;
  private final Backlog backlog;
  private final boolean paced;
  private long firstNanos;
  private @Nullable SeriesKey last;

  final List<PinAccess.Range> pins;
  int deleted;
  boolean full;

  /// Whether it has left an expired row because the base lacks it.
  boolean sparedUnsent;

  Eviction(StatementContext context, Table table, List<PinAccess.Range> pins, boolean paced) {
    this.context = context;
    this.table = table;
    this.pins = pins;
    this.paced = paced;
    backlog = context.transaction().store().backlog(table);
  }

  /// Deletes the rows of a range of expired times, apart from some. Returns the key at which it
  /// gave up, or null.
  ///
  /// @param forSpace how many rows that the base lacks may still go, because the disk is full
  byte @Nullable [] expire(KeyRange keys, List<PinAccess.Range> held, AtomicLong forSpace) {
    List<PinAccess.Range> spared = pins;
    for (PinAccess.Range range : held) {
      spared = Pins.union(spared, range);
    }
    int unsent = 0;
    for (KeyRange part : outside(spared, keys)) {
      try (Entries rows = context.entries(table.space(), part, false)) {
        while (!full && rows.next()) {
          byte[] key = rows.key();
          if (!backlog.contains(SeriesKey.of(key))
              || !backlog.selects(context, key)
              || forSpace.getAndDecrement() > 0) {
            var _ = delete(key);
          } else {
            sparedUnsent = true;
            if (++unsent == UNSENT_MAX) {
              return key;
            }
          }
        }
      }
    }
    return null;
  }

  /// Deletes the rows that an order has chosen. Returns whether it has left a locked one that the
  /// cut `before` did not have.
  boolean evict(EvictionOrder order, EvictionOrder.Cut before) {
    EvictionOrder.Cut cut = order.cut();
    boolean locked = false;
    for (EvictionOrder.Part part : order.partsOf(cut)) {
      EvictionOrder.Part left = new EvictionOrder.Part();
      for (KeyRange keys : outside(pins, part.keys)) {
        try (Entries rows = context.entries(table.space(), keys, false)) {
          while (!full && rows.next()) {
            byte[] key = rows.key();
            SeriesKey row = SeriesKey.of(key);
            boolean backfilled = order.backfills.contains(row.time(), row.id());
            boolean chosen = cut.contains(row, backfilled, backlog::contains);
            if (!chosen || !delete(key)) {
              locked |= chosen && !before.contains(row, backfilled, backlog::contains);
              left.add(row.time(), row.id(), backfilled);
            }
          }
        }
      }
      if (full) {
        break;
      }
      part.leastLiveId = left.leastLiveId;
      part.oldestBackfill = left.oldestBackfill;
    }
    return locked;
  }

  private List<KeyRange> outside(List<PinAccess.Range> times, KeyRange keys) {
    return Pins.outside(times, context.view().series(table.space()).rowPrefix, keys);
  }

  /// Leaves a row that another transaction has locked, or is copying, for a later check.
  private boolean delete(byte[] key) {
    TableWriter writer = TableWriter.of(context, table);
    for (int mask : SpaceState.of(writer.rows.writes).copiedBands) {
      if (Bands.has(mask, Bands.ofKey(table.space(), key))) {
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
    if (!writer.delete(key)) {
      return false;
    }
    full = ++deleted == ROWS_MAX || context.transaction().isLarge() || (paced && isOverdue(key));
    return true;
  }

  static boolean isBusy(RuntimeException failure) {
    return failure instanceof SqlException e && e.state() == SqlState.LOCK_NOT_AVAILABLE;
  }

  /// Returns whether the time is up. The transaction still finishes its segment, because a part of
  /// one would be written again.
  private boolean isOverdue(byte[] key) {
    SeriesKey row = SeriesKey.of(key);
    if (deleted == 1) {
      firstNanos = System.nanoTime();
    }
    if (last == null && System.nanoTime() - firstNanos > PACED_NANOS) {
      SeriesView view = context.view().series(table.space()).bandOf(key);
      try (Cursor segments = view.segments()) {
        last =
            segments.seek(row.bytes(view.segmentPrefix)) ? SeriesKey.of(segments.borrowKey()) : row;
      }
    }
    return last != null && row.time() >= last.time();
  }
}
