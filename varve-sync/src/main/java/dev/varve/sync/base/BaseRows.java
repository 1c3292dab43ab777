package dev.varve.sync.base;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.RowIdentity;
import dev.varve.sql.storage.remote.PlacedRows;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.time.SeriesTimes;
import dev.varve.sync.base.SeriesPlaces.Place;
import dev.varve.sync.protocol.RowDigest;
import dev.varve.sync.protocol.Shape;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Applies a batch to the base's table in one statement. Applying it again changes nothing.
final class BaseRows {
  /// Seeking in a time series costs about as much as reading this many rows.
  private static final int ROWS_PER_SEEK = 2048;

  /// The number of rows that the table did not have.
  long added;

  /// No row of the device in a time series is later.
  long newest;

  /// The rows of a time series that the batch has deleted, and those that it has stored.
  final List<Place> removed = new ArrayList<>();

  final List<Place> stored = new ArrayList<>();

  private final StatementContext context;
  private final Shape shape;
  private final Table table;
  private final int[] positions;
  private final int device;
  private final int syncId;
  private final TableWriter writer;
  private final PlacedRows placed;

  BaseRows(StatementContext context, Shape shape, Table table, int[] positions, long newest) {
    this.context = context;
    this.shape = shape;
    this.table = table;
    this.positions = positions;
    this.newest = newest;
    device = table.columnIndex(Shape.DEVICE);
    syncId = table.columnIndex(Shape.SYNC_ID);
    writer = TableWriter.of(context, table);
    placed = rowsOf(context, table, shape);
  }

