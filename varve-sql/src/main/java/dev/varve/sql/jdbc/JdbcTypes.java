package dev.varve.sql.jdbc;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.RoutineType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.TimeArithmetic;
import dev.varve.sql.type.time.TimeTzType;
import java.math.BigDecimal;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// How each SQL type appears through JDBC.
final class JdbcTypes {

  private JdbcTypes() {}

  private static DataType.Jdbc of(SqlType type) {
    return type.definition().jdbc();
  }

  static int code(SqlType type) {
    return type.isSame(RoutineType.REFCURSOR) ? Types.REF_CURSOR : of(type).code();
  }

  static Class<?> javaClass(SqlType type) {
    return of(type).javaClass();
  }

  static int precision(SqlType type) {
    return type.precision() > 0 && !TimeArithmetic.hasSeconds(type)
        ? type.precision()
        : of(type).precision();
  }

  static int scale(SqlType type) {
    if ((type.isArray() ? type.element() : type).kind() == SqlType.Kind.TEXT) {
      return 0;
    }
    return type.kind() == SqlType.Kind.INTERVAL && type.scale() < 0 ? 6 : type.scale();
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
      case Types.TIME_WITH_TIMEZONE -> TimeTzType.TYPE;
      case Types.TIMESTAMP -> SqlType.TIMESTAMP;
      case Types.TIMESTAMP_WITH_TIMEZONE -> SqlType.TIMESTAMPTZ;
      default -> Values.typeOf(value);
    };
  }

  /// Returns the type that pgJDBC declares for a parameter, or [SqlType#NULL] if the statement
  /// decides.
  static SqlType declared(@Nullable Object given) {
    return switch (given) {
      case String _, Character _ -> SqlType.VARCHAR;
      case Byte _, Short _ -> SqlType.SMALLINT;
      case Integer _ -> SqlType.INTEGER;
      case Float _ -> SqlType.REAL;
      case Long _,
          Double _,
          BigDecimal _,
          Boolean _,
          UUID _,
          byte[] _,
          LocalDate _,
          LocalTime _,
          LocalDateTime _ ->
          Values.typeOf(given);
      case OffsetDateTime _ -> SqlType.TIMESTAMPTZ;
      case null, default -> SqlType.NULL;
    };
  }

  static boolean isAutoIncrement(Column column) {
    return column.autoIncrement() || column.sequenceId() != 0;
  }
}
