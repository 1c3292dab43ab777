package dev.varve.sql.type.time;

import static dev.varve.sql.type.time.DateTimes.MICROS_PER_DAY;

import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;
import java.time.LocalTime;
import java.time.OffsetTime;
import org.jspecify.annotations.Nullable;

/// `time with time zone`, with values of the class [TimeTz]. They are ordered by their time in UTC
/// and then from east to west, and one `long` holds both.
public final class TimeTzType extends ClockType {
  public static final SqlType TYPE = new TimeTzType().type();

  private static final int OFFSET_BITS = 21;
  private static final int OFFSET_BIAS = 1 << (OFFSET_BITS - 1);

  private TimeTzType() {
    super(Kind.OTHER, new Identity("timetz", 1266, 1270, 12), "timetz", "time with time zone");
  }

  @Override
  Object round(Object value, int digits) {
    TimeTz time = (TimeTz) value;
    return new TimeTz(DateTimes.round(time.micros(), digits), time.offset());
  }

  @Override
  public long toLong(Object value, SqlType type) {
    TimeTz time = (TimeTz) value;
    return (time.utcMicros() << OFFSET_BITS) + OFFSET_BIAS - time.offset();
  }

  @Override
  public Object fromLong(long value, SqlType type) {
    int offset = OFFSET_BIAS - (int) (value & (2 * OFFSET_BIAS - 1));
    return new TimeTz((value >> OFFSET_BITS) + offset * 1_000_000L, offset);
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return DateTimeParser.timeTz(text, context);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    TimeTz time = (TimeTz) value;
    return ByteBuffer.allocate(12).putLong(time.micros()).putInt(-time.offset()).array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    long micros = in.getLong();
    long west = in.getInt();
    expect(micros >= 0 && micros <= MICROS_PER_DAY && Math.abs(west) <= 18 * 3600);
    return new TimeTz(micros, (int) -west);
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.TIME_WITH_TIMEZONE, OffsetTime.class, 21);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return switch (source.kind()) {
      case TIME -> Conversion.implicit((value, context) -> today((LocalTime) value, context));
      case TIMESTAMPTZ -> Conversion.explicit((value, context) -> of(value, context.zone()));
      default -> null;
    };
  }

  private static TimeTz today(LocalTime time, TypeContext context) {
    long micros = DateTimes.microsOfDay(time);
    long day = Math.floorDiv(DateTimes.local(context.now(), context), MICROS_PER_DAY);
    return new TimeTz(micros, context.zone().offsetOfLocal(day * 86_400 + micros / 1_000_000));
  }

  private static TimeTz of(Object instant, Zone zone) {
    long micros = DateTimes.checked(DateTimes.micros(instant));
    return new TimeTz(micros, 0).at(zone.offsetAt(Math.floorDiv(micros, 1_000_000)));
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    return target.kind() == Kind.TIME
        ? Conversion.explicit((value, _) -> DateTimes.time(((TimeTz) value).micros()))
        : null;
  }
}
