package dev.varve.sql.jdbc;

import dev.varve.sql.type.Interval;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.sql.Date;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.OffsetDateTime;
import java.util.UUID;

/// How each SQL type appears through JDBC.
final class JdbcTypes {
  private record Mapping(int code, Class<?> javaClass, int precision) {}

  private JdbcTypes() {}

  private static Mapping of(SqlType type) {
    return switch (type.kind()) {
      case NULL -> new Mapping(Types.NULL, String.class, 0);
      case BOOLEAN -> new Mapping(Types.BOOLEAN, Boolean.class, 1);
      case SMALLINT -> new Mapping(Types.SMALLINT, Integer.class, 5);
      case INTEGER -> new Mapping(Types.INTEGER, Integer.class, 10);
      case BIGINT -> new Mapping(Types.BIGINT, Long.class, 19);
      case DECIMAL -> new Mapping(Types.NUMERIC, BigDecimal.class, SqlType.DIGITS_MAX);
      case REAL -> new Mapping(Types.REAL, Float.class, 9);
      case DOUBLE -> new Mapping(Types.DOUBLE, Double.class, 17);
      case TEXT -> new Mapping(Types.VARCHAR, String.class, SqlType.VALUE_BYTES_MAX);
      case BYTES -> new Mapping(Types.VARBINARY, byte[].class, SqlType.VALUE_BYTES_MAX);
      case DATE -> new Mapping(Types.DATE, Date.class, 10);
      case TIME -> new Mapping(Types.TIME, Time.class, 15);
      case TIMESTAMP -> new Mapping(Types.TIMESTAMP, Timestamp.class, 26);
      case TIMESTAMPTZ -> new Mapping(Types.TIMESTAMP_WITH_TIMEZONE, OffsetDateTime.class, 29);
      case INTERVAL -> new Mapping(Types.OTHER, Interval.class, 70);
      case UUID -> new Mapping(Types.OTHER, UUID.class, 36);
      case JSON -> new Mapping(Types.OTHER, String.class, SqlType.VALUE_BYTES_MAX);
      case VECTOR -> new Mapping(Types.OTHER, float[].class, SqlType.DIMENSIONS_MAX);
      case POINT -> new Mapping(Types.OTHER, Point.class, 76);
    };
  }

  static int code(SqlType type) {
    return of(type).code();
  }

  static Class<?> javaClass(SqlType type) {
    return of(type).javaClass();
  }

  static int precision(SqlType type) {
    return type.precision() > 0 ? type.precision() : of(type).precision();
  }

  /// Returns the type to which `setObject` converts a value for a code of [Types].
  static SqlType target(int code, Object value) {
    return switch (code) {
      case Types.BIT, Types.BOOLEAN -> SqlType.BOOLEAN;
      case Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT -> SqlType.BIGINT;
      case Types.NUMERIC, Types.DECIMAL -> SqlType.DECIMAL;
      case Types.REAL -> SqlType.REAL;
      case Types.FLOAT, Types.DOUBLE -> SqlType.DOUBLE;
      case Types.CHAR, Types.VARCHAR, Types.LONGVARCHAR, Types.NCHAR, Types.NVARCHAR ->
          SqlType.TEXT;
      case Types.DATE -> SqlType.DATE;
      case Types.TIME -> SqlType.TIME;
      case Types.TIMESTAMP -> SqlType.TIMESTAMP;
      case Types.TIMESTAMP_WITH_TIMEZONE -> SqlType.TIMESTAMPTZ;
      default -> Values.typeOf(value);
    };
  }
}
