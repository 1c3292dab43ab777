package dev.varve.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Store;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.copy.BinaryFormat;
import dev.varve.sql.copy.PlainText;
import dev.varve.sql.memory.SpooledBytes;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Description;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A statement with its parameter values and result formats. A named portal becomes a cursor of the
/// SQL session once it is in a transaction. The unnamed one, which SQL cannot name, keeps its own
/// result, as does one that runs alone.
final class Portal implements AutoCloseable {
  static final String STALE = "cached plan must not change result type";

  final PreparedQuery query;
  final Arguments arguments;
  final RowFormat format;

  /// An estimate of its memory.
  final long bytes;

  final Cancellation cancellation = new Cancellation(0);
  @Nullable SqlResult result;
  LongFunction<String> tag = _ -> "";
  boolean started;

  /// Tells whether the portal's cursor is still open. Null until it has one.
  @Nullable BooleanSupplier cursor;

  /// On a follower, the messages that create it again on the leader.
  List<byte[]> messages = List.of();

  private List<SpooledBytes> spooled = List.of();

  /// Reads the rest of a Bind message.
  ///
  /// @param store where long parameters wait, or null to keep them in memory
  Portal(PreparedQuery query, MessageReader in, TypeContext context, @Nullable Store store) {
    this.query = query;
    long received = in.remaining();
    @Nullable Object[] values;
    try {
      values =
          readValues(
              query, in, context, length -> store == null ? null : keep(in.spool(length, store)));
      arguments = new Arguments(values, query.types());
      List<ResultColumn> columns = query.description().columns();
      format = query.textFormat().with(formats(in, columns.size(), columns.isEmpty()));
      in.finish();
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
    for (SpooledBytes value : spooled) {
      received -= StreamedBytes.length(value);
    }
    in.release();
    bytes = 16_384 + 64L * values.length + Math.max(received, Values.sizeOfAll(values));
  }

  private @Nullable Object keep(@Nullable SpooledBytes value) {
    if (value != null) {
      spooled = Rels.concat(spooled, List.of(value));
    }
    return value;
  }

  /// Reads the formats and values of a statement's parameters.
  ///
  /// @param spool reads a `bytea` of a length, or returns null to have it read into memory
  static @Nullable Object[] readValues(
      PreparedQuery query,
      MessageReader in,
      TypeContext context,
      IntFunction<@Nullable Object> spool) {
    boolean[] binary = formats(in, query.parameters().size(), false);
    int count = in.unsignedShort();
    if (count != binary.length) {
      throw new SqlException(
          SqlState.PROTOCOL_VIOLATION,
          "the Bind message has " + count + " parameters, but the statement has " + binary.length);
    }
    @Nullable Object[] values = new Object[query.declared().size()];
    for (int i = 0; i < count; i++) {
      int length = in.integer();
      if (binary[i]
          && i < values.length
          && query.parameters().get(i).type().equals(SqlType.BYTES)) {
        values[i] = spool.apply(length);
        if (values[i] != null) {
          continue;
        }
      }
      int offset = length == -1 ? 0 : in.take(length);
      if (length != -1 && i < values.length) {
        PgType type = query.parameters().get(i);
        byte[] field = in.array();
        if (!in.encoding.equals(UTF_8) && !binary[i]) {
          field = in.recoded(offset, length);
          offset = 0;
          length = field.length;
        }
        values[i] = decode(field, offset, length, type, binary[i], context);
      }
    }
    return values;
  }

  private static Object decode(
      byte[] field, int offset, int length, PgType type, boolean binary, TypeContext context) {
    Supplier<Object> value =
        () ->
            binary
                ? BinaryFormat.decode(field, offset, length, type, context)
                : PlainText.decode(field, offset, length, type.type(), context);
    return context.isStrict() ? Strict.apply(value) : value.get();
  }

  /// Reads no format code, one for all values, or one for each.
  ///
  /// @param ignored whether they are for the result of a statement without columns
  private static boolean[] formats(MessageReader in, int values, boolean ignored) {
    int count = in.unsignedShort();
    if (ignored) {
      var _ = in.take(Short.BYTES * count);
      return new boolean[values];
    }
    if (count > 1 && count != values) {
      throw new SqlException(
          SqlState.PROTOCOL_VIOLATION,
          "the Bind message has " + count + " formats for " + values + " values");
    }
    boolean[] binary = new boolean[values];
    for (int i = 0; i < count; i++) {
      int code = in.unsignedShort();
      if (code > 1) {
        throw new SqlException(SqlState.PROTOCOL_VIOLATION, "unknown format " + code);
      }
      Arrays.fill(binary, i, count == 1 ? values : i + 1, code == 1);
    }
    return binary;
  }

  /// Fails if a schema change has altered the columns that the client was told of.
  void checkColumns(Description current) {
    if (current != query.description() && !types(current).equals(types(query.description()))) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, STALE);
    }
  }

  static List<String> types(Description description) {
    return description.columns().stream()
        .map(column -> column.name() + " " + column.type())
        .toList();
  }

  @Override
  public void close() {
    if (result != null) {
      result.close();
      result = null;
    }
    dropFiles();
  }

  /// Deletes the files of its long parameters.
  void dropFiles() {
    spooled.forEach(SpooledBytes::close);
  }
}
