package dev.varve.sql.storage.outbox;

import dev.varve.kv.KeyRange;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.storage.row.SeriesKey;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The rows of a time series between two keys, both included, whose ids are greater than `after`
/// and at most `through`. An [Outbox] describes unsent rows this way, so an insert stores nothing.
///
/// @param again whether the rows may have been sent before
record Span(SeriesKey from, SeriesKey to, long after, long through, boolean again) {
  static final int BYTES = 6 * Long.BYTES + 1;

  Span {
    assert !from.isAfter(to) && after <= through : "a span ends before its start";
  }

  private static int compare(SeriesKey a, SeriesKey b) {
    return a.time() != b.time() ? Long.compare(a.time(), b.time()) : Long.compare(a.id(), b.id());
  }

  boolean hasId(long id) {
    return id > after && id <= through;
  }

  boolean contains(SeriesKey key) {
    return hasId(key.id()) && compare(from, key) <= 0 && compare(key, to) <= 0;
  }

  KeyRange keys(byte[] rowPrefix) {
    return KeyRange.closed(from.bytes(rowPrefix), to.bytes(rowPrefix));
  }

  /// Returns the part between two keys, or null if it is empty.
  @Nullable Span within(SeriesKey first, SeriesKey last) {
    SeriesKey low = compare(from, first) > 0 ? from : first;
    SeriesKey high = compare(to, last) < 0 ? to : last;
    return compare(low, high) > 0 ? null : new Span(low, high, after, through, again);
  }

  @Nullable Span within(PinAccess.Range times) {
    return within(SeriesKey.start(times.from()), SeriesKey.end(times.to()));
  }

  @Nullable Span before(SeriesKey key) {
    return compare(from, key) >= 0
        ? null
        : within(
            from,
            key.id() == 0
                ? SeriesKey.end(key.time() - 1)
                : new SeriesKey(key.time(), key.id() - 1));
  }

  @Nullable Span after(SeriesKey key) {
    return compare(key, to) >= 0
        ? null
        : within(
            key.id() == SeriesKey.ID_MAX
                ? SeriesKey.start(key.time() + 1)
                : new SeriesKey(key.time(), key.id() + 1),
            to);
  }

  void write(ByteBuffer out) {
    out.putLong(from.time()).putLong(from.id()).putLong(to.time()).putLong(to.id());
    out.putLong(after).putLong(through).put((byte) (again ? 1 : 0));
  }

  static Span read(ByteBuffer in) {
    return new Span(
        new SeriesKey(in.getLong(), in.getLong()),
        new SeriesKey(in.getLong(), in.getLong()),
        in.getLong(),
        in.getLong(),
        in.get() != 0);
  }
}
