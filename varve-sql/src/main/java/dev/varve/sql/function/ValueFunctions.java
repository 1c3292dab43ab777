package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.DateTimes;
import dev.varve.sql.type.SqlType;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Functions that take values of any type, and those that make UUIDs.
final class ValueFunctions {
  private static final java.security.SecureRandom RANDOM = new java.security.SecureRandom();

  /// The days from 1582-10-15, at which the time of a version 1 UUID starts, to 1970.
  private static final long GREGORIAN_DAYS = 141_427;

  /// The time of the last version 7 UUID, in 4,096ths of a millisecond.
  private static final java.util.concurrent.atomic.AtomicLong LAST_TICK =
      new java.util.concurrent.atomic.AtomicLong();

  private ValueFunctions() {}

  static void addTo(Builtins table) {
    table.add(
        "num_nonnulls(any) integer", a -> Builtins.present(a).count(), VARIADIC, ACCEPTS_NULL);
    table.add(
        "num_nulls(any) integer",
        a -> a.count() - Builtins.present(a).count(),
        VARIADIC,
        ACCEPTS_NULL);
    table.add("gen_random_uuid uuidv4() uuid", _ -> UUID.randomUUID(), VOLATILE);
    table.add("uuidv7(interval?) uuid", ValueFunctions::timeOrdered, VOLATILE);
    table.add(
        "uuid_extract_version(uuid) smallint",
        a -> a.get(0) instanceof UUID id && id.variant() == 2 ? (long) id.version() : null);
    table.add("uuid_extract_timestamp(uuid) timestamptz", a -> timestamp((UUID) a.get(0)));
  }

  /// Returns a version 7 UUID. Those of one process ascend.
  private static Object timeOrdered(Arguments a) {
    long micros = DateTimes.micros(Instant.now());
    long now = micros / 1000 * 4096 + micros % 1000 * 4096 / 1000;
    long tick = LAST_TICK.updateAndGet(last -> Math.max(last + 1, now));
    Object time = Instant.ofEpochMilli(tick >> 12);
    if (a.count() > 0) {
      time = Arithmetic.apply('+', time, a.get(0), SqlType.TIMESTAMPTZ);
    }
    return new UUID(
        ((Instant) time).toEpochMilli() << 16 | 0x7000 | (tick & 0xfff),
        RANDOM.nextLong() >>> 2 | Long.MIN_VALUE);
  }

  private static @Nullable Object timestamp(UUID id) {
    if (id.variant() != 2 || (id.version() != 1 && id.version() != 7)) {
      return null;
    }
    return SqlType.TIMESTAMPTZ.fromLong(
        id.version() == 7
            ? (id.getMostSignificantBits() >>> 16) * 1000
            : id.timestamp() / 10 - GREGORIAN_DAYS * DateTimes.MICROS_PER_DAY);
  }
}
