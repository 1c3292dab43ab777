package dev.varve.cli.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.load.FileValues;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A column of a SQLite table. SQLite does not enforce declared types, so a column gets the type
/// that its declaration suggests only if all its values fit.
final class SqliteColumn {
  private static final long EXACT_DOUBLE_MAX = 1L << 53;
  private static final Pattern OFFSET = Pattern.compile(".*:.*(Z|[+-]\\d\\d(:?\\d\\d)?)");
  private static final Pattern NANOSECONDS = Pattern.compile(".*\\.\\d{6}0*[1-9].*");

  /// The name in SQLite.
  final String source;

  final boolean notNull;

  /// The position in the primary key from 1, or 0.
  final int keyPosition;

  /// The default as SQL, or the empty string.
  final String defaultSql;

  final String declared;
  boolean hasNull;
  long largest;
  private boolean hasInteger;
  private boolean hasHugeInteger;
  private boolean hasReal;
  private boolean hasInfinity;
  private boolean hasText;
  private boolean hasBlob;
  private boolean onlyBits = true;

  /// The type that the declaration and all text so far suggest, or null.
  private @Nullable SqlType ofText;

  SqliteColumn(
      String source, String declared, boolean notNull, String defaultSql, int keyPosition) {
    this.source = source;
    this.declared = declared.toUpperCase(Locale.ROOT);
    this.notNull = notNull;
    this.defaultSql = defaultSql;
    this.keyPosition = keyPosition;
    ofText =
        switch (this.declared.replaceFirst("(?s)[ (].*", "")) {
          case "DATE" -> SqlType.DATE;
          case "TIME" -> SqlType.TIME;
          case "DATETIME", "TIMESTAMP", "TIMESTAMPTZ" -> SqlType.TIMESTAMP;
          case "JSON", "JSONB" -> SqlType.JSON;
          case "UUID" -> SqlType.UUID;
          case "BOOL", "BOOLEAN" -> SqlType.BOOLEAN;
          default -> null;
        };
  }

  void observe(@Nullable Object value) {
    switch (value) {
      case null -> hasNull = true;
      case Double real -> {
        hasReal = true;
        hasInfinity |= real.isInfinite();
      }
      case Number number -> {
        long integer = number.longValue();
        hasInteger = true;
        hasHugeInteger |= integer > EXACT_DOUBLE_MAX || integer < -EXACT_DOUBLE_MAX;
        onlyBits &= integer == 0 || integer == 1;
        largest = Math.max(largest, integer);
      }
      case String text -> {
        hasText = true;
        ofText = ofText == null ? null : fit(text, ofText);
      }
      default -> hasBlob = true;
    }
  }

  private static @Nullable SqlType fit(String text, SqlType type) {
    boolean isDate = type.equals(SqlType.DATE) || type.equals(SqlType.TIMESTAMP);
    SqlType wider =
        !isDate || !text.contains(":")
            ? type
            : OFFSET.matcher(text).matches() ? SqlType.TIMESTAMPTZ : SqlType.TIMESTAMP;
    try {
      var _ = FileValues.parse(text, wider);
      return !type.isJson() && NANOSECONDS.matcher(text).matches() ? null : wider;
    } catch (SqlException _) {
      return null;
    }
  }

  /// Returns whether the values are of kinds that only text or bytes can hold together.
  boolean isMixed() {
    return (hasBlob && hasText) || ((hasBlob || hasText) && (hasInteger || hasReal));
  }

  SqlType type() {
    boolean isBoolean = declared.startsWith("BOOL");
    if (hasBlob) {
      return SqlType.BYTES;
    }
    if (hasText) {
      return ofText == null || isMixed() ? SqlType.TEXT : ofText;
    }
    if (declared.matches("(?s)(DEC|NUMERIC|MONEY).*") || (hasReal && hasHugeInteger)) {
      return hasInfinity ? SqlType.DOUBLE : SqlType.DECIMAL;
    }
    if (hasReal || declared.matches("(?s).*(REAL|FLOA|DOUB).*")) {
      return SqlType.DOUBLE;
    }
    if (hasInteger || declared.contains("INT")) {
      return isBoolean && onlyBits ? SqlType.BOOLEAN : SqlType.BIGINT;
    }
    return ofText != null ? ofText : declared.contains("BLOB") ? SqlType.BYTES : SqlType.TEXT;
  }

  /// Converts a value of SQLite's driver, and rejects one that an exact type would round.
  static @Nullable Object convert(@Nullable Object value, SqlType type) {
    Object given = value instanceof Integer small ? Long.valueOf(small) : value;
    if (given == null) {
      return null;
    }
    if (type.equals(SqlType.BYTES)) {
      return given instanceof byte[] ? given : Values.toText(given).getBytes(UTF_8);
    }
    if (given instanceof String text) {
      return Casts.convert(FileValues.parse(text, type), type);
    }
    if (type.equals(SqlType.BOOLEAN) && given instanceof Long bit && (bit == 0 || bit == 1)) {
      return bit == 1;
    }
    Object stored = FileValues.convert(given, type);
    if (given instanceof Double real
        && type.isNumeric()
        && !type.isFloat()
        && Double.isFinite(real)
        && Values.compare(stored, BigDecimal.valueOf(real)) != 0) {
      throw new SqlException(SqlState.DATA_EXCEPTION, real + " does not fit type " + type);
    }
    return stored;
  }
}
