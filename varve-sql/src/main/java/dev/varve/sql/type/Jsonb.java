package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.json.JsonText;
import dev.varve.sql.type.json.JsonbOrder;
import dev.varve.sql.type.json.JsonbText;
import dev.varve.sql.type.json.JsonbType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A `jsonb` value: a range of bytes in the stored form, which `docs/format/sql-jsonb.md`
/// describes. A part is found without decoding the rest, and shares the bytes of the whole.
///
/// @threads safe
public final class Jsonb implements JsonValue, Datum, Comparable<Jsonb> {
  static final byte VERSION = 1;
  static final byte STRING_TAG = 3;
  static final byte NUMBER_TAG = 4;
  public static final byte ARRAY_TAG = 5;
  public static final byte OBJECT_TAG = 6;

  public static final Jsonb NULL = new Jsonb(new byte[] {0}, 0, 1);
  public static final Jsonb FALSE = new Jsonb(new byte[] {1}, 0, 1);
  public static final Jsonb TRUE = new Jsonb(new byte[] {2}, 0, 1);

  public final byte[] bytes;
  public final int start;
  public final int end;

  public Jsonb(byte[] bytes, int start, int end) {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
  }

  /// Parses JSON text. Of equal keys in one object, the last wins.
  public static Jsonb parse(String text) {
    return JsonText.toJsonb(text, TypeContext.DEFAULT);
  }

  /// Returns a JSON boolean.
  public static Jsonb of(boolean value) {
    return value ? TRUE : FALSE;
  }

  /// Returns a JSON string.
  public static Jsonb of(String value) {
    return tagged(new byte[] {STRING_TAG}, ValueCodec.utf8(value));
  }

  /// Returns a JSON number, which keeps its scale.
  public static Jsonb of(BigDecimal value) {
    if (!Decimals.isFinite(value)) {
      throw Decimals.overflow();
    }
    BigDecimal number = Decimals.bounded(value);
    return tagged(
        new byte[] {NUMBER_TAG, (byte) (number.scale() >> 8), (byte) number.scale()},
        number.unscaledValue().toByteArray());
  }

  /// Converts a `json` value, and returns a `jsonb` value as it is.
  public static Jsonb of(JsonValue value) {
    return value instanceof Jsonb jsonb ? jsonb : parse(value.toString());
  }

  private static Jsonb tagged(byte[] head, byte[] payload) {
    byte[] bytes = Arrays.copyOf(head, head.length + payload.length);
    System.arraycopy(payload, 0, bytes, head.length, payload.length);
    return new Jsonb(bytes, 0, bytes.length);
  }

  /// Reverses [#toStored]. The array is not copied.
  public static Jsonb fromStored(byte[] stored) {
    return fromStored(stored, 0, stored.length);
  }

  /// Wraps the stored form of a value within an array, which must not change.
  public static Jsonb fromStored(byte[] stored, int from, int to) {
    if (to - from < 2 || stored[from] != VERSION) {
      throw new SqlException(
          SqlState.DATA_CORRUPTED, "a stored jsonb value is not of format version " + VERSION);
    }
    return new Jsonb(stored, from + 1, to);
  }

  public byte[] toStored() {
    byte[] stored = new byte[1 + byteSize()];
    stored[0] = VERSION;
    System.arraycopy(bytes, start, stored, 1, byteSize());
    return stored;
  }

  /// Returns the length of the encoded value.
  public int byteSize() {
    return end - start;
  }

  /// Returns the offset of this value in another, or -1 if it is no part of that one.
  public int offsetIn(Jsonb whole) {
    return bytes == whole.bytes && start >= whole.start ? start - whole.start : -1;
  }

  /// Returns an equal value that does not keep a much larger document in memory.
  public Jsonb detached() {
    return 2 * byteSize() >= bytes.length
        ? this
        : new Jsonb(Arrays.copyOfRange(bytes, start, end), 0, byteSize());
  }

  @Override
  public SqlType type() {
    return JsonbType.JSONB;
  }

  @Override
  public Shape shape() {
    return switch (bytes[start] & 0xf) {
      case 0 -> Shape.NULL;
      case 1, 2 -> Shape.BOOLEAN;
      case STRING_TAG -> Shape.STRING;
      case NUMBER_TAG -> Shape.NUMBER;
      case ARRAY_TAG -> Shape.ARRAY;
      default -> Shape.OBJECT;
    };
  }

  /// Returns whether this is `true`.
  public boolean isTrue() {
    return bytes[start] == 2;
  }

  /// Returns the contents of a string.
  public String string() {
    return new String(bytes, start + 1, end - start - 1, UTF_8);
  }

  /// Returns the value of a number.
  public BigDecimal number() {
    int scale = unsigned(start + 1, 2);
    if (end - start - 3 > Long.BYTES) {
      WorkMeter.spend(32L * byteSize());
      return new BigDecimal(new BigInteger(bytes, start + 3, end - start - 3), scale);
    }
    long unscaled = bytes[start + 3];
    for (int i = start + 4; i < end; i++) {
      unscaled = unscaled << 8 | (bytes[i] & 0xff);
    }
    return BigDecimal.valueOf(unscaled, scale);
  }

