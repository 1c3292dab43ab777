package dev.varve.sql.ingest;

import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/// Decides which column types hold a field's value.
public final class FieldTypes {
  /// A `double precision` holds every integer up to this magnitude.
  private static final long EXACT_MAX = 1L << 53;

  private FieldTypes() {}

  /// Returns the type of a new column for a value.
  public static SqlType of(Object value) {
    return switch (value) {
      case Long _ -> SqlType.BIGINT;
      case Double _ -> SqlType.DOUBLE;
      case Float _ -> SqlType.REAL;
      case BigDecimal _ -> SqlType.DECIMAL;
      case Boolean _ -> SqlType.BOOLEAN;
      case String _ -> SqlType.TEXT;
      case byte[] _, ByteRange _, LongArray _, Template _ -> SqlType.BYTES;
      case ArrayValue array -> array.type();
      case Json _ -> SqlType.JSON;
      default -> throw new IllegalArgumentException("not a field's value: " + value.getClass());
    };
  }

  /// Returns the parameter that stores a value in a column, or null if it needs another column.
  static @Nullable Object fit(Object value, SqlType type) {
    if (value instanceof LongArray array) {
      return type.isJson() ? array.json().get() : fit(array.bytes(), type);
    } else if (value instanceof ArrayValue array) {
      return type.isArray() && Casts.canCast(array.type(), type)
          ? array
          : fit(Casts.convert(array, SqlType.JSON), type);
    } else if (type.isInteger()) {
      Long whole = whole(value);
      return whole != null && isInRange(whole, type) ? whole : null;
    } else if (type.isFloat()) {
      if (value instanceof Double || value instanceof Float) {
        return ((Number) value).doubleValue();
      }
      Long whole = whole(value);
      return whole != null && whole >= -EXACT_MAX && whole <= EXACT_MAX
          ? Double.valueOf(whole.doubleValue())
          : null;
    } else if (type.isNumeric()) {
      return decimal(value);
    } else if (type.isString()) {
      return value instanceof String ? value : null;
    } else if (type.isJson()) {
      return value instanceof Json ? value : null;
    } else if (type.isSame(SqlType.BOOLEAN) || type.isSame(SqlType.BYTES)) {
      return type.isSame(of(value)) ? value : null;
    }
    // The user has declared a type such as uuid or vector, which parses the text.
    return value instanceof Json json ? json.text() : value instanceof String ? value : null;
  }

  /// Returns whether a column that a value fits gives it back in a form that fills its holes.
  static boolean isExact(Object value, SqlType type) {
    return type.equals(of(value)) || (value instanceof ArrayValue && type.equals(SqlType.JSON));
  }

  /// Returns the name of a value's type, as a part of a column's name.
  static String kind(Object value) {
    return kind(of(value));
  }

  /// Returns the name of a type, as a part of a column's name.
  public static String kind(SqlType type) {
    return type.isArray()
        ? kind(type.element()) + "_array"
        : type.equals(SqlType.DOUBLE) ? "double" : type.name();
  }

  /// Returns a type that holds the value and all values of `type`, or null. Sync can apply each of
  /// these changes on a base.
  static @Nullable SqlType widen(SqlType type, Object value) {
    if (!type.isInteger() || type.domain() != null || decimal(value) == null) {
      return null;
    } else if (whole(value) != null) {
      return SqlType.BIGINT;
    }
    return type.isSame(SqlType.BIGINT) || value instanceof BigDecimal
        ? SqlType.DECIMAL
        : SqlType.DOUBLE;
  }

  private static boolean isInRange(long value, SqlType type) {
    return type.isSame(SqlType.BIGINT)
        || (type.isSame(SqlType.INTEGER) ? value == (int) value : value == (short) value);
  }

  private static @Nullable Long whole(Object value) {
    return switch (value) {
      case Long number -> number;
      case BigDecimal number ->
          number.scale() == 0 && number.unscaledValue().bitLength() < Long.SIZE
              ? Long.valueOf(number.longValue())
              : null;
      case Number number ->
          number.doubleValue() == Math.rint(number.doubleValue())
                  && Math.abs(number.doubleValue()) <= EXACT_MAX
              ? Long.valueOf(number.longValue())
              : null;
      default -> null;
    };
  }

  private static @Nullable Object decimal(Object value) {
    return switch (value) {
      case Long number -> BigDecimal.valueOf(number);
      case BigDecimal number -> Values.of(number);
      case Number number when Double.isFinite(number.doubleValue()) -> {
        Long whole = whole(number);
        yield whole != null
            ? BigDecimal.valueOf(whole)
            : Values.of(new BigDecimal(number.toString()));
      }
      default -> null;
    };
  }
}
