package dev.varve.sql.type.time;

import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/// `timestamp` and `timestamptz`, with values of the classes `LocalDateTime` and `Instant`.
public final class TimestampType extends ClockType {
  private static final long EPOCH_MICROS = DateType.EPOCH_DAYS * DateTimes.MICROS_PER_DAY;

  private static final long MICROS_MIN = 100_000_000_000_000L;
  private static final long MICROS_END = 1000 * MICROS_MIN;

  private final boolean zoned;

  public TimestampType(Kind kind, Identity identity, String... names) {
    super(kind, identity, names);
    zoned = kind == Kind.TIMESTAMPTZ;
  }

  /// As in PostgreSQL, a half rounds away from the year 2000.
  @Override
  Object round(Object value, int digits) {
    long micros = DateTimes.micros(value);
    return DateTimes.isFinite(micros)
        ? fromLong(DateTimes.round(micros - EPOCH_MICROS, digits) + EPOCH_MICROS, type())
        : value;
  }

  @Override
  public long toLong(Object value, SqlType type) {
    return DateTimes.micros(value);
  }

  @Override
  public Object fromLong(long value, SqlType type) {
    return zoned ? DateTimes.instant(value) : DateTimes.timestamp(value);
  }

  @Override
  public long memoryBytes(Object value) {
    return zoned ? 40 : 72;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return zoned
        ? DateTimes.instant(DateTimeParser.timestampTz(text, context))
        : DateTimes.timestamp(DateTimeParser.timestamp(text, context));
  }

  @Override
  public String text(Object value, TypeContext context) {
    return DateTimeText.timestamp(
        DateTimes.micros(value), zoned ? context.zone() : null, context.dateStyle());
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    long micros = DateTimes.micros(value);
    return ByteBuffer.allocate(8)
        .putLong(DateTimes.isFinite(micros) ? micros - EPOCH_MICROS : micros)
        .array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    long micros = in.getLong();
    return fromLong(
        DateTimes.isFinite(micros) ? DateTimes.checked(micros + EPOCH_MICROS) : micros, type());
  }

  @Override
  public Jdbc jdbc() {
    return zoned
        ? new Jdbc(java.sql.Types.TIMESTAMP_WITH_TIMEZONE, OffsetDateTime.class, 29)
        : new Jdbc(java.sql.Types.TIMESTAMP, java.sql.Timestamp.class, 26);
  }

  /// Reads an integer as microseconds since 1970, in any zone. Seconds, milliseconds and
  /// nanoseconds of our time are outside the accepted range.
  private Object fromMicros(long micros) {
    if (micros < MICROS_MIN || micros >= MICROS_END) {
      throw new SqlException(
              SqlState.DATETIME_FIELD_OVERFLOW,
              "the integer "
                  + micros
                  + " is no timestamp: it would count microseconds, which must fall in the years"
                  + " 1973 to 5138")
          .withHint(
              "Name its unit with to_timestamp(seconds), timestamp_millis(n), timestamp_micros(n)"
                  + " or timestamp_nanos(n).");
    }
    return fromLong(micros, type());
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    if (source.isInteger()) {
      return Conversion.explicit((value, _) -> fromMicros((Long) value));
    }
    return source.isDateTime() ? Conversion.explicit(this::convert) : null;
  }

  private Object convert(Object value, TypeContext context) {
    return zoned
        ? DateTimes.instant(DateTimes.absolute(value, context))
        : DateTimes.timestamp(DateTimes.local(value, context));
  }
}
