package dev.varve.sync.protocol;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.Values;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Encodes the values that one column has in a batch, in a layout that compresses well.
///
/// Values have the forms that clients may send, so the base checks them as it checks any input.
public final class ColumnCodec {
  private static final Set<SqlType.Kind> NUMBERS =
      Set.of(
          SqlType.Kind.BOOLEAN,
          SqlType.Kind.SMALLINT,
          SqlType.Kind.INTEGER,
          SqlType.Kind.BIGINT,
          SqlType.Kind.REAL,
          SqlType.Kind.DOUBLE,
          SqlType.Kind.DATE,
          SqlType.Kind.TIMESTAMP,
          SqlType.Kind.TIMESTAMPTZ);

  private ColumnCodec() {}

  static boolean isBinary(SqlType type) {
    return NUMBERS.contains(type.kind())
        || type.kind() == SqlType.Kind.BYTES
        || type.kind() == SqlType.Kind.VECTOR;
  }

  static byte[] encode(Object value, SqlType type, boolean binary) {
    if (binary && value instanceof byte[] bytes) {
      return bytes;
    }
    return binary
        ? type.definition().send(value, type.base(), TypeContext.DEFAULT)
        : ValueCodec.utf8(Values.output(value, type, TypeContext.DEFAULT));
  }

  /// Writes each length plus one, or 0 for null, and then the values.
  static void write(Bytes.Out out, SqlType type, int rows, IntFunction<@Nullable Object> values) {
    boolean binary = isBinary(Shape.sent(type));
    byte[][] encoded = new byte[rows][];
    int present = 0;
    for (int i = 0; i < rows; i++) {
      Object value = values.apply(i);
      if (value == null) {
        out.number(0);
      } else {
        encoded[present] = encode(value, type, binary);
        out.number(encoded[present++].length + 1L);
      }
    }
    if (binary && NUMBERS.contains(type.kind()) && present > 0) {
      writeDifferences(out, encoded, present);
    } else {
      for (int i = 0; i < present; i++) {
        out.attach(encoded[i]);
      }
    }
  }

  /// Writes the first byte of each value's difference from the one before, then each second byte.
  private static void writeDifferences(Bytes.Out out, byte[][] values, int count) {
    int width = values[0].length;
    byte[] planes = new byte[width * count];
    long previous = 0;
    for (int i = 0; i < count; i++) {
      long bits = 0;
      for (byte next : values[i]) {
        bits = bits << 8 | (next & 0xff);
      }
      for (int plane = 0; plane < width; plane++) {
        planes[plane * count + i] = (byte) ((bits - previous) >>> (8 * (width - 1 - plane)));
      }
      previous = bits;
    }
    out.writeBytes(planes);
  }

  public static @Nullable Object[] read(Bytes.In in, SqlType type, int rows) {
    int[] lengths = new int[rows];
    long total = 0;
    int present = 0;
    for (int i = 0; i < rows; i++) {
      lengths[i] = in.count(Integer.MAX_VALUE) - 1;
      total += Math.max(0, lengths[i]);
      present += lengths[i] < 0 ? 0 : 1;
    }
    ByteBuffer bytes = in.slice(total);
    if (NUMBERS.contains(type.kind()) && present > 0) {
      bytes = readDifferences(bytes, present);
    }
    Bytes.In source = new Bytes.In(bytes);
    @Nullable Object[] values = new Object[rows];
    for (int i = 0; i < rows; i++) {
      values[i] = lengths[i] < 0 ? null : value(source.slice(lengths[i]), type);
    }
    return values;
  }

  private static ByteBuffer readDifferences(ByteBuffer planes, int count) {
    int width = planes.remaining() / count;
    if (width > Long.BYTES || width * count != planes.remaining()) {
      throw Bytes.invalid("numbers have the wrong length");
    }
    ByteBuffer values = ByteBuffer.allocate(width * count);
    long bits = 0;
    for (int i = 0; i < count; i++) {
      long difference = 0;
      for (int plane = 0; plane < width; plane++) {
        difference = difference << 8 | (planes.get(plane * count + i) & 0xff);
      }
      bits += difference;
      for (int plane = 0; plane < width; plane++) {
        values.put((byte) (bits >>> (8 * (width - 1 - plane))));
      }
    }
    return values.flip();
  }

  private static Object value(ByteBuffer bytes, SqlType type) {
    if (!isBinary(type)) {
      return Casts.parse(ValueCodec.text(bytes), type, TypeContext.DEFAULT);
    }
    try {
      Object value = type.definition().receive(bytes, TypeContext.DEFAULT);
      if (!bytes.hasRemaining()) {
        return value;
      }
    } catch (BufferUnderflowException | IllegalArgumentException _) {
      // It is reported below.
    }
    throw Bytes.invalid("a value is no " + type);
  }
}
