package dev.varve.sql.jdbc;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.type.SqlType;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;

/// The product that a connection reports itself as, and how it then describes types. Statements
/// mean the same for both.
enum Product {
  /// The standard type names and codes.
  VARVE(VarveDriver.PREFIX),

  /// The names, codes and classes of PostgreSQL's driver, for tools that choose their SQL by the
  /// product's name or the URL.
  POSTGRESQL(VarveDriver.PREFIX + "postgresql:");

  final String prefix;

  Product(String prefix) {
    this.prefix = prefix;
  }

  String typeName(SqlType type) {
    return this == VARVE ? type.name() : PgType.of(type).typeName();
  }

  /// PostgreSQL's driver names the type of a generated integer `serial`.
  String typeName(SqlType type, boolean autoIncrement) {
    if (this == VARVE || !autoIncrement) {
      return typeName(type);
    }
    return switch (type.kind()) {
      case SMALLINT -> "smallserial";
      case INTEGER -> "serial";
      case BIGINT -> "bigserial";
      default -> typeName(type);
    };
  }

  static boolean isAutoIncrement(Column column) {
    return column.autoIncrement() || column.sequenceId() != 0;
  }

  int code(SqlType type) {
    int code = JdbcTypes.code(type);
    return this == VARVE
        ? code
        : switch (code) {
          case Types.BOOLEAN -> Types.BIT;
          case Types.VARBINARY -> Types.BINARY;
          case Types.TIMESTAMP_WITH_TIMEZONE -> Types.TIMESTAMP;
          case Types.TIME_WITH_TIMEZONE -> Types.TIME;
          case Types.NULL -> Types.VARCHAR;
          default -> code;
        };
  }

  int precision(SqlType type) {
    int standard = JdbcTypes.precision(type);
    if (this == VARVE) {
      return standard;
    }
    int fraction = scale(type) == 0 ? 0 : 1 + Math.max(2, scale(type));
    return switch (JdbcTypes.code(type)) {
      case Types.ARRAY -> precision(type.element());
      case Types.NUMERIC -> Math.max(0, type.precision());
      case Types.REAL -> 8;
      case Types.DATE -> 13;
      case Types.TIME -> 8 + fraction;
      case Types.TIME_WITH_TIMEZONE -> 14 + fraction;
      case Types.TIMESTAMP -> 22 + fraction;
      case Types.TIMESTAMP_WITH_TIMEZONE -> 28 + fraction;
      case Types.OTHER -> type.kind() == SqlType.Kind.INTERVAL ? 49 : Integer.MAX_VALUE;
      default -> standard == SqlType.VALUE_BYTES_MAX ? Integer.MAX_VALUE : standard;
    };
  }

  int scale(SqlType type) {
    if (this == VARVE) {
      return JdbcTypes.scale(type);
    }
    int modifier = PgType.modifier(type);
    if (type.kind() == SqlType.Kind.INTERVAL) {
      return modifier < 0 ? 6 : Math.min(6, modifier & 0xFFFF);
    }
    return switch (JdbcTypes.code(type)) {
      case Types.REAL, Types.DOUBLE -> type.kind() == SqlType.Kind.REAL ? 8 : 17;
      case Types.TIME, Types.TIME_WITH_TIMEZONE, Types.TIMESTAMP, Types.TIMESTAMP_WITH_TIMEZONE ->
          modifier < 0 ? 6 : modifier;
      default -> JdbcTypes.scale(type);
    };
  }

  /// Returns the class of `getObject`.
  Class<?> javaClass(SqlType type) {
    Class<?> standard = JdbcTypes.javaClass(type);
    return this == VARVE
        ? standard
        : switch (JdbcTypes.code(type)) {
          case Types.TIMESTAMP_WITH_TIMEZONE -> Timestamp.class;
          case Types.TIME_WITH_TIMEZONE -> Time.class;
          case Types.OTHER -> PgObjects.classFor(type, standard);
          default -> standard;
        };
  }
}
