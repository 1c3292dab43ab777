package dev.varve.sql.type.time;

import static dev.varve.sql.type.time.DateTimes.MICROS_PER_DAY;

import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;
import java.time.LocalTime;
import org.jspecify.annotations.Nullable;

/// `time`, with values of the class `LocalTime`.
public final class TimeType extends ClockType {
  public TimeType() {
    super(Kind.TIME, new Identity("time", 1083, 1183, 8), "time", "time without time zone");
  }

  @Override
  Object round(Object value, int digits) {
    return DateTimes.time(DateTimes.round(toLong(value, type()), digits));
  }

  @Override
  public long toLong(Object value, SqlType type) {
    return DateTimes.microsOfDay((LocalTime) value);
  }

  @Override
  public Object fromLong(long value, SqlType type) {
    return DateTimes.time(value);
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return DateTimes.time(DateTimeParser.time(text, context));
  }

  @Override
  public String text(Object value, TypeContext context) {
    return DateTimeText.time(toLong(value, type()));
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return ByteBuffer.allocate(8).putLong(toLong(value, type)).array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    long micros = in.getLong();
    expect(micros >= 0 && micros <= MICROS_PER_DAY);
    return DateTimes.time(micros);
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.TIME, java.sql.Time.class, 15);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isDateTime() || source.kind() == Kind.INTERVAL
        ? Conversion.explicit(TimeType::timeOf)
        : null;
  }

  private static LocalTime timeOf(Object value, TypeContext context) {
    long micros = value instanceof Interval span ? span.micros() : DateTimes.local(value, context);
    if (value instanceof Interval span ? !span.isFinite() : !DateTimes.isFinite(micros)) {
      throw new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, "cannot convert infinity to time");
    }
    return DateTimes.time(Math.floorMod(micros, MICROS_PER_DAY));
  }
}
