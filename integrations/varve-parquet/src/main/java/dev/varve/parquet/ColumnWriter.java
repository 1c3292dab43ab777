package dev.varve.parquet;

import static org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit.MICROS;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.BINARY;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.BOOLEAN;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.DOUBLE;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.FLOAT;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.INT32;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.INT64;

import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.geometry.GeometryType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.io.api.RecordConsumer;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Types;
import org.jspecify.annotations.Nullable;

/// Chooses the Parquet type of a result's column, and encodes its values.
final class ColumnWriter {
  /// The largest precision that DuckDB, Spark and Arrow's 128-bit type read exactly.
  private static final int PORTABLE_DIGITS = 38;

  /// The largest precision of Arrow's 256-bit type. pyarrow rejects a file with a larger one.
  private static final int ARROW_DIGITS = 76;

  private static final int LONG_DIGITS = 18;

  record Encoding(Type field, BiConsumer<RecordConsumer, Object> encoder) {}

  private final String name;
  private final SqlType type;
  private final Type.Repetition repetition;
  private int integerDigits;
  private int scale;

  /// Whether the column is a `geometry` whose values so far were given as `point`s. Such a column
  /// is written as a `point`.
  private boolean onlyPoints;

  ColumnWriter(ResultColumn column) {
    name = column.name();
    type = column.type();
    onlyPoints = type.equals(GeometryType.GEOMETRY);
    repetition = column.nullable() ? Type.Repetition.OPTIONAL : Type.Repetition.REQUIRED;
  }

  /// Returns whether an exact Parquet type can be chosen only after [#observe] saw all values.
  boolean dependsOnValues() {
    return onlyPoints
        || (type.kind() == SqlType.Kind.DECIMAL
            && (type.precision() == 0 || type.scale() < 0 || type.scale() > type.precision()));
  }

  void observe(@Nullable Object value) {
    onlyPoints &= value == null || value instanceof Point;
    if (value instanceof Number number && dependsOnValues()) {
      BigDecimal decimal = finite(number);
      integerDigits = Math.max(integerDigits, decimal.precision() - decimal.scale());
      scale = Math.max(scale, decimal.scale());
    }
  }

  Encoding encoding() {
    return switch (onlyPoints ? SqlType.Kind.POINT : type.kind()) {
      case BOOLEAN -> plain(BOOLEAN, null, (out, v) -> out.addBoolean((Boolean) v));
      case SMALLINT -> int32(LogicalTypeAnnotation.intType(16, true));
      case INTEGER -> int32(null);
      // As in DuckDB, the infinities are the largest number and its negation.
      case DATE ->
          plain(
              INT32,
              LogicalTypeAnnotation.dateType(),
              (out, v) ->
                  out.addInteger(
                      Math.clamp(type.toLong(v), -Integer.MAX_VALUE, Integer.MAX_VALUE)));
      case BIGINT -> int64(null);
      case TIME -> int64(LogicalTypeAnnotation.timeType(false, MICROS));
      case TIMESTAMP, TIMESTAMPTZ ->
          plain(
              INT64,
              LogicalTypeAnnotation.timestampType(type.kind() == SqlType.Kind.TIMESTAMPTZ, MICROS),
              (out, v) -> out.addLong(Math.max(type.toLong(v), -Long.MAX_VALUE)));
      case REAL -> plain(FLOAT, null, (out, v) -> out.addFloat(((Number) v).floatValue()));
      case DOUBLE -> plain(DOUBLE, null, (out, v) -> out.addDouble(((Number) v).doubleValue()));
      case DECIMAL ->
          dependsOnValues()
              ? decimal(Math.max(PORTABLE_DIGITS, integerDigits + scale), scale)
              : decimal(type.precision(), type.scale());
      case TEXT, JSON, NULL, OTHER ->
          text(
              type.isJson()
                  ? LogicalTypeAnnotation.jsonType()
                  : LogicalTypeAnnotation.stringType());
      case BYTES ->
          plain(BINARY, null, (out, v) -> out.addBinary(Binary.fromReusedByteArray((byte[]) v)));
      case UUID -> fixed(16, LogicalTypeAnnotation.uuidType(), v -> uuid((UUID) v));
      // Parquet's INTERVAL is unsigned and has milliseconds, and DuckDB reads this library's as
      // null.
      case INTERVAL -> text(LogicalTypeAnnotation.stringType());
      case VECTOR ->
          new Encoding(
              Types.list(repetition).requiredElement(FLOAT).named(name),
              (out, v) -> vector(out, (float[]) v));
      case POINT ->
          new Encoding(
              Types.buildGroup(repetition).addFields(axis("x"), axis("y"), axis("z")).named(name),
              (out, v) -> point(out, (Point) v));
    };
  }

