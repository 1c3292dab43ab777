package dev.varve.sql.shard;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Varints;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.TaggedRecord;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.ObjectId;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ValueCodec;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Decodes what a [MessageWriter] wrote.
public final class MessageReader {
  private final ByteBuffer bytes;
  private final @Nullable Catalog catalog;
  private final List<SqlType> types = new ArrayList<>();

  /// Reads a message without user-defined types.
  public MessageReader(byte[] message) {
    this(message, null);
  }

  /// Reads a message whose types are those of a catalog.
  public MessageReader(byte[] message, @Nullable Catalog catalog) {
    bytes = ByteBuffer.wrap(message);
    this.catalog = catalog;
  }

  /// Returns whether anything is left.
  public boolean hasMore() {
    return bytes.hasRemaining();
  }

  /// Reads an integer.
  public long number() {
    try {
      return Varints.unzigzag(Varints.get(bytes));
    } catch (BufferUnderflowException _) {
      throw malformed();
    }
  }

  /// Reads an integer that was an `int`.
  public int integer() {
    return (int) number();
  }

  /// Reads a single byte.
  public int code() {
    if (!bytes.hasRemaining()) {
      throw malformed();
    }
    return bytes.get() & 0xff;
  }

  /// Reads a boolean.
  public boolean flag() {
    return code() != 0;
  }

  /// Every item takes at least a byte, so a count is checked before anything is allocated for it.
  private int checked(long count) {
    if (count < 0 || count > bytes.remaining()) {
      throw malformed();
    }
    return (int) count;
  }

  private int count() {
    return checked(number());
  }

  /// Reads a byte string that may be null.
  public byte @Nullable [] optionalBytes() {
    long length = number();
    return length == -1 ? null : take(checked(length));
  }

  /// Reads a byte string.
  public byte[] bytes() {
    return take(count());
  }

  private byte[] take(int length) {
    byte[] value = new byte[length];
    bytes.get(value);
    return value;
  }

  /// Reads text that may be null.
  public @Nullable String optionalText() {
    byte[] value = optionalBytes();
    return value == null ? null : new String(value, UTF_8);
  }

  /// Reads text.
  public String text() {
    return new String(bytes(), UTF_8);
  }

  /// Reads a constant.
  public <E extends Enum<E>> E choice(Class<E> type) {
    try {
      return Enum.valueOf(type, text());
    } catch (IllegalArgumentException _) {
      throw malformed();
    }
  }

  /// Runs a decoder, and reports a message that it cannot interpret as [#malformed].
  public static <T> T decoding(Supplier<T> decoder) {
    try {
      return decoder.get();
    } catch (SqlException e) {
      throw e;
    } catch (RuntimeException e) {
      SqlException malformed = malformed();
      malformed.addSuppressed(e);
      throw malformed;
    }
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
          case MessageWriter.ROW -> {
            List<RowType.Field> fields = list(() -> new RowType.Field(text(), type(), 0));
            yield fields.isEmpty()
                ? RowType.RECORD
                : RowType.anonymous(
                        fields.stream().map(RowType.Field::name).toList(),
                        fields.stream().map(RowType.Field::type).toList())
                    .type();
          }
          case MessageWriter.ARRAY -> type().array();
          case MessageWriter.OTHER ->
              decoding(() -> TaggedRecord.decode(bytes(), this::userType, in -> in.type(1)));
          default -> throw malformed();
        };
    types.add(type);
    return type;
  }

  private @Nullable SqlType userType(long oid) {
    SqlType type = catalog == null ? null : UserTypes.find(oid, catalog::find);
    if (type == null && catalog != null) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "a shard lacks the type "
              + oid
              + "; a statement on a distributed table cannot use a temporary type");
    }
    return type;
  }

  /// Reads a value.
  public @Nullable Object value() {
    return switch (integer()) {
      case MessageWriter.NULL -> null;
      case MessageWriter.LONG -> (Object) number();
      case MessageWriter.DOUBLE -> (Object) Double.longBitsToDouble(Long.reverseBytes(number()));
      case MessageWriter.TEXT -> text();
      case MessageWriter.DEFAULT -> Column.DEFAULT;
      case MessageWriter.ROW ->
          decoding(() -> new RowValue((RowType) type().definition(), values()));
      case MessageWriter.OBJECT_ID ->
          decoding(
              () -> new ObjectId((ObjectIdType) type().definition(), number(), optionalText()));
      case MessageWriter.ARRAY -> decoding(this::array);
      case MessageWriter.OTHER -> decoding(this::other);
      default -> throw malformed();
    };
  }

  private ArrayValue array() {
    SqlType type = type();
    int dimensions = count();
    return new ArrayValue(type, integers(dimensions), integers(dimensions), values());
  }

  private Object other() {
    SqlType type = type();
    if (type.layout() == SqlType.Layout.LONG) {
      return type.fromLong(number());
    }
    byte[] stored = bytes();
    return ValueCodec.fromBytes(type, stored, 0, stored.length);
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

  /// Reads an instant.
  public Instant time() {
    return decoding(() -> Instant.ofEpochSecond(number(), integer()));
  }

  /// Returns the state of a name, which a newer release may have added.
  private SqlState state() {
    String name = text();
    return Arrays.stream(SqlState.values())
        .filter(state -> state.name().equals(name))
        .findFirst()
        .orElse(SqlState.INTERNAL_ERROR);
  }

  /// Reads an error.
  public SqlException error() {
    SqlException e = new SqlException(state(), text()).withCode(text());
    optional(e::within);
    optional(e::withDetail);
    optional(e::withHint);
    optional(e::withColumn);
    optional(e::withConstraint);
    String schema = optionalText();
    return e.withTable(schema, optionalText()).withDataType(schema, optionalText());
  }

  private void optional(Consumer<String> field) {
    String value = optionalText();
    if (value != null) {
      field.accept(value);
    }
  }

  /// Reads a notice.
  public Notice notice() {
    return new Notice(
        choice(Notice.Level.class), state(), text(), optionalText(), optionalText(), text());
  }
}