  static PlacedRows rowsOf(StatementContext context, Table table, Shape shape) {
    if (Distribution.of(table) instanceof Distribution(int column)
        && column != table.columnIndex(Shape.DEVICE)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "the base's table "
              + Names.quote(table.name())
              + " can be distributed only by "
              + Shape.DEVICE);
    }
    return new PlacedRows(context, table, shape.device());
  }

  /// Returns the time of a time series' last row on the device's shard.
  static long newest(StatementContext context, Table table, Shape shape) {
    if (table.series() == null) {
      return Long.MIN_VALUE;
    }
    int[] time = {table.timeColumn()};
    try (PlacedRows.Scan rows = rowsOf(context, table, shape).scan(null, null, true, time)) {
      @Nullable Object[] row = rows.next();
      return row == null ? Long.MIN_VALUE : SeriesTimes.ticks(requireNonNull(row[0]));
    }
  }

  void apply(List<Outbox.Change> changes, SeriesPlaces places) {
    boolean series = shape.identity() == RowIdentity.SERIES;
    Map<Place, byte @Nullable []> known =
        series ? findInSeries(changes, places.moves) : new HashMap<>();
    if (series) {
      followMoves(changes, places.moves, known);
      findMoved(changes, places, known);
    }
    List<Outbox.Change> inserts = new ArrayList<>();
    for (Outbox.Change change : changes) {
      if (change.action() == Outbox.Action.SET_ASIDE) {
        throw new SqlException(
            SqlState.PROGRAM_LIMIT_EXCEEDED,
            "the row is too large for the base's memory; raise that, and run sync with --repair");
      }
      context.checkCancelled();
      byte[] key = series ? known.get(place(change)) : findByKey(change);
      if (key != null && change.deleted()) {
        var _ = writer.delete(key);
      } else if (key != null) {
        update(key, change);
      } else if (!change.deleted()) {
        inserts.add(change);
      }
      if (series && !change.deleted()) {
        newest = Math.max(newest, shape.time(change));
      }
      if (series && change.firstTime() == null && (!change.deleted() || key != null)) {
        (change.deleted() ? removed : stored).add(place(change));
      }
    }
    // Deletions go first, in case the base has a unique index of its own.
    inserts.forEach(this::insert);
  }

  /// Adds to `known` the rows from before the first sync that have another time on the base, unless
  /// the batch deletes them there.
  private void followMoves(
      List<Outbox.Change> changes, SeriesMoves moves, Map<Place, byte @Nullable []> known) {
    Set<Place> named = new HashSet<>();
    changes.forEach(change -> named.add(place(change)));
    for (Outbox.Change change : changes) {
      Long time = moves.find(change);
      if (time != null && named.add(new Place(time, change.syncId()))) {
        known.putIfAbsent(place(change), known.get(new Place(time, change.syncId())));
      }
    }
  }

  /// Adds to `known` the later rows that the table has at another time than the batch names.
  private void findMoved(
      List<Outbox.Change> changes, SeriesPlaces places, Map<Place, byte @Nullable []> known) {
    Map<Long, Place> wanted = new HashMap<>();
    for (Outbox.Change change : changes) {
      if (change.firstTime() == null
          && change.action() != Outbox.Action.DELETE_AT
          && places.find(change.syncId()) != null) {
        wanted.put(change.syncId(), place(change));
      }
    }
    known.forEach((place, key) -> {
      if (key != null) {
        wanted.remove(place.syncId());
      }
    });
    TreeMap<Long, Long> ranges = new TreeMap<>();
    for (long id : wanted.keySet()) {
      SeriesPlaces.Times times = requireNonNull(places.find(id));
      ranges.merge(times.first(), times.last(), Math::max);
    }
    Set<Long> seen = new HashSet<>();
    while (!ranges.isEmpty()) {
      long first = ranges.firstKey();
      long last = first;
      while (!ranges.isEmpty() && ranges.firstKey() <= last) {
        last = Math.max(last, ranges.pollFirstEntry().getValue());
      }
      int[] columns = {device, syncId};
      try (PlacedRows.Scan rows = placed.scan(time(first), time(last), false, columns)) {
        for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
          context.checkCancelled();
          if (row[1] instanceof Long id
              && wanted.containsKey(id)
              && shape.device().equals(row[0])) {
            // Of two rows with one id, one is a replaced device's. Neither may be overwritten.
            known.put(wanted.get(id), seen.add(id) ? rows.key() : null);
          }
        }
      }
    }
  }

  private Place place(Outbox.Change change) {
    return new Place(shape.time(change), change.syncId());
  }

  private byte @Nullable [] findByKey(Outbox.Change change) {
    List<@Nullable Object> key = new ArrayList<>(List.of(shape.device()));
    for (int field : shape.key()) {
      SqlType type = table.columns().get(positions[field]).type().base();
      key.add(Casts.assign(change.row()[field], type, context));
    }
    if (shape.hasSyncId()) {
      key.add(change.syncId());
    }
    return placed.find(key.toArray());
  }

  /// Finds the stored rows of a batch. Rows that arrive in order of time need no search.
  private Map<Place, byte @Nullable []> findInSeries(
      List<Outbox.Change> changes, SeriesMoves moves) {
    Map<Place, byte @Nullable []> keys = new HashMap<>();
    TreeSet<Long> times = new TreeSet<>();
    for (Outbox.Change change : changes) {
      long named = shape.time(change);
      for (long time : new long[] {named, Objects.requireNonNullElse(moves.find(change), named)}) {
        if (time <= newest) {
          keys.put(new Place(time, change.syncId()), null);
          times.add(time);
        }
      }
    }
    int[] columns = {table.timeColumn(), device, syncId};
    while (!times.isEmpty()) {
      try (PlacedRows.Scan rows =
          placed.scan(time(times.first()), time(times.last()), false, columns)) {
        for (int skipped = 0; !times.isEmpty() && skipped < ROWS_PER_SEEK; ) {
          @Nullable Object[] row = rows.next();
          if (row == null) {
            return keys;
          }
          long time = SeriesTimes.ticks(requireNonNull(row[0]));
          while (!times.isEmpty() && times.first() < time) {
            times.pollFirst();
          }
          skipped = times.contains(time) ? 0 : skipped + 1;
          if (skipped == 0
              && shape.device().equals(row[1])
              && row[2] instanceof Long id
              && keys.containsKey(new Place(time, id))) {
            keys.put(new Place(time, id), rows.key());
          }
        }
      }
    }
    return keys;
  }

  private Object time(long ticks) {
    return SeriesTimes.value(ticks, table.columns().get(table.timeColumn()).type());
  }

  private void insert(Outbox.Change change) {
    @Nullable Object[] row = new Object[table.columns().size()];
    Arrays.fill(row, TableWriter.DEFAULT);
    fill(row, change);
    if (writer.admits(row)) {
      writer.insert(row);
      added++;
    }
  }

  /// Columns that the device does not have keep their values.
  private void update(byte[] key, Outbox.Change change) {
    @Nullable Object[] old = placed.get(key);
    @Nullable Object[] row = old.clone();
    fill(row, change);
    if (IntStream.of(positions).anyMatch(i -> i >= 0 && differs(old[i], row[i], i))) {
      var _ = writer.update(key, row);
    }
  }

  /// Compares stored forms, because equal values such as 1.0 and 1.00 can still differ.
  private boolean differs(@Nullable Object old, @Nullable Object sent, int position) {
    SqlType type = table.columns().get(position).type();
    Object value = Casts.assign(sent, type, context);
    return (old == null || value == null || type.layout() != SqlType.Layout.OBJECT)
        ? !Objects.equals(old, value)
        : !Arrays.equals(ValueCodec.toBytes(old), ValueCodec.toBytes(value));
  }

  private void fill(@Nullable Object[] row, Outbox.Change change) {
    for (int i = 0; i < positions.length; i++) {
      if (positions[i] >= 0) {
        row[positions[i]] =
            RowDigest.exact(change.row()[i], table.columns().get(positions[i]).type());
      } else if (change.row()[i] != null) {
        throw new SqlException(
            SqlState.TOO_MANY_COLUMNS,
            "the base's table has no column left for "
                + Names.quote(shape.fields().get(i).name().substring(1)));
      }
    }
    row[device] = shape.device();
    if (shape.hasSyncId()) {
      row[syncId] = change.syncId();
    }
  }
}
