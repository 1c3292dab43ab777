package dev.varve.sql.storage.series;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.column.Segment;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.Records;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.range.Range;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stores each table's pinned time ranges in the catalog keyspace. Retention spares their rows, and
/// an `Outbox` sends them first.
public record Pins(StatementContext context) implements PinAccess {
  public static final int RANGES_MAX = 1024;
  private static final byte VERSION = 1;

  public static byte[] key(int table) {
    return ByteBuffer.allocate(5).put((byte) 'p').putInt(table).array();
  }

  /// Returns the latest committed ranges.
  public static List<Range> committed(SqlStore store, int table) {
    return decode(store.catalog().read(key(table)));
  }

  /// Returns the part of a size limit that pinned rows may take from the other rows.
  static long share(long maxBytes) {
    return maxBytes - maxBytes / 4;
  }

  public static boolean contain(List<Range> ranges, long time) {
    for (Range range : ranges) {
      if (time <= range.to()) {
        return time >= range.from();
      }
    }
    return false;
  }

  /// Returns the parts of a time series' key range that are not pinned.
  static List<KeyRange> outside(List<Range> ranges, byte[] rowPrefix, KeyRange keys) {
    List<KeyRange> parts = new ArrayList<>();
    KeyRange rest = keys;
    for (Range range : ranges) {
      parts.add(rest.intersect(KeyRange.lessThan(SeriesKey.start(range.from()).bytes(rowPrefix))));
      rest = rest.intersect(KeyRange.greaterThan(SeriesKey.end(range.to()).bytes(rowPrefix)));
    }
    parts.add(rest);
    parts.removeIf(KeyRange::isEmpty);
    return parts;
  }

  /// Estimates the stored size of the pinned rows. A segment at an end counts by its rows.
  static long bytes(SeriesView view, List<Range> ranges) {
    long bytes = 0;
    for (Range range : ranges) {
      SeriesKey from = SeriesKey.start(range.from());
      SeriesKey to = SeriesKey.end(range.to());
      bytes += view.measure(KeyRange.closed(from.bytes(view.rowPrefix), to.bytes(view.rowPrefix)));
      try (Cursor segments = view.segments()) {
        boolean first = true;
        for (segments.seek(from.bytes(view.segmentPrefix)); segments.isValid(); segments.next()) {
          boolean last = SeriesKey.of(segments.borrowKey()).time() > range.to();
          Segment segment = view.segment(segments);
          long size = segments.borrowKey().length() + segment.storedBytes();
          if (first || last) {
            size = size * (segment.rank(to) - segment.rank(from)) / segment.rows;
          }
          bytes += size;
          first = false;
          if (last) {
            break;
          }
        }
      }
    }
    return bytes;
  }

  @Override
  public long bytes(Table table, Range range) {
    return bytes(context.view().series(table.space()), List.of(range));
  }

  @Override
  public List<Range> list(Table table) {
    SpaceState catalog = context.transaction().store().catalog();
    WriteSet own = context.transaction().findWrites(catalog.space);
    WriteSet.Node node = own == null ? null : catalog.lock(own, key(table.id()), 0);
    WriteSet.Version version = node == null ? null : node.version();
    return version != null
        ? decode(version.value())
        : committed(context.transaction().store(), table.id());
  }

  /// Keeps the ranges from changing until the transaction ends, and returns them.
  List<Range> hold(Table table) {
    lock(table, WriteSet.SHARE);
    return list(table);
  }

  private WriteSet.Node lock(Table table, int locks) {
    SpaceState catalog = context.transaction().store().catalog();
    return catalog.lock(context.transaction().writes(catalog), key(table.id()), locks);
  }

  @Override
  public void set(Table table, Range range, boolean pinned) {
    context.transaction().requireWritable();
    if (table.distribution() != null) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "a distributed table cannot have pins");
    }
    // The table's lock keeps it from being dropped.
    var _ = context.transaction().rows(table, context.schema());
    WriteSet.Node node = lock(table, WriteSet.WRITE);
    List<Range> ranges = pinned ? union(list(table), range) : without(list(table), range);
    if (ranges.size() > RANGES_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "table %s would have more than %d pinned ranges; unpin some"
              .formatted(Names.quote(table.name()), RANGES_MAX));
    }
    long limit = pinned && table.series() != null ? share(table.series().maxBytes()) : 0;
    if (limit > 0 && bytes(context.view().series(table.space()), ranges) > limit) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "pinned rows would fill more than three quarters of the max_size of "
              + Names.quote(table.name())
              + "; pin a shorter range, unpin another, or raise max_size");
    }
    context.transaction().write(node, ranges.isEmpty() ? null : encode(ranges), 0);
  }

  static List<Range> union(List<Range> ranges, Range added) {
    List<Range> result = new ArrayList<>();
    long from = added.from();
    long to = added.to();
    for (Range range : ranges) {
      if (isApart(range.to(), added.from()) || isApart(added.to(), range.from())) {
        result.add(range);
      } else {
        from = Math.min(from, range.from());
        to = Math.max(to, range.to());
      }
    }
    result.add(new Range(from, to));
    result.sort(Comparator.comparingLong(Range::from));
    return result;
  }

  private static boolean isApart(long end, long start) {
    return end < start && end + 1 < start;
  }

  private static List<Range> without(List<Range> ranges, Range removed) {
    List<Range> result = new ArrayList<>();
    for (Range range : ranges) {
      if (range.from() < removed.from()) {
        result.add(new Range(range.from(), Math.min(range.to(), removed.from() - 1)));
      }
      if (range.to() > removed.to()) {
        result.add(new Range(Math.max(range.from(), removed.to() + 1), range.to()));
      }
    }
    return result;
  }

  private static byte[] encode(List<Range> ranges) {
    ByteBuffer out = ByteBuffer.allocate(1 + 2 * Long.BYTES * ranges.size()).put(VERSION);
    ranges.forEach(range -> out.putLong(range.from()).putLong(range.to()));
    return out.array();
  }

  private static List<Range> decode(byte @Nullable [] stored) {
    if (stored == null) {
      return List.of();
    }
    List<Range> ranges = new ArrayList<>();
    for (ByteBuffer in = Records.open(stored, VERSION); in.hasRemaining(); ) {
      ranges.add(new Range(in.getLong(), in.getLong()));
    }
    return List.copyOf(ranges);
  }
}
