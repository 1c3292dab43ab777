package dev.varve.sql.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.TaggedRecord;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ValueCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Decodes what a [RequestWriter] wrote.
public final class RequestReader {
  private final ByteBuffer bytes;
  private final Catalog catalog;
  private final List<SqlType> types = new ArrayList<>();

  /// Reads a message whose types are those of a catalog.
  public RequestReader(byte[] message, Catalog catalog) {
    bytes = ByteBuffer.wrap(message);
    this.catalog = catalog;
  }

  /// Reads the start of a request up to its kind, and returns its user, or null for an
  /// administrator.
  public @Nullable String caller() {
    if (number() != RequestWriter.VERSION) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "a shard's node does not know this request; upgrade it");
    }
    return value() instanceof String user ? user : null;
  }

  /// Returns whether anything is left.
  public boolean hasMore() {
    return bytes.hasRemaining();
  }

  /// Reads an integer.
  public long number() {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE && bytes.hasRemaining(); shift += 7) {
      byte next = bytes.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return (value >>> 1) ^ -(value & 1);
      }
    }
    throw malformed();
  }

  /// Reads an integer that was an `int`.
  public int integer() {
    return (int) number();
  }

  /// Reads a boolean.
  public boolean flag() {
    return number() != 0;
  }

  /// Every item takes at least a byte, so a count is checked before anything is allocated for it.
  private int count() {
    long count = number();
    if (count < 0 || count > bytes.remaining()) {
      throw malformed();
    }
    return (int) count;
  }

  /// Reads a byte string.
  public byte[] bytes() {
    byte[] value = new byte[count()];
    bytes.get(value);
    return value;
  }

  /// Reads text.
  public String text() {
    return new String(bytes(), UTF_8);
  }

  /// Reads a constant.
  public <E extends Enum<E>> E choice(Class<E> type) {
    return Enum.valueOf(type, text());
  }

  /// Reads a list.
  public <T> List<T> list(Supplier<T> each) {
    List<T> values = new ArrayList<>();
    for (int left = count(); left > 0; left--) {
      values.add(each.get());
    }
    return values;
  }

  /// Reads a type.
  public SqlType type() {
    int tag = integer();
    if (tag >= 0 && tag < types.size()) {
      return types.get(tag);
    }
    SqlType type =
        switch (-tag) {
          case RequestWriter.ROW -> {
            List<RowType.Field> fields = list(() -> new RowType.Field(text(), type(), 0));
            yield fields.isEmpty()
                ? RowType.RECORD
                : RowType.anonymous(
                        fields.stream().map(RowType.Field::name).toList(),
                        fields.stream().map(RowType.Field::type).toList())
                    .type();
          }
          case RequestWriter.ARRAY -> type().array();
          case RequestWriter.OTHER ->
              TaggedRecord.decode(
                  bytes(), oid -> UserTypes.find(oid, catalog::find), in -> in.type(1));
          default -> throw malformed();
        };
    types.add(type);
    return type;
  }

  /// Reads a value.
  public @Nullable Object value() {
    return switch (integer()) {
      case RequestWriter.NULL -> null;
      case RequestWriter.LONG -> (Object) number();
      case RequestWriter.DOUBLE -> (Object) Double.longBitsToDouble(Long.reverseBytes(number()));
      case RequestWriter.TEXT -> text();
      case RequestWriter.DEFAULT -> TableWriter.DEFAULT;
      case RequestWriter.ROW -> new RowValue((RowType) type().definition(), values());
      case RequestWriter.ARRAY -> {
        SqlType type = type();
        int dimensions = count();
        yield new ArrayValue(type, integers(dimensions), integers(dimensions), values());
      }
      case RequestWriter.OTHER -> {
        SqlType type = type();
        if (type.layout() == SqlType.Layout.LONG) {
          yield type.fromLong(number());
        }
        byte[] stored = bytes();
        yield ValueCodec.fromBytes(type, stored, 0, stored.length);
      }
      default -> throw malformed();
    };
  }

  private int[] integers(int count) {
    return IntStream.range(0, count).map(_ -> integer()).toArray();
  }

  /// Reads a row of values.
  public @Nullable Object[] values() {
    @Nullable Object[] row = new Object[count()];
    for (int i = 0; i < row.length; i++) {
      row[i] = value();
    }
    return row;
  }

  /// Returns the exception for a message that no writer produces.
  public static SqlException malformed() {
    return new SqlException(SqlState.PROTOCOL_VIOLATION, "a message between shards is malformed");
  }
}
