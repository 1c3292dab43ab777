package dev.varve.sql.storage.outbox;

import dev.varve.sql.storage.OlderFormats;
import dev.varve.sql.storage.row.Records;
import dev.varve.sql.storage.row.SeriesKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The stored position of an [Outbox]. Only its reader changes it, under the record's write lock.
final class OutboxState {
  private static final byte VERSION = 1;

  /// The version of a state with a session.
  private static final byte GREETED = 2;

  /// The base's session as of the last greeting, or 0.
  long session;

  /// Identifies the base's copy of the table; 0 before the first contact.
  long stream;

  /// The number of batches that the base is known to have.
  long batches;

  /// Identifies the batch in flight, or 0.
  long token;

  /// The lost rows that the base knows of, and that the batch in flight adds.
  long lostReported;

  long lostInFlight;

  /// The base has every change from before this time, in milliseconds since 1970.
  long completeAt;

  /// No row of a time series with a greater id has been sent.
  long horizon;

  /// Estimates the rows in [#spans].
  long backlog;

  /// A random number from the start of syncing. Backups share it, and a replaced device does not.
  long origin;

  /// The rows of a time series that the batch in flight covers.
  @Nullable Span flight;

  /// The unsent rows of a time series up to the horizon.
  final List<Span> spans = new ArrayList<>();

  /// The rest of the key from which an ordinary table's rows have yet to be marked, or null.
  byte @Nullable [] copyFrom;

  /// Arranges that all rows are sent again.
  void resend(boolean series, long rows) {
    if (series) {
      spans.removeIf(Span::again);
      spans.add(
          new Span(
              SeriesKey.start(Long.MIN_VALUE), SeriesKey.end(Long.MAX_VALUE), 0, horizon, true));
      backlog = rows;
    } else {
      copyFrom = new byte[0];
    }
  }

  /// Returns whether a row of a time series will be sent without a mark.
  boolean willSend(SeriesKey key) {
    return key.id() > horizon || spans.stream().anyMatch(span -> span.contains(key));
  }

  /// Returns whether no batch that this state knows of has had the row.
  boolean isUnsent(SeriesKey key) {
    if (key.id() > horizon) {
      return true;
    }
    for (Span span : spans) {
      if (!span.again() && span.contains(key)) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether the batch in flight is the first to have the row.
  boolean isInFlight(SeriesKey key) {
    return flight != null && !flight.again() && flight.contains(key);
  }

  byte[] encode() {
    assert lostInFlight >= 0 && (lostInFlight == 0 || token != 0)
        : "a loss is reported by no batch";
    assert spans.stream().allMatch(span -> span.through() <= horizon)
            && (flight == null || flight.through() <= horizon)
        : "rows above the horizon would be sent twice";
    ByteBuffer out =
        ByteBuffer.allocate(
            2
                + (session == 0 ? 9 : 10) * Long.BYTES
                + Integer.BYTES
                + Span.BYTES * (spans.size() + (flight == null ? 0 : 1))
                + (copyFrom == null ? 0 : copyFrom.length));
    out.put(session == 0 ? VERSION : GREETED)
        .put((byte) ((flight == null ? 0 : 1) | (copyFrom == null ? 0 : 2)));
    if (session != 0) {
      out.putLong(session);
    }
    out.putLong(stream).putLong(batches).putLong(token).putLong(lostReported).putLong(lostInFlight);
    out.putLong(completeAt).putLong(horizon).putLong(backlog).putLong(origin).putInt(spans.size());
    spans.forEach(span -> span.write(out));
    if (flight != null) {
      flight.write(out);
    }
    return (copyFrom == null ? out : out.put(copyFrom)).array();
  }

  static OutboxState decode(byte[] stored) {
    ByteBuffer in = Records.open(stored, GREETED);
    OutboxState state = new OutboxState();
    int flags = in.get();
    state.session = stored[0] == GREETED ? in.getLong() : 0;
    state.stream = in.getLong();
    state.batches = in.getLong();
    state.token = in.getLong();
    state.lostReported = in.getLong();
    state.lostInFlight = in.getLong();
    state.completeAt = in.getLong();
    state.horizon = in.getLong();
    state.backlog = in.getLong();
    state.origin = in.getLong();
    for (int count = in.getInt(); count > 0; count--) {
      state.spans.add(Span.read(in));
    }
    state.flight = (flags & 1) == 0 ? null : Span.read(in);
    if ((flags & 2) != 0) {
      state.copyFrom = new byte[in.remaining()];
      in.get(state.copyFrom);
    }
    return state;
  }

  /// Counts the rows that retention has deleted before they were sent.
  ///
  /// @param doubtful those of the batch in flight, which are lost only if it does not arrive
  /// @param evictedThrough the latest time of any row that retention has removed
  record Losses(long lost, long doubtful, long evictedThrough) {
    private static final byte VERSION = 2;

    Losses evicted(long time) {
      return new Losses(lost, doubtful, Math.max(evictedThrough, time));
    }

    byte[] encode() {
      ByteBuffer out = ByteBuffer.allocate(25).put(VERSION).putLong(lost).putLong(doubtful);
      return out.putLong(evictedThrough).array();
    }

    static Losses decode(byte @Nullable [] stored, OlderFormats older) {
      if (stored == null) {
        return new Losses(0, 0, Long.MIN_VALUE);
      }
      ByteBuffer in = Records.open(stored[0] == 1 ? older.syncLosses(stored) : stored, VERSION);
      return new Losses(in.getLong(), in.getLong(), in.getLong());
    }
  }

  /// Notes that a row has changed since it was sent.
  ///
  /// @param stamp differs from that of the row's earlier marks
  /// @param time the row's time, for pins
  /// @param keyRow for a deletion, a stored row with only the columns of the key
  record Mark(byte kind, long stamp, long time, byte[] keyRow) {
    static final byte CHANGED = 0;

    /// The row was inserted, and has been in no batch if the stamp is of this run.
    static final byte NEW = 1;

    static final byte DELETED = 2;

    /// The row is unchanged, and is sent with the whole table.
    static final byte COPIED = 3;

    /// A row of a time series no longer has this key, but may have another.
    static final byte LEFT = 4;

    byte[] encode() {
      ByteBuffer out = ByteBuffer.allocate(18 + keyRow.length).put(VERSION).put(kind);
      return out.putLong(stamp).putLong(time).put(keyRow).array();
    }

    static Mark decode(byte[] stored) {
      ByteBuffer in = Records.open(stored, VERSION);
      Mark mark = new Mark(in.get(), in.getLong(), in.getLong(), new byte[in.remaining()]);
      in.get(mark.keyRow);
      return mark;
    }
  }
}