  private Encoding plain(
      PrimitiveTypeName physical,
      @Nullable LogicalTypeAnnotation logical,
      BiConsumer<RecordConsumer, Object> encoder) {
    return new Encoding(Types.primitive(physical, repetition).as(logical).named(name), encoder);
  }

  private Encoding int32(@Nullable LogicalTypeAnnotation logical) {
    return plain(INT32, logical, (out, v) -> out.addInteger(Math.toIntExact(type.toLong(v))));
  }

  private Encoding int64(@Nullable LogicalTypeAnnotation logical) {
    return plain(INT64, logical, (out, v) -> out.addLong(type.toLong(v)));
  }

  private Encoding text(LogicalTypeAnnotation logical) {
    return plain(BINARY, logical, (out, v) -> out.addBinary(Binary.fromString(Values.toText(v))));
  }

  private Encoding fixed(
      int length, LogicalTypeAnnotation logical, Function<Object, byte[]> bytes) {
    return new Encoding(
        Types.primitive(FIXED_LEN_BYTE_ARRAY, repetition).length(length).as(logical).named(name),
        (out, v) -> out.addBinary(Binary.fromConstantByteArray(bytes.apply(v))));
  }

  private Encoding decimal(int precision, int digitsAfterPoint) {
    LogicalTypeAnnotation logical = LogicalTypeAnnotation.decimalType(digitsAfterPoint, precision);
    if (precision <= LONG_DIGITS) {
      return plain(INT64, logical, (out, v) -> out.addLong(type.toLong(finite(v))));
    }
    if (precision > ARROW_DIGITS) {
      return text(LogicalTypeAnnotation.stringType());
    }
    // DuckDB misreads a wider number unless it has whole words.
    int length =
        precision > PORTABLE_DIGITS
            ? 4 * Long.BYTES
            : BigInteger.TEN.pow(precision).bitLength() / Byte.SIZE + 1;
    return fixed(
        length, logical, v -> widen(finite(v).setScale(digitsAfterPoint).unscaledValue(), length));
  }

  private BigDecimal finite(Object number) {
    BigDecimal decimal = Casts.decimal((Number) number);
    if (!Decimals.isFinite(decimal)) {
      throw new SqlException(
          SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
          "column %s holds %s, which a Parquet decimal cannot; cast it to double precision or text"
              .formatted(name, Values.toText(decimal)));
    }
    return decimal;
  }

  private static byte[] widen(BigInteger value, int length) {
    byte[] least = value.toByteArray();
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) (value.signum() < 0 ? -1 : 0));
    System.arraycopy(least, 0, bytes, length - least.length, least.length);
    return bytes;
  }

  private static byte[] uuid(UUID value) {
    return ByteBuffer.allocate(16)
        .putLong(value.getMostSignificantBits())
        .putLong(value.getLeastSignificantBits())
        .array();
  }

  private static void vector(RecordConsumer out, float[] values) {
    out.startGroup();
    out.startField("list", 0);
    for (float value : values) {
      out.startGroup();
      out.startField("element", 0);
      out.addFloat(value);
      out.endField("element", 0);
      out.endGroup();
    }
    out.endField("list", 0);
    out.endGroup();
  }

  private static Type axis(String name) {
    return Types.required(DOUBLE).named(name);
  }

  private static void point(RecordConsumer out, Point point) {
    out.startGroup();
    coordinate(out, "x", 0, point.x());
    coordinate(out, "y", 1, point.y());
    coordinate(out, "z", 2, point.z());
    out.endGroup();
  }

  private static void coordinate(RecordConsumer out, String axis, int index, double value) {
    out.startField(axis, index);
    out.addDouble(value);
    out.endField(axis, index);
  }
}
