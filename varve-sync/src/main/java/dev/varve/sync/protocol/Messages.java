package dev.varve.sync.protocol;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.RecordedField;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.RejectedRows;
import dev.varve.sql.storage.outbox.RowIdentity;
import dev.varve.sql.storage.outbox.SyncGeneration;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterInputStream;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/// The messages that a device passes to `sync_receive`, and the replies. A message is a version, a
/// kind, the length of its body, and the body in zlib format.
public final class Messages {
  /// The version of the protocol. Greetings, their replies, status messages and parts carry it.
  static final int VERSION = 4;

  /// What the other messages and replies carry in its place.
  private static final int PLAIN_VERSION = 2;

  public static final int HELLO = 1;
  public static final int BATCH = 2;
  public static final int RETRY = 3;
  public static final int SUMS = 4;
  public static final int LIST = 5;
  public static final int REMOVE = 6;
  public static final int STAMP = 7;
  public static final int SURVEY = 8;
  public static final int FETCH = 9;
  public static final int REPORT = 10;
  public static final int STATUS = 11;
  public static final int PART = 12;
  public static final int ROWS_MAX = 65_536;
  public static final List<Outbox.Action> ACTIONS =
      List.of(
          Outbox.Action.STORE,
          Outbox.Action.DELETE,
          Outbox.Action.DELETE_AT,
          Outbox.Action.SET_ASIDE);

  /// A row counts as 32 bytes or more, so this also keeps a batch below [#ROWS_MAX].
  public static final long BATCH_BYTES_MAX = 1 << 20;

  /// The smallest size to which a device reduces the parts of a message.
  public static final int PART_BYTES_MIN = 16 << 10;

  /// The largest row, plus space for the rest of its batch.
  public static final int BODY_BYTES_MAX = 272 << 20;

  /// zlib cannot compress further.
  private static final int RATIO_MAX = 1032;

  /// Keeps sums of a device's counts and times from overflowing.
  public static final long COUNT_MAX = 1L << 42;

  private Messages() {}

  /// The reply to a greeting.
  ///
  /// @param session later batches carry it, and those of earlier sessions are rejected
  /// @param sweep whether the base has rows of an earlier generation. The device must remove those
  ///   that it lacks, and greet again.
  /// @param history the time through which a time series' rows need not be on the device
  /// @param types the type of each field on the base
  /// @param names the name of each field on the base
  /// @param noted whether the base has a [note][TableNote] of the table
  public record Welcome(
      long session,
      Outbox.Position position,
      boolean sweep,
      long history,
      List<String> types,
      RejectedRows rejected,
      List<String> names,
      boolean noted) {
    public byte[] encode() {
      Bytes.Out out = new Bytes.Out().number(VERSION).number(session).number(position.stream());
      out.number(position.batches()).number(position.token());
      write(out.number(sweep ? 1 : 0).number(history).list(types, out::text), rejected);
      return out.list(names, out::text).number(noted ? 1 : 0).toByteArray();
    }

    public static Welcome decode(byte[] reply) {
      Bytes.In in = openReply(reply, VERSION);
      return new Welcome(
          in.number(),
          new Outbox.Position(in.number(), in.number(), in.number()),
          in.count(1) == 1,
          in.number(),
          in.list(Table.COLUMNS_MAX, in::text),
          readRejected(in),
          in.list(Table.COLUMNS_MAX, in::text),
          in.count(1) == 1);
    }
  }

  /// The part of a greeting that says which of the device's tables has the name.
  public record Claim(long origin, SyncGeneration generation) {
    public static Claim read(Bytes.In in) {
      return new Claim(in.number(), new SyncGeneration(in.number(), in.count(1) == 1, in.number()));
    }
  }

  public static Bytes.Out reply() {
    return new Bytes.Out().number(PLAIN_VERSION);
  }

  public static Bytes.In openReply(byte[] reply) {
    return openReply(reply, PLAIN_VERSION);
  }

  private static Bytes.In openReply(byte[] reply, int version) {
    Bytes.In in = new Bytes.In(ByteBuffer.wrap(reply));
    if (in.number() != version) {
      throw Bytes.invalid("the reply has another version than the request");
    }
    return in;
  }

