package dev.varve.sql.type.time;

import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.LongType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import org.jspecify.annotations.Nullable;

/// `date`, with values of the class `LocalDate`.
public final class DateType extends LongType {
  /// PostgreSQL's binary forms count from 2000-01-01.
  static final long EPOCH_DAYS = 10_957;

  public DateType() {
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
    return DateTimeParser.date(text, context);
  }

  @Override
  public String text(Object value, TypeContext context) {
    return DateTimeText.date((LocalDate) value, context.dateStyle());
  }

  /// The infinities are the largest and the smallest `int`.
  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    int days = Math.clamp(toLong(value, type) - EPOCH_DAYS, Integer.MIN_VALUE, Integer.MAX_VALUE);
    return ByteBuffer.allocate(4).putInt(days).array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    int days = in.getInt();
    return switch (days) {
      case Integer.MAX_VALUE -> LocalDate.MAX;
      case Integer.MIN_VALUE -> LocalDate.MIN;
      default -> DateTimes.date(days + EPOCH_DAYS);
    };
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.DATE, java.sql.Date.class, 10);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isDateTime()
        ? Conversion.explicit((value, context) -> DateTimes.dateOf(DateTimes.local(value, context)))
        : null;
  }
}
