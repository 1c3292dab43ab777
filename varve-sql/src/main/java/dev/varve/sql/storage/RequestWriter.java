package dev.varve.sql.storage;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.TaggedRecord;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.Values;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Encodes a request to a shard, or its reply. [RequestReader] reverses it.
public final class RequestWriter {
  /// The version of the messages, with which each request starts.
  static final int VERSION = 1;

  static final int NULL = 0;
  static final int LONG = 1;
  static final int DOUBLE = 2;
  static final int TEXT = 3;
  static final int DEFAULT = 4;
  static final int ARRAY = 5;
  static final int ROW = 6;
  static final int OTHER = 7;

  /// Anonymous row types are all equal, so types are told apart by identity.
  private final IdentityHashMap<SqlType, Integer> types = new IdentityHashMap<>(4);

  private byte[] buffer = new byte[128];
  private int size;

  /// Starts a request that runs as a statement's caller.
  ///
  /// @param rows whether it is for [ShardRows], as opposed to a part of a plan
  public static RequestWriter request(StatementContext context, boolean rows) {
    Caller caller = context.caller();
    return new RequestWriter()
        .number(VERSION)
        .value(caller.isAdministrator() ? null : caller.user())
        .flag(rows);
  }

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
  public RequestWriter number(long value) {
    reserve(10);
    long rest = (value << 1) ^ (value >> 63);
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      buffer[size++] = (byte) (rest | 0x80);
    }
    buffer[size++] = (byte) rest;
    return this;
  }

  /// Writes a boolean.
  public RequestWriter flag(boolean value) {
    return number(value ? 1 : 0);
  }

  /// Writes a byte string.
  public RequestWriter bytes(byte[] value) {
    number(value.length);
    reserve(value.length);
    System.arraycopy(value, 0, buffer, size, value.length);
    size += value.length;
    return this;
  }

  /// Writes text.
  public RequestWriter text(String value) {
    return bytes(ValueCodec.utf8(value));
  }

  /// Writes a constant by its name.
  public RequestWriter choice(Enum<?> value) {
    return text(value.name());
  }

  /// Writes a list.
  public <T> RequestWriter list(Collection<? extends T> values, Consumer<T> each) {
    number(values.size());
    values.forEach(each);
    return this;
  }

  /// Writes a type, or its number if the message has it already.
  public RequestWriter type(SqlType type) {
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

  /// Writes a SQL value, a null or [TableWriter#DEFAULT].
  public RequestWriter value(@Nullable Object value) {
    return switch (value) {
      case null -> number(NULL);
      case Long number -> number(LONG).number(number);
      case Double number ->
          number(DOUBLE).number(Long.reverseBytes(Double.doubleToRawLongBits(number)));
      case String text -> number(TEXT).text(text);
      case RowValue row -> number(ROW).type(row.type()).values(row.fields());
      case ArrayValue array -> {
        number(ARRAY).type(array.type()).number(array.dimensions());
        Arrays.stream(array.lengths()).forEach(this::number);
        Arrays.stream(array.lowerBounds()).forEach(this::number);
        yield values(array.elements().toArray());
      }
      default -> value == TableWriter.DEFAULT ? number(DEFAULT) : other(value);
    };
  }

  private RequestWriter other(Object value) {
    SqlType type = Values.typeOf(value);
    number(OTHER).type(type);
    return type.layout() == SqlType.Layout.LONG
        ? number(type.toLong(value))
        : bytes(ValueCodec.toBytes(value));
  }

  /// Writes a row of values.
  public RequestWriter values(@Nullable Object[] row) {
    number(row.length);
    for (Object value : row) {
      value(value);
    }
    return this;
  }
}
