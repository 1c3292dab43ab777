package dev.varve.server.pg.arrow;

import com.google.flatbuffers.FlatBufferBuilder;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.vector.HalfVectorType;
import org.apache.arrow.flatbuf.Date;
import org.apache.arrow.flatbuf.DateUnit;
import org.apache.arrow.flatbuf.Decimal;
import org.apache.arrow.flatbuf.Field;
import org.apache.arrow.flatbuf.FixedSizeList;
import org.apache.arrow.flatbuf.FloatingPoint;
import org.apache.arrow.flatbuf.Int;
import org.apache.arrow.flatbuf.Interval;
import org.apache.arrow.flatbuf.IntervalUnit;
import org.apache.arrow.flatbuf.KeyValue;
import org.apache.arrow.flatbuf.Precision;
import org.apache.arrow.flatbuf.Time;
import org.apache.arrow.flatbuf.TimeUnit;
import org.apache.arrow.flatbuf.Timestamp;
import org.apache.arrow.flatbuf.Type;
import org.jspecify.annotations.Nullable;

/// The Arrow type of a result's column.
///
/// @param kind a constant of [Type]
/// @param width the bytes of a value or an offset, or the elements of a list of fixed size
record OutputField(String name, SqlType type, byte kind, int width, @Nullable OutputField element) {
  private static final int DECIMAL_DIGITS_MAX = 38;

  static OutputField of(String name, SqlType declared) {
    SqlType type = declared.base();
    if (type.isArray()) {
      return list(name, type, 0, type.element());
    } else if (type.kind() == SqlType.Kind.VECTOR || type.isSame(HalfVectorType.HALFVEC)) {
      return list(name, type, type.precision(), SqlType.REAL);
    }
    return switch (type.kind()) {
      case BOOLEAN -> new OutputField(name, type, Type.Bool, 0, null);
      case SMALLINT -> new OutputField(name, type, Type.Int, 2, null);
      case INTEGER -> new OutputField(name, type, Type.Int, 4, null);
      case BIGINT -> new OutputField(name, type, Type.Int, 8, null);
      case REAL -> new OutputField(name, type, Type.FloatingPoint, 4, null);
      case DOUBLE -> new OutputField(name, type, Type.FloatingPoint, 8, null);
      case DATE -> new OutputField(name, type, Type.Date, 4, null);
      case TIME -> new OutputField(name, type, Type.Time, 8, null);
      case TIMESTAMP, TIMESTAMPTZ -> new OutputField(name, type, Type.Timestamp, 8, null);
      case INTERVAL -> new OutputField(name, type, Type.Interval, 16, null);
      case BYTES -> new OutputField(name, type, Type.Binary, 4, null);
      case POINT -> list(name, type, 3, SqlType.DOUBLE);
      default ->
          isDecimal128(type)
              ? new OutputField(name, type, Type.Decimal, 16, null)
              : new OutputField(name, type, Type.Utf8, 4, null);
    };
  }

  private static boolean isDecimal128(SqlType type) {
    return type.kind() == SqlType.Kind.DECIMAL
        && type.precision() > 0
        && type.precision() <= DECIMAL_DIGITS_MAX
        && type.scale() >= 0
        && type.scale() <= type.precision();
  }

  private static OutputField list(String name, SqlType type, int size, SqlType element) {
    return size == 0
        ? new OutputField(name, type, Type.List, 4, of("item", element))
        : new OutputField(name, type, Type.FixedSizeList, size, of("item", element));
  }

  /// Adds the field to a schema, and returns its offset.
  int describe(FlatBufferBuilder out) {
    int children =
        Field.createChildrenVector(
            out, element == null ? new int[0] : new int[] {element.describe(out)});
    int sqlType =
        KeyValue.createKeyValue(out, out.createString("varve.type"), out.createString(type.name()));
    int metadata = Field.createCustomMetadataVector(out, new int[] {sqlType});
    return Field.createField(
        out, out.createString(name), true, kind, describeType(out), 0, children, metadata);
  }

  private int describeType(FlatBufferBuilder out) {
    return switch (kind) {
      case Type.Int -> Int.createInt(out, 8 * width, true);
      case Type.FloatingPoint ->
          FloatingPoint.createFloatingPoint(out, width == 4 ? Precision.SINGLE : Precision.DOUBLE);
      case Type.Decimal -> Decimal.createDecimal(out, type.precision(), type.scale(), 8 * width);
      case Type.Date -> Date.createDate(out, DateUnit.DAY);
      case Type.Time -> Time.createTime(out, TimeUnit.MICROSECOND, 8 * width);
      case Type.Timestamp ->
          Timestamp.createTimestamp(
              out,
              TimeUnit.MICROSECOND,
              type.kind() == SqlType.Kind.TIMESTAMPTZ ? out.createString("UTC") : 0);
      case Type.Interval -> Interval.createInterval(out, IntervalUnit.MONTH_DAY_NANO);
      case Type.FixedSizeList -> FixedSizeList.createFixedSizeList(out, width);
      default -> {
        out.startTable(0);
        yield out.endTable();
      }
    };
  }
}
