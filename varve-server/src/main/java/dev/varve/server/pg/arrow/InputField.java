package dev.varve.server.pg.arrow;

import static dev.varve.server.pg.arrow.IpcInput.require;
import static dev.varve.server.pg.arrow.IpcInput.unsupported;

import com.google.flatbuffers.Table;
import dev.varve.sql.load.ExactValues;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.arrow.flatbuf.Date;
import org.apache.arrow.flatbuf.DateUnit;
import org.apache.arrow.flatbuf.Decimal;
import org.apache.arrow.flatbuf.DictionaryEncoding;
import org.apache.arrow.flatbuf.Duration;
import org.apache.arrow.flatbuf.Field;
import org.apache.arrow.flatbuf.FixedSizeBinary;
import org.apache.arrow.flatbuf.FixedSizeList;
import org.apache.arrow.flatbuf.FloatingPoint;
import org.apache.arrow.flatbuf.Int;
import org.apache.arrow.flatbuf.Interval;
import org.apache.arrow.flatbuf.Precision;
import org.apache.arrow.flatbuf.Time;
import org.apache.arrow.flatbuf.Timestamp;
import org.apache.arrow.flatbuf.Type;
import org.jspecify.annotations.Nullable;

/// A field of a client's schema, checked and with the SQL type of its values.
final class InputField {
  /// Decides what becomes of nanoseconds. The reader sets it before the first value.
  ExactValues exact = ExactValues.IN_UTC;

  /// Fields can share their children, so a short schema can describe very many.
  private static final int FIELDS_MAX = 10_000;

  private static final int DEPTH_MAX = 8;
  private static final int NAME_BYTES_MAX = 1024;
  private static final long[] UNIT_NANOS = {1_000_000_000, 1_000_000, 1000, 1};

  final String name;

  /// A constant of [Type].
  final byte kind;

  final List<InputField> children = new ArrayList<>();
  final SqlType type;

  /// The bytes of a value or an offset, or the elements of a list of fixed size.
  int width;

  boolean signed = true;
  int scale;

  /// The nanoseconds in the unit of a time.
  long unit;

  /// How the values are encoded, or null if they are sent as they are.
  @Nullable Codes codes;

  /// The integers that refer to the dictionary with this id.
  record Codes(long id, int width, boolean signed) {}

  /// Reads a field, and adds it and its descendants to `all`.
  InputField(Field field, int depth, List<InputField> all) {
    require(
        depth < DEPTH_MAX && all.size() < FIELDS_MAX,
        "the schema has more than 10,000 fields or 8 levels");
    all.add(this);
    name = Objects.requireNonNullElse(field.name(), "");
    require(name.length() <= NAME_BYTES_MAX, "the name of a field is too long");
    kind = field.typeType();
    for (int i = 0; i < field.childrenLength(); i++) {
      children.add(new InputField(field.children(i), depth + 1, all));
    }
    type = readType(field);
    require(
        kind == Type.Struct_ || children.size() == (isList() ? 1 : 0),
        "a field has children that its type does not allow");
    DictionaryEncoding encoding = field.dictionary();
    if (encoding != null) {
      Int index = encoding.indexType();
      codes =
          index == null
              ? new Codes(encoding.id(), 4, true)
              : new Codes(encoding.id(), bytes(index.bitWidth(), 8, 64), index.isSigned());
    }
  }

  boolean isList() {
    return kind == Type.List || kind == Type.LargeList || kind == Type.FixedSizeList;
  }

  private SqlType readType(Field field) {
    return switch (kind) {
      case Type.Null -> SqlType.NULL;
      case Type.Bool -> SqlType.BOOLEAN;
      case Type.Int -> integer(details(field, new Int()));
      case Type.FloatingPoint -> {
        short precision = details(field, new FloatingPoint()).precision();
        yield sized(
            bytes(16 << precision, 16, 64),
            precision == Precision.DOUBLE ? SqlType.DOUBLE : SqlType.REAL);
      }
      case Type.Decimal -> decimal(details(field, new Decimal()));
      case Type.Utf8 -> sized(4, SqlType.TEXT);
      case Type.LargeUtf8 -> sized(8, SqlType.TEXT);
      case Type.Utf8View -> sized(16, SqlType.TEXT);
      case Type.Binary -> sized(4, SqlType.BYTES);
      case Type.LargeBinary -> sized(8, SqlType.BYTES);
      case Type.BinaryView -> sized(16, SqlType.BYTES);
      case Type.FixedSizeBinary ->
          sized(details(field, new FixedSizeBinary()).byteWidth(), SqlType.BYTES);
      case Type.Date ->
          sized(details(field, new Date()).unit() == DateUnit.DAY ? 4 : 8, SqlType.DATE);
      case Type.Time -> {
        Time time = details(field, new Time());
        yield timed(time.unit(), bytes(time.bitWidth(), 32, 64), SqlType.TIME);
      }
      case Type.Timestamp -> {
        Timestamp time = details(field, new Timestamp());
        yield timed(
            time.unit(),
            8,
            time.timezoneAsByteBuffer() == null ? SqlType.TIMESTAMP : SqlType.TIMESTAMPTZ);
      }
      case Type.Duration -> timed(details(field, new Duration()).unit(), 8, SqlType.INTERVAL);
      case Type.Interval ->
          sized(bytes(32 << details(field, new Interval()).unit(), 32, 128), SqlType.INTERVAL);
      case Type.List -> list(4);
      case Type.LargeList -> list(8);
      case Type.FixedSizeList -> list(details(field, new FixedSizeList()).listSize());
      case Type.Struct_ -> struct();
      default ->
          throw unsupported("the Arrow type " + Type.name(kind) + " of " + Names.quote(name));
    };
  }

  private static <T extends Table> T details(Field field, T table) {
    require(field.type(table) != null, "a field has no type");
    return table;
  }

  private static int bytes(int bits, int min, int max) {
    require(
        Integer.bitCount(bits) == 1 && bits >= min && bits <= max, "a type has an invalid width");
    return bits / Byte.SIZE;
  }

  private SqlType sized(int size, SqlType result) {
    require(size >= 0, "a type has a negative size");
    width = size;
    return result;
  }

  private SqlType timed(short timeUnit, int size, SqlType result) {
    unit = UNIT_NANOS[timeUnit];
    return sized(size, result);
  }

  private SqlType integer(Int details) {
    signed = details.isSigned();
    width = bytes(details.bitWidth(), 8, 64);
    return width == 8 && !signed ? SqlType.DECIMAL : SqlType.BIGINT;
  }

  private SqlType decimal(Decimal details) {
    scale = details.scale();
    require(Math.abs((long) scale) <= SqlType.DIGITS_MAX, "a decimal has an invalid scale");
    return sized(bytes(details.bitWidth(), 32, 256), SqlType.DECIMAL);
  }

  private SqlType list(int size) {
    require(!children.isEmpty(), "a list has no element type");
    return sized(size, children.getFirst().type.array());
  }

  private SqlType struct() {
    return RowType.anonymous(
            children.stream().map(child -> child.name).toList(),
            children.stream().map(child -> child.type).toList())
        .type();
  }
}
