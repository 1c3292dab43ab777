package dev.varve.cli.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.load.ExactValues;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A column of a SQLite table. SQLite does not enforce declared types, so a column gets the type
/// that its declaration suggests only if all its values fit.
final class SqliteColumn {
  private static final long EXACT_DOUBLE_MAX = 1L << 53;

  /// Text that is not valid UTF-8, which SQLite stores without complaint.
  static final class RawText {
    final byte[] bytes;

    RawText(byte[] bytes) {
      this.bytes = bytes;
    }

    @Override
    public String toString() {
      return new String(bytes, UTF_8);
    }
  }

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
  boolean hasRawText;

  /// The default, if it is of a kind that can be kept.
  @Nullable SqliteDefault defaultValue;

  /// The collation in upper case.
  String collation = SqliteCollations.BINARY;

  /// The formula as Varve's SQL, if the column has one that can be kept.
  @Nullable String formula;

  /// The type, if something other than the values decides it.
  @Nullable SqlType fixedType;

  /// Whether a timestamp was written in another zone than UTC.
  private boolean hasOffset;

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
      case RawText _ -> {
        hasText = true;
        hasRawText = true;
      }
      default -> hasBlob = true;
    }
  }

  /// Lets a default widen a date or time type. One that does not fit leaves the type alone.
  void observeDefault(@Nullable SqliteDefault given) {
    defaultValue = given;
    if (given != null && given.value() instanceof String text && ofText != null) {
      ofText = Objects.requireNonNullElse(fit(text, ofText), ofText);
    }
  }

  private @Nullable SqlType fit(String text, SqlType type) {
    try {
      SqlType wider = SqliteTimes.isTemporal(type) ? SqliteTimes.widen(text, type) : type;
      if (wider != null) {
        var _ = SqliteTimes.parse(text, wider);
        hasOffset = hasOffset || (SqliteTimes.isTimestamp(wider) && SqliteTimes.isShifted(text));
      }
      return wider;
    } catch (SqlException _) {
      return null;
    }
  }

  /// Returns whether a column of this type keeps only the instant of some value or of the default.
  boolean losesOffsets(SqlType type) {
    return hasOffset && SqliteTimes.isTimestamp(type);
  }

  /// Sets the collation, which only text can have.
  void collate(String name) {
    collation = name;
    ofText = name.equals(SqliteCollations.BINARY) ? ofText : null;
  }

  /// Returns whether neither a declaration nor a value says anything about the type.
  boolean isOpen() {
    return declared.isEmpty() && !hasInteger && !hasReal && !hasText && !hasBlob;
  }

  /// Returns whether SQLite turns every number in the column into text.
  boolean hasTextAffinity() {
    return !declared.contains("INT") && declared.matches("(?s).*(CHAR|CLOB|TEXT).*");
  }

  /// Returns whether SQLite turns every integer in the column into a real.
  boolean hasRealAffinity() {
    return !declared.matches("(?s).*(INT|CHAR|CLOB|TEXT|BLOB).*")
        && declared.matches("(?s).*(REAL|FLOA|DOUB).*");
  }

  /// Returns whether a collation, in upper case, changes how the values compare.
  boolean isAffectedBy(String name) {
    return !name.equals(SqliteCollations.BINARY) && (hasText || type().equals(SqlType.TEXT));
  }

  /// Returns whether the values are of kinds that only text or bytes can hold together.
  boolean isMixed() {
    return (hasBlob && hasText) || ((hasBlob || hasText) && (hasInteger || hasReal));
  }

  SqlType type() {
    if (fixedType != null) {
      return fixedType;
    }
    boolean isBoolean = declared.startsWith("BOOL");
    if (hasBlob || hasRawText) {
      return SqlType.BYTES;
    }
    if (hasText) {
      return ofText == null || isMixed() ? SqlType.TEXT : ofText;
    }
    if (declared.matches("(?s)(DEC|NUMERIC|MONEY).*")) {
      return hasInfinity && !hasHugeInteger ? SqlType.DOUBLE : SqlType.DECIMAL;
    }
    if (hasReal || declared.matches("(?s).*(REAL|FLOA|DOUB).*")) {
      return hasHugeInteger ? SqlType.DECIMAL : SqlType.DOUBLE;
    }
    if (hasInteger || declared.contains("INT")) {
      return isBoolean && onlyBits ? SqlType.BOOLEAN : SqlType.BIGINT;
    }
    return ofText != null ? ofText : declared.contains("BLOB") ? SqlType.BYTES : SqlType.TEXT;
  }

  /// Converts a value of SQLite's driver, and rejects one that the type would change.
  static @Nullable Object convert(@Nullable Object value, SqlType type) {
    Object given = value instanceof Integer small ? Long.valueOf(small) : value;
    if (given == null) {
      return null;
    }
    if (given instanceof RawText raw) {
      if (!type.equals(SqlType.BYTES)) {
        throw new SqlException(SqlState.DATA_EXCEPTION, "the text is not valid UTF-8");
      }
      return raw.bytes;
    }
    if (type.equals(SqlType.BYTES)) {
      return given instanceof byte[] ? given : Values.toText(given).getBytes(UTF_8);
    }
    if (given instanceof String text) {
      return convertText(text, type);
    }
    return ExactValues.IN_UTC.convert(given, SqlType.NULL, type);
  }

  private static Object convertText(String text, SqlType type) {
    Object parsed = SqliteTimes.parse(text, type);
    Object stored = Casts.convert(parsed, type);
    boolean isTemporal = SqliteTimes.isTemporal(type);
    if (((isTemporal || type.isNumeric()) && Values.compare(parsed, stored) != 0)
        || (isTemporal && !SqliteTimes.holds(type, text))) {
      throw doesNotFit(text, type);
    }
    return stored;
  }

  private static SqlException doesNotFit(Object value, SqlType type) {
    return new SqlException(SqlState.DATA_EXCEPTION, value + " does not fit type " + type);
  }
}