  public static Bytes.Out write(Bytes.Out out, RejectedRows rejected) {
    return out.number(rejected.count()).text(rejected.reason());
  }

  public static RejectedRows readRejected(Bytes.In in) {
    return new RejectedRows(in.upTo(COUNT_MAX), in.text());
  }

  /// Starts the body of a message in a session.
  public static Bytes.Out request(Shape shape, long session) {
    Bytes.Out body = new Bytes.Out();
    shape.write(body);
    return body.number(session);
  }

  /// The part of a batch before its rows.
  public record Header(
      long session, long origin, long token, long lost, long pending, long lagMillis, int rows) {
    public static Header read(Bytes.In in) {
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
  public record Opened(int kind, Bytes.In body) {}

  /// Returns the body of a greeting.
  public static Bytes.Out greeting(Shape shape, Table table, Claim claim, Outbox.Writer writer) {
    Bytes.Out body = new Bytes.Out();
    shape.write(body);
    body.list(Shape.lookups(table), lookup -> Shape.write(body, lookup));
    SyncGeneration generation = claim.generation;
    body.number(claim.origin).number(generation.number()).number(generation.replaces() ? 1 : 0);
    writeFields(writeWriter(body.number(generation.keptThrough()), writer), table);
    return body;
  }

  private static void writeFields(Bytes.Out out, Table table) {
    List<Column> columns = table.columns();
    out.list(
        IntStream.range(0, columns.size())
            .filter(i -> RecordedField.of(table, columns.get(i)) != null)
            .boxed()
            .toList(),
        i -> {
          RecordedField field = requireNonNull(RecordedField.of(table, columns.get(i)));
          out.number(i)
              .text(field.path())
              .text(field.kind())
              .list(List.copyOf(field.channels().values()), out::text);
        });
  }

  public static Bytes.Out writeWriter(Bytes.Out out, Outbox.Writer writer) {
    return out.number(writer.history())
        .number(writer.session())
        .number(writer.batches())
        .number(writer.token());
  }

  public static Outbox.Writer readWriter(Bytes.In in) {
    return new Outbox.Writer(in.number(), in.number(), in.upTo(COUNT_MAX), in.number());
  }

  /// Returns the body of a batch.
  public static Bytes.Out rows(
      Shape shape, long session, Outbox.Batch batch, List<Outbox.Change> changes) {
    int rows = changes.size();
    Bytes.Out body = request(shape, session);
    body.number(batch.origin()).number(batch.token()).number(batch.lost());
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
    return body;
  }

  /// Returns how far a row has moved since the first sync, which compresses better than the time.
  private static @Nullable Long shift(Shape shape, Outbox.Change change) {
    Long first = change.firstTime();
    return first == null ? null : shape.time(change) - first;
  }

  public static byte[] seal(int kind, Bytes.Out body) {
    try (InputStream in = sealing(kind, body)) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns a message that is compressed as it is read.
  public static InputStream sealing(int kind, Bytes.Out body) {
    Deflater deflater = new Deflater(kind == PART ? Deflater.NO_COMPRESSION : 3);
    return new SequenceInputStream(
        new Bytes.Out().number(versionOf(kind)).number(kind).number(body.length()).input(),
        new DeflaterInputStream(body.input(), deflater, 8192) {
          @Override
          public void close() {
            deflater.end();
          }
        });
  }

  /// @param memory is charged with the body before that is allocated
  public static Opened open(byte[] message, LongConsumer memory) {
    Bytes.In in = new Bytes.In(ByteBuffer.wrap(message));
    long version = in.number();
    long code = in.number();
    if (version != versionOf(code)) {
      throw otherVersion(version, code);
    } else if (code < HELLO || code > PART) {
      throw Bytes.invalid("its kind is unknown");
    }
    int kind = (int) code;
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

  private static int versionOf(long kind) {
    return kind >= BATCH && kind <= REPORT ? PLAIN_VERSION : VERSION;
  }

  /// A device of any version shows the first line of this error, and keeps its changes.
  private static SqlException otherVersion(long version, long kind) {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED,
        "the base speaks sync protocol %d, and the device %d; upgrade the %s. The device keeps its changes until then"
            .formatted(VERSION, version, version < versionOf(kind) ? "device" : "base"));
  }
}
