package dev.varve.server.pg.arrow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.vector.HalfVectorType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.apache.arrow.flatbuf.Type;
import org.jspecify.annotations.Nullable;

/// One column of a record batch that is being built.
final class OutputArray {
  private static final byte[] ZEROS = new byte[Long.BYTES];

  /// The counts and buffers of a complete array, without those of its elements.
  record Node(int length, int nulls, List<OutputBuffer> buffers) {}

  final OutputField field;
  private final TypeContext context;
  private final @Nullable OutputArray elements;
  private final BitSet nulls = new BitSet();
  private final BitSet truths = new BitSet();
  private final OutputBuffer validity = new OutputBuffer();

  /// The values of fixed width, or else their offsets.
  private final OutputBuffer values = new OutputBuffer();

  private final OutputBuffer data = new OutputBuffer();
  private int length;

  OutputArray(OutputField field, TypeContext context) {
    this.field = field;
    this.context = context;
    elements = field.element() == null ? null : new OutputArray(field.element(), context);
  }

  long bytes() {
    return length / 4L + values.size() + data.size() + (elements == null ? 0 : elements.bytes());
  }

  /// Returns whether [#copy] can read a vector.
  boolean canCopy(ColumnVector vector) {
    return vector.type.isSame(field.type())
        && (field.kind() == Type.Int
            || field.kind() == Type.FloatingPoint
            || field.type().isDateTime());
  }

  /// Adds unboxed values.
  void copy(ColumnVector vector, int start, int end) {
    int count = end - start;
    ByteBuffer out = values.reserve(count * field.width());
    int first = out.position();
    if (field.width() == 8) {
      if (field.kind() == Type.FloatingPoint) {
        out.asDoubleBuffer().put(vector.doubles, start, count);
      } else {
        out.asLongBuffer().put(vector.longs, start, count);
      }
      out.position(first + 8 * count);
    } else if (field.kind() == Type.FloatingPoint) {
      for (int row = start; row < end; row++) {
        out.putFloat((float) vector.doubles[row]);
      }
    } else {
      for (int row = start; row < end; row++) {
        putInteger(out, vector.longs[row]);
      }
    }
    for (int i = 0; i < count && vector.hasNulls; i++) {
      if (vector.nulls[start + i]) {
        nulls.set(length + i);
        // The place of a null can hold a value that the client may not see.
        out.put(first + i * field.width(), ZEROS, 0, field.width());
      }
    }
    length += count;
  }

  /// Only the infinite dates exceed their width.
  private void putInteger(ByteBuffer out, long value) {
    switch (field.width()) {
      case 8 -> out.putLong(value);
      case 4 -> out.putInt(Math.clamp(value, Integer.MIN_VALUE, Integer.MAX_VALUE));
      default -> out.putShort((short) value);
    }
  }

  void add(@Nullable Object value) {
    if (hasOffsets()) {
      putOffset();
    }
    if (value == null) {
      nulls.set(length);
      addFiller();
    } else {
      addValue(value);
    }
    length++;
  }

  private boolean hasOffsets() {
    return field.kind() == Type.Utf8 || field.kind() == Type.Binary || field.kind() == Type.List;
  }

  private void putOffset() {
    values.reserve(4).putInt(elements == null ? data.size() : elements.length);
  }

  private void addFiller() {
    if (elements != null && field.kind() == Type.FixedSizeList) {
      elements.values.add(new byte[field.width() * elements.field.width()]);
      elements.length += field.width();
    } else if (!hasOffsets()) {
      values.add(new byte[field.width()]);
    }
  }

  private void addValue(Object value) {
    switch (field.kind()) {
      case Type.Bool -> truths.set(length, (Boolean) value);
      case Type.FloatingPoint -> {
        if (field.width() == 4) {
          values.reserve(4).putFloat(((Number) value).floatValue());
        } else {
          values.reserve(8).putDouble(((Number) value).doubleValue());
        }
      }
      case Type.Decimal -> addDecimal((BigDecimal) value);
      case Type.Interval -> addInterval((Interval) value);
      case Type.Binary -> data.add(value);
      case Type.Utf8 ->
          data.add(
              (value instanceof String text ? text : Values.output(value, field.type(), context))
                  .getBytes(UTF_8));
      case Type.List, Type.FixedSizeList -> addList(value, requireNonNull(elements));
      default -> putInteger(values.reserve(8), field.type().toLong(value));
    }
  }

  private void addDecimal(BigDecimal value) {
    if (!Decimals.isFinite(value)) {
      throw unfit("a numeric " + Decimals.toText(value));
    }
    BigInteger digits = value.setScale(field.type().scale()).unscaledValue();
    values.reserve(16).putLong(digits.longValue()).putLong(digits.shiftRight(64).longValue());
  }

  private void addInterval(Interval value) {
    if (!value.isFinite() || value.micros() * 1000 / 1000 != value.micros()) {
      throw unfit("the interval " + value);
    }
    values.reserve(16).putInt(value.months()).putInt(value.days()).putLong(1000 * value.micros());
  }

  private void addList(Object value, OutputArray into) {
    switch (value) {
      case float[] vector -> {
        if (field.kind() == Type.FixedSizeList && vector.length != field.width()) {
          throw unfit("vectors of different lengths");
        }
        ByteBuffer out = into.values.reserve(4 * vector.length);
        out.asFloatBuffer().put(vector);
        out.position(out.position() + 4 * vector.length);
        into.length += vector.length;
      }
      case HalfVectorType.Halves halves -> addList(halves.elements(), into);
      case Point point -> List.of(point.x(), point.y(), point.z()).forEach(into::add);
      case ArrayValue array when array.dimensions() <= 1 -> array.elements().forEach(into::add);
      default -> throw unfit("an array of several dimensions");
    }
  }

  private SqlException unfit(String value) {
    return IpcInput.unsupported(value + " in the Arrow field " + Names.quote(field.name()))
        .withHint("Cast the column to text.");
  }

  /// Completes this array and that of its elements. The caller drains the buffers before it adds
  /// more.
  void finish(List<Node> nodes) {
    int nullCount = nulls.cardinality();
    if (nullCount > 0) {
      nulls.flip(0, length);
      validity.add(takeBits(nulls));
    }
    if (field.kind() == Type.Bool) {
      values.add(takeBits(truths));
    } else if (hasOffsets()) {
      putOffset();
    }
    List<OutputBuffer> buffers =
        switch (field.kind()) {
          case Type.FixedSizeList -> List.of(validity);
          case Type.Utf8, Type.Binary -> List.of(validity, values, data);
          default -> List.of(validity, values);
        };
    nodes.add(new Node(length, nullCount, buffers));
    length = 0;
    if (elements != null) {
      elements.finish(nodes);
    }
  }

  private byte[] takeBits(BitSet bits) {
    byte[] bytes = Arrays.copyOf(bits.toByteArray(), (length + 7) / 8);
    bits.clear();
    return bytes;
  }
}
