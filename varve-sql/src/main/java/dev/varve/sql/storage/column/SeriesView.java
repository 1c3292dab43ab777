package dev.varve.sql.storage.column;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.SqlException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the space of a column table or time series as if it held one entry for each row.
///
/// Segments do not overlap and are keyed by their last row. *Loose* entries hold recent and late
/// rows, and override a segment's row with the same key. An empty loose entry deletes it.
///
/// Each [band][Bands] of a space is a column store with a view of its own. The view of the whole
/// space then serves only [#get], [#split] and [#size].
///
/// @threads one at a time, except for [#get]
public final class SeriesView implements Segment.Source {
  public final SegmentHost host;
  public final Space space;
  public final KeyspaceView stored;
  public final byte[] rowPrefix;
  public final byte[] segmentPrefix;
  public final byte[] partPrefix;
  public final byte[] sizeKey;

  /// The band, which is 0 in a space without bands and [Bands#ANY] for all of them.
  public final int band;

  private final @Nullable SeriesView[] bands;
  private final boolean isSnapshot;
  private WeakReference<@Nullable Segment> recent = new WeakReference<>(null);
  private boolean fetchesRows;
  private int uncountedKeyBytes = -1;

  public SeriesView(SegmentHost host, Space space, KeyspaceView stored, boolean isSnapshot) {
    this(host, space, space.banded() ? Bands.ANY : 0, stored, isSnapshot);
  }

  private SeriesView(
      SegmentHost host, Space space, int band, KeyspaceView stored, boolean isSnapshot) {
    this.band = band;
    bands = new SeriesView[band == Bands.ANY ? Bands.COUNT : 0];
    this.host = host;
    this.space = space;
    this.stored = stored;
    this.isSnapshot = isSnapshot;
    rowPrefix = SeriesKey.prefix(space, band, SeriesKey.ROW);
    segmentPrefix = SeriesKey.prefix(space, band, SeriesKey.SEGMENT);
    partPrefix = SeriesKey.prefix(space, band, SeriesKey.PART);
    sizeKey = SeriesKey.prefix(space, band, SeriesKey.SIZE);
  }

  /// Returns the view of a band, or this one if the space has none.
  public synchronized SeriesView band(int number) {
    if (band != Bands.ANY) {
      assert number == band : "read another band";
      return this;
    }
    SeriesView known = bands[number];
    if (known == null) {
      bands[number] = known = new SeriesView(host, space, number, stored, isSnapshot);
    }
    return known;
  }

  /// Returns the view of a key's band.
  public SeriesView bandOf(byte[] key) {
    return band == Bands.ANY ? band(Bands.ofKey(space, key)) : this;
  }

  /// Returns the view of a range's band.
  public SeriesView bandOf(KeyRange range) {
    return band == Bands.ANY ? bandOf(requireNonNull(range.from())) : this;
  }

  /// Returns the views of all bands, or only this one.
  public List<SeriesView> bands() {
    return band == Bands.ANY ? Bands.in(Bands.ALL).mapToObj(this::band).toList() : List.of(this);
  }

  public Cursor segments() {
    assert band != Bands.ANY : "read segments without their band";
    return stored.cursor(KeyRange.prefix(segmentPrefix));
  }

  /// Returns the segment at a cursor, reusing the columns already fetched.
  public Segment segment(Cursor cursor) {
    SeriesKey last = SeriesKey.of(cursor.borrowKey());
    Segment segment = recent.get();
    if (segment == null
        || !segment.last.equals(last)
        || !(isSnapshot || cursor.borrowValue().compareTo(segment.stored) == 0)) {
      segment = new Segment(last, cursor.value(), this);
      recent = new WeakReference<>(segment);
    }
    return segment;
  }

  /// Returns what a key of this length adds to the recorded sizes. The copy of a table has its
  /// original's sizes, although its keys may have a longer prefix.
  public long counted(int keyBytes) {
    if (uncountedKeyBytes < 0) {
      byte[] size = stored.get(sizeKey);
      uncountedKeyBytes = size == null || size.length == Long.BYTES ? 0 : size[Long.BYTES];
    }
    return (long) keyBytes - uncountedKeyBytes;
  }

  /// Returns the value that records a size, here or under the [#sizeKey] of a copy.
  public byte[] sizeValue(long size, byte[] key) {
    long uncounted = key.length - counted(sizeKey.length);
    ByteBuffer value = ByteBuffer.allocate(Long.BYTES + (uncounted == 0 ? 0 : 1)).putLong(size);
    return (uncounted == 0 ? value : value.put((byte) uncounted)).array();
  }

  /// Returns the key of a chunk or a large value.
  byte[] partKey(long segment, int part) {
    return ByteBuffer.allocate(partPrefix.length + Long.BYTES + Integer.BYTES)
        .put(partPrefix)
        .putLong(segment)
        .putInt(part)
        .array();
  }

  /// Returns the keys of the chunks and large values that were first stored with a segment.
  public KeyRange partKeys(long segment) {
    return KeyRange.closed(partKey(segment, 0), partKey(segment, Integer.MAX_VALUE));
  }

