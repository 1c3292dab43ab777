package dev.varve.sql.type;

import dev.varve.sql.type.SqlType.Kind;
import java.nio.ByteBuffer;
import java.time.LocalTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `time`, with values of the class `LocalTime`.
final class TimeType extends LongType {
  TimeType() {
    super(Kind.TIME, new Identity("time", 1083, 1183, 8), "time", "time without time zone");
  }

  @Override
  public SqlType modified(List<Integer> arguments) {
    onlyModifier(arguments, "precision", 0, 6);
    return type();
  }

  @Override
  public String standardName(SqlType type) {
    return "time without time zone";
  }

  @Override
  public long toLong(Object value, SqlType type) {
    return ((LocalTime) value).toNanoOfDay() / 1000;
  }

  @Override
  public Object fromLong(long value, SqlType type) {
    return LocalTime.ofNanoOfDay(value * 1000);
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return DateTimes.parse(text, type());
  }

  @Override
  public String text(Object value, TypeContext context) {
    return DateTimes.clockText(toLong(value, type()));
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return ByteBuffer.allocate(8).putLong(toLong(value, type())).array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return LocalTime.ofNanoOfDay(Math.multiplyExact(in.getLong(), 1000));
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.TIME, java.sql.Time.class, 15);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isDateTime()
        ? Conversion.explicit(
            (value, _) -> DateTimes.timestamp(DateTimes.micros(value)).toLocalTime())
        : null;
  }
}
