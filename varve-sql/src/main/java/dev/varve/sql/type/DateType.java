package dev.varve.sql.type;

import dev.varve.sql.type.SqlType.Kind;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import org.jspecify.annotations.Nullable;

/// `date`, with values of the class `LocalDate`.
final class DateType extends LongType {
  /// PostgreSQL's binary forms count from 2000-01-01.
  static final long EPOCH_DAYS = 10_957;

  DateType() {
    super(Kind.DATE, new Identity("date", 1082, 1182, 4));
  }

  @Override
  public long toLong(Object value, SqlType type) {
    return ((LocalDate) value).toEpochDay();
  }

  @Override
  public Object fromLong(long value, SqlType type) {
    return LocalDate.ofEpochDay(value);
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return DateTimes.parse(text, type());
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return ByteBuffer.allocate(4).putInt((int) (toLong(value, type()) - EPOCH_DAYS)).array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return DateTimes.of(
        Math.multiplyExact(in.getInt() + EPOCH_DAYS, DateTimes.MICROS_PER_DAY), type());
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.DATE, java.sql.Date.class, 10);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isDateTime()
        ? Conversion.explicit((value, _) -> DateTimes.of(DateTimes.micros(value), type()))
        : null;
  }
}
