package dev.varve.sql.load;

import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.DateStyle;
import dev.varve.sql.type.time.TimeArithmetic;
import dev.varve.sql.type.time.Zone;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts the values of files and of Arrow data for their columns: exactly, or not at all.
///
/// A fraction becomes the nearest float, because no text or wider float could otherwise fill such a
/// column. A time without an offset is in the session's zone. A date whose order of fields or
/// century would be a guess is rejected, and so is one that is relative to the clock.
///
/// @param rounds whether a value that does not fit is rounded as SQL rounds it, and not rejected
public record ExactValues(Zone zone, boolean rounds) implements TypeContext {
  /// For times that are in UTC by their format's convention.
  public static final ExactValues IN_UTC = new ExactValues(Zone.UTC, false);

  /// Every float holds the integers below this.
  private static final long SAFE_INTEGER = 1 << 24;

  /// Digits of a second beyond the microseconds, or a leap second.
  private static final Pattern UNHELD = Pattern.compile("\\d\\.\\d{6}0*[1-9]|:\\d\\d:60");

  /// Text with digits, none of which are a whole year or a date such as `20260131`.
  private static final Pattern NO_CENTURY =
      Pattern.compile("(?=\\D*+\\d)(?:\\D|(?:\\d{6}|\\d{1,3})(?!\\d))*+");

  @Override
  public DateStyle dateStyle() {
    throw new SqlException(
        SqlState.INVALID_DATETIME_FORMAT, "the date is ambiguous; expected YYYY-MM-DD");
  }

  @Override
  public Instant now() {
    throw new SqlException(
        SqlState.INVALID_DATETIME_FORMAT, "a date or time cannot be relative to the clock");
  }

  /// Converts a value, or throws a data error.
  ///
  /// @param value a value of SQL, text in the column's notation, or a Java time with nanoseconds
  /// @param from the value's type, or [SqlType#NULL] to go by its class
  public Object convert(Object value, SqlType from, SqlType to) {
    if (hasNanoseconds(value)) {
      if (to.isString()) {
        return convert(value.toString(), SqlType.NULL, to);
      }
      requireRounding(value + " has nanoseconds, but type " + to + " keeps microseconds");
    }
    Object given =
        value instanceof Temporal || value instanceof Duration
            ? Objects.requireNonNull(Values.of(value))
            : value;
    if (given instanceof ArrayValue array && (to.isArray() || to.kind() == Kind.VECTOR)) {
      SqlType source = array.type().element();
      SqlType element = to.isArray() ? to.element() : SqlType.REAL;
      boolean isElement = !to.isArray() && source.isFloat();
      @Nullable Object[] elements =
          array.elements().stream()
              .map(each -> each == null || isElement ? each : convert(each, source, element))
              .toArray();
      return assign(isElement ? array : array.with(element.array(), elements), SqlType.NULL, to);
    }
    Object exact = given instanceof String text ? read(text, to) : widened(given, from, to);
    Object stored = assign(exact, exact == given ? from : SqlType.NULL, to);
    if (stored != exact && !holds(stored, exact, to)) {
      requireRounding(Values.describe(given) + " does not fit type " + to);
    }
    return stored;
  }

  /// Throws unless a count of nanoseconds is one of microseconds, or may be rounded.
  public long micros(long nanos) {
    if (nanos % 1000 != 0) {
      requireRounding("a time has nanoseconds, but its column keeps microseconds");
    }
    return Math.floorDiv(nanos, 1000) + (Math.floorMod(nanos, 1000) >= 500 ? 1 : 0);
  }

  private static boolean hasNanoseconds(Object value) {
    return value instanceof Duration span
        ? span.toNanosPart() % 1000 != 0
        : value instanceof Temporal time
            && time.isSupported(ChronoField.NANO_OF_SECOND)
            && time.get(ChronoField.NANO_OF_SECOND) % 1000 != 0
            && !time.equals(Values.of(time));
  }

  private Object assign(Object value, SqlType from, SqlType to) {
    return Casts.convert(value, from, to, false, this);
  }

  /// Reads text as the widest type of a column's family. SQL's own input would ignore a date's time
  /// and a timestamp's offset.
  private Object read(String text, SqlType to) {
    if (to.isString()) {
      return text;
    }
    if (TimeArithmetic.isTemporal(to) && UNHELD.matcher(text).find()) {
      requireRounding(Values.describe(text) + " does not fit type " + to);
    }
    if (to.isDateTime() && !startsWithYear(text) && NO_CENTURY.matcher(text).matches()) {
      throw new SqlException(
          SqlState.INVALID_DATETIME_FORMAT,
          "the date " + Values.describe(text) + " is ambiguous; expected YYYY-MM-DD");
    }
    if (to.kind() == Kind.DATE && text.contains(":")) {
      return assign(text, SqlType.NULL, SqlType.TIMESTAMP);
    }
    Object value = assign(text, SqlType.NULL, to.unconstrained());
    if (to.kind() == Kind.TIMESTAMP) {
      Object instant = assign(text, SqlType.NULL, SqlType.TIMESTAMPTZ);
      return instant.equals(assign(value, SqlType.NULL, SqlType.TIMESTAMPTZ)) ? value : instant;
    }
    return value;
  }

  private static boolean startsWithYear(String text) {
    return text.length() > 4 && text.charAt(4) == '-' && Character.isDigit(text.charAt(2));
  }

  /// Unlike in a cast, a float keeps all its digits as a `numeric`.
  private static Object widened(Object value, SqlType from, SqlType to) {
    return value instanceof Double number && to.kind() == Kind.DECIMAL && Double.isFinite(number)
        ? new BigDecimal(Values.toText(number, from.isFloat() ? from : SqlType.DOUBLE))
        : value;
  }

  private boolean holds(Object stored, Object exact, SqlType to) {
    return switch (exact) {
      case Double _ when to.isFloat() -> true;
      case BigDecimal number when to.isFloat() ->
          number.scale() != 0 || isSame(number, (Double) stored);
      case Long number when to.isFloat() ->
          (number > -SAFE_INTEGER && number < SAFE_INTEGER)
              || isSame(BigDecimal.valueOf(number), (Double) stored);
      case Number _ -> !(stored instanceof Number) || Values.compare(stored, exact) == 0;
      case Temporal _ when stored instanceof LocalTime -> stored.equals(exact);
      case Temporal _ when Values.typeOf(exact).isDateTime() && to.isDateTime() ->
          Values.compare(inZone(stored, exact), inZone(exact, stored)) == 0;
      case Interval _ -> to.isString() || stored.equals(exact);
      default -> true;
    };
  }

  /// Makes a local time an instant, if it will be compared with one.
  private Object inZone(Object time, Object other) {
    return other instanceof Instant ? assign(time, SqlType.NULL, SqlType.TIMESTAMPTZ) : time;
  }

  private static boolean isSame(BigDecimal integer, double stored) {
    return !Double.isFinite(stored) || integer.compareTo(new BigDecimal(stored)) == 0;
  }

  private void requireRounding(String problem) {
    if (!rounds) {
      throw new SqlException(SqlState.DATA_EXCEPTION, problem + "; the option round accepts it");
    }
  }
}
