package dev.varve.sql.shard;

import dev.varve.kv.Varints;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.TaggedRecord;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.ObjectId;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.Values;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Encodes a message between shards, or a record of their protocol. [MessageReader] reverses it.
///
/// A number is a zigzag varint. A byte string follows its length, which is -1 for null.
public final class MessageWriter {
  static final int NULL = 0;
  static final int LONG = 1;
  static final int DOUBLE = 2;
  static final int TEXT = 3;
  static final int DEFAULT = 4;
  static final int ARRAY = 5;
  static final int ROW = 6;
  static final int OTHER = 7;
  static final int OBJECT_ID = 8;

  /// Anonymous row types are all equal, so types are told apart by identity.
  private final IdentityHashMap<SqlType, Integer> types = new IdentityHashMap<>(4);

  private byte[] buffer = new byte[128];
  private int size;

  /// Returns the number of bytes so far.
  public int size() {
    return size;
  }

  /// Returns the message.
  public byte[] toBytes() {
    return Arrays.copyOf(buffer, size);
  }

  private void reserve(int more) {
    if (buffer.length - size < more) {
      buffer = Arrays.copyOf(buffer, Math.max(Math.addExact(size, more), size + size / 2));
    }
  }

  /// Writes an integer.
  public MessageWriter number(long value) {
    reserve(10);
    size = Varints.write(buffer, size, Varints.zigzag(value));
    return this;
  }

  /// Writes a single byte.
  public MessageWriter code(int value) {
    reserve(1);
    buffer[size++] = (byte) value;
    return this;
  }

  /// Writes a boolean.
  public MessageWriter flag(boolean value) {
    return code(value ? 1 : 0);
  }

  /// Appends what another writer has encoded.
  public MessageWriter raw(byte[] value) {
    reserve(value.length);
    System.arraycopy(value, 0, buffer, size, value.length);
    size += value.length;
    return this;
  }

  /// Writes a byte string.
  public MessageWriter bytes(byte @Nullable [] value) {
    return value == null ? number(-1) : number(value.length).raw(value);
  }

  /// Writes text.
  public MessageWriter text(@Nullable String value) {
    return bytes(value == null ? null : ValueCodec.utf8(value));
  }

  /// Writes a constant by its name.
  public MessageWriter choice(Enum<?> value) {
    return text(value.name());
  }

  /// Writes a list.
  public <T> MessageWriter list(Collection<? extends T> values, Consumer<T> each) {
    number(values.size());
    values.forEach(each);
    return this;
  }

  /// Writes a type, or its number if the message has it already.
  public MessageWriter type(SqlType type) {
    Integer known = types.get(type);
    if (known != null) {
      return number(known);
    }
    if (type.domain() == null && type.definition() instanceof RowType row && row.isAnonymous()) {
      number(-ROW).list(row.fields(), (RowType.Field f) -> text(f.name()).type(f.type()));
    } else if (type.domain() == null
        && type.isArray()
        && type.element().definition() instanceof RowType) {
      number(-ARRAY).type(type.element());
    } else {
      number(-OTHER).bytes(TaggedRecord.encode(out -> out.type(1, type)));
    }
    types.put(type, types.size());
    return this;
  }

  /// Writes a SQL value, a null or [Column#DEFAULT].
  public MessageWriter value(@Nullable Object value) {
    return switch (value) {
      case null -> number(NULL);
      case Long number -> number(LONG).number(number);
      case Double number ->
          number(DOUBLE).number(Long.reverseBytes(Double.doubleToRawLongBits(number)));
      case String text -> number(TEXT).text(text);
      case ObjectId id -> number(OBJECT_ID).type(id.type()).number(id.oid()).text(id.name());
      case RowValue row -> number(ROW).type(row.type()).values(row.fields());
      case ArrayValue array -> {
        number(ARRAY).type(array.type()).number(array.dimensions());
        Arrays.stream(array.lengths()).forEach(this::number);
        Arrays.stream(array.lowerBounds()).forEach(this::number);
        yield values(array.elements().toArray());
      }
      default -> value == Column.DEFAULT ? number(DEFAULT) : other(value);
    };
  }

  private MessageWriter other(Object value) {
    SqlType type = Values.typeOf(value);
    number(OTHER).type(type);
    return type.layout() == SqlType.Layout.LONG
        ? number(type.toLong(value))
        : bytes(ValueCodec.toBytes(value));
  }

  /// Writes a row of values.
  public MessageWriter values(@Nullable Object[] row) {
    number(row.length);
    for (Object value : row) {
      value(value);
    }
    return this;
  }

  /// Writes an instant.
  public MessageWriter time(Instant value) {
    return number(value.getEpochSecond()).number(value.getNano());
  }

  /// Writes an error without its position.
  public MessageWriter error(SqlException e) {
    text(e.state().name()).text(e.reason()).text(e.code()).text(e.context());
    text(e.detail()).text(e.hint()).text(e.column()).text(e.constraint());
    return text(e.schema()).text(e.table()).text(e.dataType());
  }

  /// Writes a notice.
  public MessageWriter notice(Notice notice) {
    text(notice.level().name()).text(notice.state().name()).text(notice.message());
    return text(notice.detail()).text(notice.hint()).text(notice.code());
  }
}
