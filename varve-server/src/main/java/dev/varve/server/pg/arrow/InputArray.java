package dev.varve.server.pg.arrow;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.memory.SpooledBytes;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.Utf8;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.DateTimes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.apache.arrow.flatbuf.Type;
import org.jspecify.annotations.Nullable;

/// One column of a client's record batch. An invalid offset or code causes an
/// [IndexOutOfBoundsException].
///
/// @param validity a bit for each row that has a value, or null if all have one
/// @param values the values of fixed width, or else their offsets, views or codes
/// @param data the bytes to which offsets and views refer, as arrays or [SpooledBytes]
/// @param dictionary the values to which codes refer
record InputArray(
    InputField field,
    int length,
    byte @Nullable [] validity,
    ByteBuffer values,
    List<Object> data,
    List<InputArray> children,
    @Nullable List<@Nullable Object> dictionary) {
  private static final int OBJECT_BYTES = 48;
  private static final int INLINE_VIEW_BYTES = 12;

  boolean isNull(int row) {
    return field.kind == Type.Null
        || (validity != null && (validity[row >> 3] & (1 << (row & 7))) == 0);
  }

  @SuppressWarnings("ByteBufferBackingArray") // Each buffer wraps an array of its own.
  byte[] valueBytes() {
    return values.array();
  }

  long integer(int row) {
    return integer(row, field.width, field.signed);
  }

  private long integer(int row, int width, boolean signed) {
    return switch (width) {
      case 8 -> values.getLong(8 * row);
      case 4 -> values.getInt(4 * row) & (signed ? -1 : 0xffff_ffffL);
      case 2 -> signed ? values.getShort(2 * row) : values.getChar(2 * row);
      default -> values.get(row) & (signed ? -1 : 0xff);
    };
  }

  double real(int row) {
    return switch (field.width) {
      case 8 -> values.getDouble(8 * row);
      case 4 -> values.getFloat(4 * row);
      default -> Float.float16ToFloat(values.getShort(2 * row));
    };
  }

  /// Returns a time in nanoseconds.
  long nanos(int row) {
    return scaled(integer(row), field.unit);
  }

  private long micros(int row) {
    return field.unit == 1
        ? field.exact.micros(integer(row))
        : scaled(integer(row), field.unit / 1000);
  }

  /// Returns microseconds since 1970. The extremes of that unit stand for the infinities.
  long timestamp(int row) {
    long micros = micros(row);
    return DateTimes.isFinite(micros) ? DateTimes.checked(micros) : micros;
  }

  private static long scaled(long value, long factor) {
    try {
      return Math.multiplyExact(value, factor);
    } catch (ArithmeticException _) {
      throw DateTimes.outOfRange("time");
    }
  }

  /// Returns a value of the field's SQL type, and reports its size to `memory` before it is built.
  @Nullable Object get(int row, LongConsumer memory) {
    memory.accept(OBJECT_BYTES);
    if (isNull(Objects.checkIndex(row, length))) {
      return null;
    }
    if (dictionary != null) {
      InputField.Codes codes = requireNonNull(field.codes);
      Object entry =
          dictionary.get(
              (int)
                  Objects.checkIndex(
                      integer(row, codes.width(), codes.signed()), dictionary.size()));
      memory.accept(Values.size(entry));
      return entry;
    }
    return switch (field.kind) {
      case Type.Bool -> (values.get(row >> 3) & (1 << (row & 7))) != 0;
      case Type.Int ->
          field.type.isInteger()
              ? (Object) integer(row)
              : new BigDecimal(Long.toUnsignedString(integer(row)));
      case Type.FloatingPoint -> real(row);
      case Type.Decimal -> decimal(row);
      case Type.Date -> date(integer(row));
      case Type.Time -> time(micros(row));
      case Type.Timestamp -> field.type.fromLong(timestamp(row));
      case Type.Duration -> Interval.of(0, 0, micros(row));
      case Type.Interval -> interval(row * field.width);
      case Type.List, Type.LargeList, Type.FixedSizeList -> list(row, memory);
      case Type.Struct_ ->
          new RowValue(
              (RowType) field.type.definition(),
              children.stream().map(child -> child.get(row, memory)).toArray());
      case Type.FixedSizeBinary ->
          bytes(valueBytes(), (long) row * field.width, field.width, memory);
      case Type.Utf8View, Type.BinaryView -> view(row * field.width, memory);
      default -> bytes(data.getFirst(), integer(row), integer(row + 1) - integer(row), memory);
    };
  }

  private BigDecimal decimal(int row) {
    byte[] digits = new byte[field.width];
    for (int i = 0; i < digits.length; i++) {
      digits[i] = values.get((row + 1) * digits.length - 1 - i);
    }
    return new BigDecimal(new BigInteger(digits), field.scale).setScale(Math.max(0, field.scale));
  }

  private LocalDate date(long value) {
    if (field.width == 8) {
      return DateTimes.date(Math.floorDiv(value, DateTimes.MICROS_PER_DAY / 1000));
    }
    return value == Integer.MAX_VALUE
        ? LocalDate.MAX
        : value == Integer.MIN_VALUE ? LocalDate.MIN : DateTimes.date(value);
  }

  private static Object time(long micros) {
    if (micros < 0 || micros > DateTimes.MICROS_PER_DAY) {
      throw DateTimes.outOfRange("time");
    }
    return DateTimes.time(micros);
  }

  private Interval interval(int at) {
    return switch (field.width) {
      case 4 -> Interval.of(values.getInt(at), 0, 0);
      case 8 -> Interval.of(0, values.getInt(at), 1000L * values.getInt(at + 4));
      default ->
          Interval.of(
              values.getInt(at), values.getInt(at + 4), field.exact.micros(values.getLong(at + 8)));
    };
  }

  private Object view(int at, LongConsumer memory) {
    int size = values.getInt(at);
    return size <= INLINE_VIEW_BYTES
        ? bytes(valueBytes(), at + 4L, size, memory)
        : bytes(data.get(values.getInt(at + 8)), values.getInt(at + 12), size, memory);
  }

  private Object bytes(Object buffer, long start, long size, LongConsumer memory) {
    int from = (int) Objects.checkFromIndexSize(start, size, StreamedBytes.length(buffer));
    if (buffer instanceof SpooledBytes file) {
      return file.slice(from, (int) size);
    }
    byte[] source = (byte[]) buffer;
    if (field.type.kind() == SqlType.Kind.TEXT) {
      memory.accept(2 * size);
      return Utf8.decode(source, from, (int) size);
    }
    if (length == 1 && size == source.length) {
      return source;
    }
    memory.accept(size);
    return Arrays.copyOfRange(source, from, from + (int) size);
  }

  /// Returns the position of a list's first element, which is also the end of the list before.
  int start(int row) {
    long start = field.kind == Type.FixedSizeList ? (long) row * field.width : integer(row);
    return (int) Objects.checkIndex(start, children.getFirst().length + 1L);
  }

  /// Returns the number of elements of a list.
  int size(int row) {
    return Objects.checkIndex(start(row + 1) - start(row), Integer.MAX_VALUE);
  }

  private ArrayValue list(int row, LongConsumer memory) {
    InputArray child = children.getFirst();
    int start = start(row);
    int size = ArrayValue.checkCount(size(row));
    memory.accept(8L * size);
    @Nullable Object[] elements = new Object[size];
    for (int i = 0; i < size; i++) {
      elements[i] = child.get(start + i, memory);
    }
    return child.field.isList() && size > 0
        ? stack(elements)
        : ArrayValue.of(child.field.type, elements);
  }

  /// Joins arrays into one that has a further dimension.
  private ArrayValue stack(@Nullable Object[] arrays) {
    int[] inner = arrays[0] instanceof ArrayValue first ? first.lengths() : new int[0];
    List<@Nullable Object> elements = new ArrayList<>();
    for (Object each : arrays) {
      if (!(each instanceof ArrayValue array) || !Arrays.equals(inner, array.lengths())) {
        throw new SqlException(
            SqlState.DATA_EXCEPTION, "the lists within a list must have the same length");
      }
      elements.addAll(array.elements());
    }
    int[] lengths =
        elements.isEmpty()
            ? inner
            : IntStream.concat(IntStream.of(arrays.length), IntStream.of(inner)).toArray();
    return new ArrayValue(
        field.type, lengths, IntStream.of(lengths).map(_ -> 1).toArray(), elements.toArray());
  }
}
