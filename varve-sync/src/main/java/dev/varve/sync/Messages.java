package dev.varve.sync;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.Outbox;
import dev.varve.sql.storage.RowIdentity;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/// The messages that a device passes to `sync_receive`, and the replies. A message is a version, a
/// kind, the length of its body, and the body in zlib format.
final class Messages {
  static final int VERSION = 1;
  static final int HELLO = 1;
  static final int BATCH = 2;
  static final int ROWS_MAX = 65_536;
  static final List<Outbox.Action> ACTIONS =
      List.of(Outbox.Action.STORE, Outbox.Action.DELETE, Outbox.Action.DELETE_AT);

  /// The largest row, plus space for the rest of its batch.
  private static final int BODY_BYTES_MAX = 272 << 20;

  /// zlib cannot compress further.
  private static final int RATIO_MAX = 1032;

  /// Keeps sums of a device's counts and times from overflowing.
  private static final long COUNT_MAX = 1L << 42;

  private Messages() {}

  /// The reply to a greeting.
  ///
  /// @param session later batches carry it, and those of earlier sessions are rejected
  record Welcome(long session, Outbox.Position position) {
    byte[] encode() {
      Bytes.Out out = new Bytes.Out().number(VERSION).number(session).number(position.stream());
      return out.number(position.batches()).number(position.token()).toByteArray();
    }

    static Welcome decode(byte[] reply) {
      Bytes.In in = new Bytes.In(ByteBuffer.wrap(reply));
      requireVersion(in.number());
      return new Welcome(in.number(), new Outbox.Position(in.number(), in.number(), in.number()));
    }
  }

  /// The part of a batch before its rows.
  record Header(
      long session, long origin, long token, long lost, long pending, long lagMillis, int rows) {
    static Header read(Bytes.In in) {
      return new Header(
          in.number(),
          in.number(),
          in.number(),
          in.upTo(COUNT_MAX),
          in.upTo(COUNT_MAX),
          in.upTo(COUNT_MAX),
          in.count(ROWS_MAX));
    }
  }

  /// A message whose body has been decompressed.
  record Opened(int kind, Bytes.In body) {}

  static byte[] hello(Shape shape, Table table) {
    Bytes.Out body = new Bytes.Out();
    shape.write(body);
    return seal(HELLO, body.list(Shape.lookups(table), lookup -> Shape.write(body, lookup)));
  }

  static byte[] batch(Shape shape, long session, Outbox.Batch batch) {
    List<Outbox.Change> changes = batch.changes();
    int rows = changes.size();
    Bytes.Out body = new Bytes.Out();
    shape.write(body);
    body.number(session).number(batch.origin()).number(batch.token()).number(batch.lost());
    body.number(batch.progress().pending());
    body.number(Math.clamp(batch.progress().lag().toMillis(), 0, COUNT_MAX)).number(rows);
    changes.forEach(change -> body.number(ACTIONS.indexOf(change.action())));
    if (shape.hasSyncId()) {
      ColumnCodec.write(body, SqlType.BIGINT, rows, i -> changes.get(i).syncId());
    }
    for (int position = 0; position < shape.fields().size(); position++) {
      int column = position;
      boolean inKey = shape.key().contains(column);
      ColumnCodec.write(
          body,
          batch.table().columns().get(column).type(),
          rows,
          i -> changes.get(i).deleted() && !inKey ? null : changes.get(i).row()[column]);
    }
    if (shape.identity() == RowIdentity.SERIES) {
      ColumnCodec.write(body, SqlType.BIGINT, rows, i -> shift(shape, changes.get(i)));
    }
    return seal(BATCH, body);
  }

  /// Returns how far a row has moved since the first sync, which compresses better than the time.
  private static @Nullable Long shift(Shape shape, Outbox.Change change) {
    Long first = change.firstTime();
    return first == null ? null : shape.time(change) - first;
  }

  static byte[] seal(int kind, Bytes.Out body) {
    Bytes.Out out = new Bytes.Out().number(VERSION).number(kind).number(body.size());
    try (Deflater deflater = new Deflater(3)) {
      deflater.setInput(body.contents());
      deflater.finish();
      byte[] chunk = new byte[8192];
      while (!deflater.finished()) {
        out.write(chunk, 0, deflater.deflate(chunk));
      }
    }
    return out.toByteArray();
  }

  /// @param memory is charged with the body before that is allocated
  static Opened open(byte[] message, LongConsumer memory) {
    Bytes.In in = new Bytes.In(ByteBuffer.wrap(message));
    requireVersion(in.number());
    int kind = in.count(BATCH);
    int length = (int) in.upTo(Math.min(BODY_BYTES_MAX, (long) RATIO_MAX * message.length));
    memory.accept(length);
    // The spare byte lets zlib reach its checksum, and shows a body that is too long.
    byte[] body = new byte[length + 1];
    try (Inflater inflater = new Inflater()) {
      inflater.setInput(in.buffer());
      if (inflater.inflate(body) != length || !inflater.finished()) {
        throw Bytes.invalid("the body has another length than stated");
      }
    } catch (DataFormatException e) {
      throw Bytes.invalid(String.valueOf(e.getMessage()));
    }
    return new Opened(kind, new Bytes.In(ByteBuffer.wrap(body, 0, length)));
  }

  private static void requireVersion(long version) {
    if (version != VERSION) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "expected sync protocol " + VERSION + ", found " + version + "; upgrade the base first");
    }
  }
}