  private int unsigned(int at, int width) {
    if (width == 1) {
      return bytes[at] & 0xff;
    }
    int value = 0;
    for (int i = 0; i < width; i++) {
      value = value << 8 | (bytes[at + i] & 0xff);
    }
    return value;
  }

  /// Returns the number of elements, or of keys and values; 0 for a scalar.
  public int children() {
    return unsigned(start + 1, bytes[start] >> 4);
  }

  public Jsonb child(int index) {
    int width = bytes[start] >> 4;
    int table = start + 1 + width;
    int data = table + width * children();
    int from = index == 0 ? 0 : unsigned(table + width * (index - 1), width);
    return new Jsonb(bytes, data + from, data + unsigned(table + width * index, width));
  }

  /// Returns the number of elements or members; 0 for a scalar.
  public int size() {
    return shape() == Shape.OBJECT ? children() / 2 : children();
  }

  /// Returns the key of an object's member, as a JSON string.
  public Jsonb key(int index) {
    return child(2 * index);
  }

  /// Returns an array's element, or the value of an object's member.
  public Jsonb value(int index) {
    return child(shape() == Shape.OBJECT ? 2 * index + 1 : index);
  }

  @Override
  public @Nullable Jsonb member(String name) {
    return member(of(name));
  }

  /// Returns the member whose key is this JSON string, or null.
  public @Nullable Jsonb member(Jsonb key) {
    int index = search(key);
    return index < 0 ? null : value(index);
  }

  /// Finds a key of an object, with the result of `Arrays.binarySearch`.
  public int search(Jsonb key) {
    int width = bytes[start] >> 4;
    int table = start + 1 + width;
    int children = (bytes[start] & 0xf) == OBJECT_TAG ? children() : 0;
    int data = table + width * children;
    int low = 0;
    int high = children / 2;
    while (low < high) {
      int middle = (low + high) >>> 1;
      int from = data + (middle == 0 ? 0 : unsigned(table + width * (2 * middle - 1), width));
      int order = data + unsigned(table + width * 2 * middle, width) - from - key.byteSize();
      for (int i = 0; order == 0 && i < key.byteSize(); i++) {
        order = Byte.compareUnsigned(bytes[from + i], key.bytes[key.start + i]);
      }
      if (order == 0) {
        return middle;
      }
      low = order < 0 ? middle + 1 : low;
      high = order < 0 ? high : middle;
    }
    return -low - 1;
  }

  /// Members are stored with shorter keys first.
  public static int compareKeys(Jsonb a, Jsonb b) {
    return a.byteSize() != b.byteSize() ? a.byteSize() - b.byteSize() : compareBytes(a, b);
  }

  public static int compareBytes(Jsonb a, Jsonb b) {
    return Arrays.compareUnsigned(a.bytes, a.start, a.end, b.bytes, b.start, b.end);
  }

  @Override
  public List<Jsonb> elements() {
    return view(shape() == Shape.ARRAY ? size() : 0, this::child);
  }

  @Override
  public List<Member> entries() {
    return view(shape() == Shape.OBJECT ? size() : 0, i -> new Member(key(i).string(), value(i)));
  }

  private static <T> List<T> view(int size, IntFunction<T> element) {
    return new AbstractList<>() {
      @Override
      public T get(int index) {
        return element.apply(Objects.checkIndex(index, size));
      }

      @Override
      public int size() {
        return size;
      }
    };
  }

  @Override
  public @Nullable String unquoted() {
    return shape() == Shape.NULL ? null : shape() == Shape.STRING ? string() : toString();
  }

  /// Returns this value, or throws if it is nested more deeply than [#DEPTH_MAX].
  public Jsonb checkDepth() {
    checkDepth(DEPTH_MAX);
    return this;
  }

  private void checkDepth(int levels) {
    if (shape().isScalar() || byteSize() <= 2 * levels) {
      return;
    }
    if (levels == 0) {
      throw JsonText.tooDeep();
    }
    for (int i = 0; i < size(); i++) {
      value(i).checkDepth(levels - 1);
    }
  }

  /// Returns the text, whose memory is charged as it grows.
  ///
  /// @param pretty whether each element and member has its own line
  public String text(boolean pretty, TypeContext context) {
    return JsonbText.of(this, pretty, context);
  }

  @Override
  public int compareTo(Jsonb other) {
    return JsonbOrder.compare(this, other);
  }

  /// Like `BigDecimal`, and unlike [#compareTo], this tells `1.0` from `1.00`.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Jsonb jsonb && compareBytes(this, jsonb) == 0;
  }

  @Override
  public int hashCode() {
    return ByteBuffer.wrap(bytes, start, byteSize()).hashCode();
  }

  @Override
  public String toString() {
    return text(false, TypeContext.DEFAULT);
  }
}
