package dev.varve.sql.type;

import dev.varve.sql.type.SqlType.Kind;
import java.nio.ByteBuffer;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `timestamp` and `timestamptz`, with values of the classes `LocalDateTime` and `Instant`.
final class TimestampType extends LongType {
  private static final long EPOCH_MICROS = DateType.EPOCH_DAYS * DateTimes.MICROS_PER_DAY;

  private final boolean zoned;

  TimestampType(Kind kind, Identity identity, String... names) {
    super(kind, identity, names);
    zoned = kind == Kind.TIMESTAMPTZ;
  }

  @Override
  public SqlType modified(List<Integer> arguments) {
    onlyModifier(arguments, "precision", 0, 6);
    return type();
  }

  @Override
  public String standardName(SqlType type) {
    return zoned ? "timestamp with time zone" : "timestamp without time zone";
  }

  @Override
  public long toLong(Object value, SqlType type) {
    return DateTimes.micros(value);
  }

  @Override
  public Object fromLong(long value, SqlType type) {
    LocalDateTime local = DateTimes.timestamp(value);
    return zoned ? local.toInstant(ZoneOffset.UTC) : local;
  }

  @Override
  public long memoryBytes(Object value) {
    return zoned ? 40 : 72;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return DateTimes.parse(text, type());
  }

  @Override
  public String text(Object value, TypeContext context) {
    LocalDateTime local = DateTimes.timestamp(DateTimes.micros(value));
    return local.toLocalDate()
        + " "
        + DateTimes.clockText(local.toLocalTime().toNanoOfDay() / 1000)
        + (zoned ? "+00" : "");
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return ByteBuffer.allocate(8).putLong(DateTimes.micros(value) - EPOCH_MICROS).array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return fromLong(Math.addExact(in.getLong(), EPOCH_MICROS), type());
  }

  @Override
  public Jdbc jdbc() {
    return zoned
        ? new Jdbc(java.sql.Types.TIMESTAMP_WITH_TIMEZONE, OffsetDateTime.class, 29)
        : new Jdbc(java.sql.Types.TIMESTAMP, java.sql.Timestamp.class, 26);
  }

  /// An integer counts microseconds since 1970.
  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isDateTime() || source.isInteger()
        ? Conversion.explicit(
            (value, _) ->
                fromLong(value instanceof Long micros ? micros : DateTimes.micros(value), type()))
        : null;
  }
}
