package dev.varve.sync.base;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.PinAccess.Range;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.RowIdentity;
import dev.varve.sql.storage.remote.PlacedRows;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.SeriesTimes;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.RangeSums;
import dev.varve.sync.protocol.RowDigest;
import dev.varve.sync.protocol.Shape;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads a device's rows in some ranges of the base's table, for a [Comparison].
record BaseRanges(BaseTable base, List<Range> ranges) {
  /// One scan of the table.
  ///
  /// @param only the range that it serves, or null for all
  private record Bounds(@Nullable Object first, @Nullable Object last, @Nullable Range only) {}

  /// Estimates the memory of a row that is kept for the reply.
  private static final int ROW_BYTES = 128;

  byte[] sums(StatementContext context) {
    RangeSums sums = new RangeSums(ranges);
    forEach(context, (print, _) -> sums.add(print));
    Bytes.Out out = Messages.reply();
    sums.sums().forEach(sum -> sum.write(out));
    return out.toByteArray();
  }

  byte[] list(StatementContext context) {
    List<RowDigest.Print> rows = new ArrayList<>();
    forEach(
        context,
        (print, _) -> {
          base.statements().caller().charge(ROW_BYTES);
          rows.add(print);
        });
    Bytes.Out out = Messages.reply();
    return out.list(rows, row -> out.number(row.place()).number(row.id()).number(row.contents()))
        .toByteArray();
  }

  /// Returns the deletions of the rows with these [ids][RowDigest.Print#id].
  List<Outbox.Change> deletions(StatementContext context, List<Long> ids) {
    Shape shape = base.shape();
    Set<Long> wanted = new HashSet<>(ids);
    List<Outbox.Change> deletions = new ArrayList<>();
    forEach(
        context,
        (print, found) -> {
          if (wanted.remove(print.id())) {
            @Nullable Object[] key = new Object[shape.fields().size()];
            shape.key().forEach(field -> key[field] = found.row()[field]);
            base.statements().caller().charge(ROW_BYTES + Values.sizeOfAll(key));
            // The records of where a sync id is must stay, because its row may be at another time.
            deletions.add(
                shape.identity() == RowIdentity.SERIES
                    ? new Outbox.Change(Outbox.Action.DELETE_AT, found.syncId(), print.place(), key)
                    : new Outbox.Change(Outbox.Action.DELETE, found.syncId(), null, key));
          }
        });
    return deletions;
  }

  private void forEach(
      StatementContext context, BiConsumer<RowDigest.Print, Outbox.Change> action) {
    Shape shape = base.shape();
    Table table = base.require(context.schema());
    int[] fields = base.positions(context.schema(), table);
    int width = fields.length;
    int[] unplaced = IntStream.range(0, width).filter(i -> fields[i] < 0).toArray();
    // Any column can stand in for these, because its value is discarded.
    IntStream.of(unplaced).forEach(i -> fields[i] = 0);
    int[] columns = Arrays.copyOf(fields, width + (shape.hasSyncId() ? 2 : 1));
    columns[width] = table.columnIndex(Shape.DEVICE);
    if (shape.hasSyncId()) {
      columns[width + 1] = table.columnIndex(Shape.SYNC_ID);
    }
    List<SqlType> own = IntStream.of(fields).mapToObj(i -> table.columns().get(i).type()).toList();
    RowDigest digest = new RowDigest(shape, own, base.types(context.schema()));
    RetiredRows retired = new RetiredRows(context, shape);
    PlacedRows placed = BaseRows.rowsOf(context, table, shape);
    for (Bounds bounds : bounds(table)) {
      try (PlacedRows.Scan rows = placed.scan(bounds.first, bounds.last, false, columns)) {
        for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
          context.checkCancelled();
          if (shape.device().equals(row[width])) {
            for (int i : unplaced) {
              row[i] = null;
            }
            long syncId = shape.hasSyncId() && row[width + 1] instanceof Long id ? id : 0;
            Outbox.Change found = new Outbox.Change(Outbox.Action.STORE, syncId, null, row);
            RowDigest.Print print = digest.print(found);
            if (isIn(bounds, print.place()) && !retired.contains(print.id())) {
              action.accept(print, found);
            }
          }
        }
      }
    }
  }

  /// A bound of a date column is rounded to a day, so two scans can meet the same row.
  private boolean isIn(Bounds bounds, long place) {
    int index = RangeSums.find(ranges, place);
    return index >= 0 && (bounds.only == null || ranges.get(index).equals(bounds.only));
  }

  private List<Bounds> bounds(Table table) {
    List<Bounds> scans = new ArrayList<>();
    if (table.series() == null) {
      scans.add(new Bounds(base.shape().device(), base.shape().device(), null));
      return scans;
    }
    SqlType type = table.columns().get(table.timeColumn()).type();
    for (Range range : ranges) {
      scans.add(new Bounds(time(range.from(), type), time(range.to(), type), range));
    }
    return scans;
  }

  private static @Nullable Object time(long ticks, SqlType type) {
    return ticks == Long.MIN_VALUE || ticks == Long.MAX_VALUE
        ? null
        : SeriesTimes.value(ticks, type);
  }
}