  /// Returns the keys after a row, or all if it is null, up to and including another.
  public static KeyRange span(byte[] prefix, @Nullable SeriesKey after, SeriesKey through) {
    KeyRange keys = KeyRange.closed(prefix, through.bytes(prefix));
    return after == null ? keys : keys.intersect(KeyRange.greaterThan(after.bytes(prefix)));
  }

  @Override
  public ColumnChunk chunk(SegmentHeader header, int part) {
    ColumnCache.Key key = new ColumnCache.Key(host, space.id(), header.number, part);
    ColumnChunk chunk = host.cache().get(key);
    if (chunk == null) {
      byte[] bytes = part(header.number, part);
      chunk = new ColumnChunk(header.parts[part].kind(), new ByteInput(bytes), header.rows);
      host.cache().offer(key, chunk, chunk.memoryBytes(bytes), !fetchesRows);
    }
    return chunk;
  }

  @Override
  public byte[] largeValue(ColumnChunk.LargeValue value) {
    byte[] bytes = part(value.segment(), value.part());
    ByteInput.require(bytes.length == value.length());
    return bytes;
  }

  @Override
  public byte[] convert(byte[] header) {
    return host.convert(header);
  }

  private byte[] part(long segment, int part) {
    byte[] bytes = stored.get(partKey(segment, part));
    if (bytes == null) {
      throw ByteInput.corrupt();
    }
    return bytes;
  }

  /// Returns a row, or null.
  ///
  /// @param slots those that will be read, or null for all
  public synchronized byte @Nullable [] get(byte[] rowKey, @Nullable BitSet slots) {
    if (band == Bands.ANY) {
      return bandOf(rowKey).get(rowKey, slots);
    }
    // Rows move only from loose entries to segments, so reading in that order never misses one.
    byte[] loose = stored.get(rowKey);
    if (loose != null) {
      return loose.length == 0 ? null : loose;
    }
    fetchesRows = true;
    try {
      return find(SeriesKey.of(rowKey), slots);
    } catch (SqlException e) {
      if (isSnapshot) {
        throw e;
      }
      // A commit may have replaced the segment after its header was read.
      try (Snapshot snapshot = host.store().snapshot()) {
        return at(snapshot).get(rowKey, slots);
      }
    }
  }

  public SeriesView at(Snapshot snapshot) {
    return new SeriesView(host, space, band, host.at(space, snapshot), true);
  }

  private byte @Nullable [] find(SeriesKey key, @Nullable BitSet slots) {
    Segment segment = isSnapshot ? recent.get() : null;
    int row = segment == null ? -1 : segment.find(key);
    if (segment == null || row < 0) {
      try (Cursor cursor = segments()) {
        segment = cursor.seek(key.bytes(segmentPrefix)) ? segment(cursor) : null;
        row = segment == null ? -1 : segment.find(key);
      }
    }
    return segment == null || row < 0 ? null : segment.row(row, slots);
  }

  /// Divides a range of row keys between segments, into pieces of about this many rows.
  public List<KeyRange> split(KeyRange range, int rows) {
    if (band == Bands.ANY) {
      return Bands.split(space, range).stream()
          .flatMap(part -> bandOf(part).split(part, rows).stream())
          .toList();
    }
    List<KeyRange> pieces = new ArrayList<>();
    KeyRange rest = range.intersect(KeyRange.prefix(rowPrefix));
    byte[] from = rest.from();
    try (Cursor cursor = segments()) {
      boolean valid =
          !rest.isEmpty()
              && from != null
              && cursor.seek(SeriesKey.ceiling(rowPrefix, from).bytes(segmentPrefix));
      for (long count = 0; valid; ) {
        byte[] last = SeriesKey.of(cursor.borrowKey()).bytes(rowPrefix);
        ByteSlice header = cursor.borrowValue();
        count +=
            SegmentHeader.isCurrent(header) ? SegmentHeader.rows(header) : segment(cursor).rows;
        valid = rest.contains(last) && cursor.next();
        if (valid && count >= rows / 2) {
          pieces.add(rest.intersect(KeyRange.atMost(last)));
          rest = rest.intersect(KeyRange.greaterThan(last));
          count = 0;
        }
      }
    }
    pieces.add(rest);
    return List.copyOf(pieces);
  }

  /// Returns the recorded size of all segments and loose entries.
  public long size() {
    if (band == Bands.ANY) {
      return bands().stream().mapToLong(SeriesView::size).sum();
    }
    byte[] size = stored.get(sizeKey);
    return size == null ? 0 : ByteBuffer.wrap(size).getLong();
  }

  /// Adds up the keys and values in a range, with the pieces of its loose rows.
  public long measure(KeyRange range) {
    KeyRange loose = KeyRange.prefix(rowPrefix);
    long bytes = 0;
    try (Cursor cursor = stored.cursor(range)) {
      for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
        bytes +=
            counted(cursor.borrowKey().length())
                + (loose.contains(cursor.key())
                    ? RowCodec.fullLength(cursor.borrowValue())
                    : cursor.valueSize());
      }
    }
    return bytes;
  }
}
