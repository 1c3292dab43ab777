package dev.varve.sql.copy;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.CharType;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Utf8;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.Year;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/// Reads numbers and times in the form that PostgreSQL writes by default, straight from bytes.
/// Every other form, and every error, is left to the type's own parser.
public final class PlainText {
  private static final int DIGITS_MAX = 18;
  static final long NOT_A_NUMBER = Long.MIN_VALUE;
  private static final double[] POWERS = {
    1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17,
    1e18
  };
  private static final int DATE_LENGTH = "2000-01-01".length();
  private static final int TIMESTAMP_LENGTH = "2000-01-01 00:00:00".length();

  private PlainText() {}

  /// Reads UTF-8 text in any form as a value of a type, and applies the type's modifiers.
  public static Object decode(
      byte[] bytes, int offset, int length, SqlType type, TypeContext context) {
    Object plain = PlainText.read(bytes, offset, offset + length, type);
    if (plain != null) {
      return type.precision() == 0 ? plain : type.definition().fit(plain, type, false, context);
    }
    String text = Strict.withoutZero(Utf8.decode(bytes, offset, length));
    if (type.definition() == SqlType.TEXT.definition()
        && (type.precision() == 0 || length <= type.precision())) {
      return text;
    }
    return type.definition() instanceof CharType padded
        ? padded.fit(text, type, false, context)
        : Casts.convert(text, SqlType.TEXT, type.base(), false, context);
  }

  /// Returns the value of the bytes from `from` to `to`, before any modifiers, or null.
  static @Nullable Object read(byte[] bytes, int from, int to, SqlType type) {
    if (type.isInteger()) {
      long number = digits(bytes, from, to, -1);
      return number == NOT_A_NUMBER ? null : Casts.convert(number, type);
    }
    DataType kind = type.definition();
    if (kind == SqlType.DECIMAL.definition() || kind == SqlType.DOUBLE.definition()) {
      return fraction(bytes, from, to, kind == SqlType.DOUBLE.definition());
    }
    if (kind == SqlType.BOOLEAN.definition()) {
      return to - from == 1 && (bytes[from] == 't' || bytes[from] == 'f')
          ? (Object) (bytes[from] == 't')
          : null;
    }
    if (kind == SqlType.TIMESTAMP.definition()) {
      return timestamp(bytes, from, to);
    }
    if (kind == SqlType.TIMESTAMPTZ.definition()) {
      return instant(bytes, from, to);
    }
    return kind == SqlType.DATE.definition() && to - from == DATE_LENGTH ? date(bytes, from) : null;
  }

  /// Reads an optional minus sign and 1 to 18 digits, leaving out the byte at `point`.
  static long digits(byte[] bytes, int from, int to, int point) {
    boolean negative = from < to && bytes[from] == '-';
    int first = negative ? from + 1 : from;
    int count = to - first - (point < 0 ? 0 : 1);
    if (count < 1 || count > DIGITS_MAX) {
      return NOT_A_NUMBER;
    }
    long value = 0;
    for (int i = first; i < to; i++) {
      int digit = bytes[i] - '0';
      if (digit >= 0 && digit <= 9) {
        value = 10 * value + digit;
      } else if (i != point) {
        return NOT_A_NUMBER;
      }
    }
    return negative ? -value : value;
  }

  private static int point(byte[] bytes, int from, int to) {
    int point = to - 1;
    while (point >= from && bytes[point] != '.') {
      point--;
    }
    return point < from ? -1 : point;
  }

  private static @Nullable Object fraction(byte[] bytes, int from, int to, boolean isFloat) {
    if (isFloat) {
      double value = real(bytes, from, to);
      return Double.isNaN(value) ? null : value;
    }
    int point = point(bytes, from, to);
    long digits = digits(bytes, from, to, point);
    return digits == NOT_A_NUMBER
        ? null
        : BigDecimal.valueOf(digits, point < 0 ? 0 : to - point - 1);
  }

  /// Returns a `double precision`, or NaN for another form.
  static double real(byte[] bytes, int from, int to) {
    int point = point(bytes, from, to);
    long digits = digits(bytes, from, to, point);
    // Both operands are exact, so the quotient is correctly rounded.
    return digits == NOT_A_NUMBER || Math.abs(digits) > 1L << 53
        ? Double.NaN
        : Math.copySign(
            digits / POWERS[point < 0 ? 0 : to - point - 1], bytes[from] == '-' ? -1.0 : 1.0);
  }

  /// Returns the digits of a `numeric` that has exactly its type's scale and fits its precision.
  static long scaled(byte[] bytes, int from, int to, SqlType type) {
    int point = to - 1 - type.scale();
    long digits =
        type.scale() > 0 && point >= from && bytes[point] == '.'
            ? digits(bytes, from, to, point)
            : NOT_A_NUMBER;
    return Math.abs(digits) < (long) POWERS[type.precision()] ? digits : NOT_A_NUMBER;
  }

  /// Returns the value of some digits, or -1.
  private static int field(byte[] bytes, int from, int count) {
    int value = 0;
    for (int i = from; i < from + count; i++) {
      if (bytes[i] < '0' || bytes[i] > '9') {
        return -1;
      }
      value = 10 * value + bytes[i] - '0';
    }
    return value;
  }

  private static @Nullable LocalDate date(byte[] bytes, int from) {
    int year = field(bytes, from, 4);
    int month = bytes[from + 4] == '-' ? field(bytes, from + 5, 2) : -1;
    int day = bytes[from + 7] == '-' ? field(bytes, from + 8, 2) : -1;
    return year < 1
            || month < 1
            || month > 12
            || day < 1
            || day > Month.of(month).length(Year.isLeap(year))
        ? null
        : LocalDate.of(year, month, day);
  }

  private static @Nullable LocalDateTime timestamp(byte[] bytes, int from, int to) {
    long micros = micros(bytes, from, to);
    return micros == NOT_A_NUMBER ? null : (LocalDateTime) SqlType.TIMESTAMP.fromLong(micros);
  }

  /// Returns the stored form of a `timestamp`.
  static long micros(byte[] bytes, int from, int to) {
    int point = from + TIMESTAMP_LENGTH;
    int places = to - point - 1;
    if (to < point || (to > point && (bytes[point] != '.' || places < 1 || places > 6))) {
      return NOT_A_NUMBER;
    }
    LocalDate date = date(bytes, from);
    int hour = bytes[from + 10] == ' ' ? field(bytes, from + 11, 2) : -1;
    int minute = bytes[from + 13] == ':' ? field(bytes, from + 14, 2) : -1;
    int second = bytes[from + 16] == ':' ? field(bytes, from + 17, 2) : -1;
    int nanos = to == point ? 0 : field(bytes, point + 1, places) * (int) POWERS[9 - places];
    return date == null
            || (hour | minute | second | nanos) < 0
            || hour > 23
            || minute > 59
            || second > 59
        ? NOT_A_NUMBER
        : (((date.toEpochDay() * 24 + hour) * 60 + minute) * 60 + second) * 1_000_000
            + nanos / 1000;
  }

  /// Reads a timestamp with an offset of whole hours.
  private static @Nullable Object instant(byte[] bytes, int from, int to) {
    LocalDateTime local = timestamp(bytes, from, to - 3);
    if (local == null || (bytes[to - 3] != '+' && bytes[to - 3] != '-')) {
      return null;
    }
    int hours = field(bytes, to - 2, 2);
    return hours < 0 || hours > 15
        ? null
        : local
            .toInstant(ZoneOffset.UTC)
            .minusSeconds(hours * (bytes[to - 3] == '+' ? 3600L : -3600L));
  }
}
