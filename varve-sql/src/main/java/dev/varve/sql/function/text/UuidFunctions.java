package dev.varve.sql.function.text;

import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.DateTimes;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Functions that make and read UUIDs, including those of the extension `uuid-ossp`.
final class UuidFunctions {
  private static final SecureRandom RANDOM = new SecureRandom();

  /// The microseconds from 1582-10-15, at which the time of a version 1 UUID starts, to 1970.
  private static final long GREGORIAN_MICROS = 141_427 * DateTimes.MICROS_PER_DAY;

  /// The time of the last version 7 UUID, in 4,096ths of a millisecond.
  private static final AtomicLong LAST_TICK = new AtomicLong();

  /// The time of the last version 1 UUID, in units of 100 ns.
  private static final AtomicLong LAST_TIME = new AtomicLong();

  /// Marks the node of a version 1 UUID as no real network address.
  private static final long MULTICAST = 3L << 40;

  private UuidFunctions() {}

  static void addTo(Builtins table) {
    table.add("gen_random_uuid uuidv4 uuid_generate_v4() uuid", _ -> UUID.randomUUID(), VOLATILE);
    table.add("uuidv7(interval?) uuid", UuidFunctions::timeOrdered, VOLATILE);
    table.add(
        "uuid_extract_version(uuid) smallint",
        a -> a.get(0) instanceof UUID id && id.variant() == 2 ? (long) id.version() : null);
    table.add("uuid_extract_timestamp(uuid) timestamptz", a -> timestamp((UUID) a.get(0)));
    table.add("uuid_generate_v1 uuid_generate_v1mc() uuid", _ -> gregorian(), VOLATILE);
    table.add("uuid_generate_v3(uuid, text) uuid", a -> named(a, "MD5", 3));
    table.add("uuid_generate_v5(uuid, text) uuid", a -> named(a, "SHA-1", 5));
    table.add("uuid_nil() uuid", _ -> new UUID(0, 0));
    Map.of("dns", 0, "url", 1, "oid", 2, "x500", 4)
        .forEach(
            (name, digit) ->
                table.add(
                    "uuid_ns_" + name + "() uuid",
                    _ -> UUID.fromString("6ba7b81" + digit + "-9dad-11d1-80b4-00c04fd430c8")));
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
        withVariant(RANDOM.nextLong()));
  }

  /// Returns a version 1 UUID with a random node.
  private static UUID gregorian() {
    long now = 10 * (DateTimes.micros(Instant.now()) + GREGORIAN_MICROS);
    long time = LAST_TIME.updateAndGet(last -> Math.max(last + 1, now));
    return new UUID(
        time << 32 | (time >>> 16 & 0xffff0000L) | 0x1000 | time >>> 48,
        withVariant(RANDOM.nextLong() | MULTICAST));
  }

  private static UUID named(Arguments a, String algorithm, int version) {
    UUID space = (UUID) a.get(0);
    byte[] name = a.text(1).getBytes(UTF_8);
    byte[] input =
        ByteBuffer.allocate(16 + name.length)
            .putLong(space.getMostSignificantBits())
            .putLong(space.getLeastSignificantBits())
            .put(name)
            .array();
    ByteBuffer hash = ByteBuffer.wrap(BytesFunctions.digest(algorithm, input));
    return new UUID(
        (hash.getLong() & ~0xf000L) | (long) version << 12, withVariant(hash.getLong()));
  }

  private static long withVariant(long bits) {
    return (bits & -1L >>> 2) | Long.MIN_VALUE;
  }

  private static @Nullable Object timestamp(UUID id) {
    if (id.variant() != 2 || (id.version() != 1 && id.version() != 7)) {
      return null;
    }
    return SqlType.TIMESTAMPTZ.fromLong(
        id.version() == 7
            ? (id.getMostSignificantBits() >>> 16) * 1000
            : id.timestamp() / 10 - GREGORIAN_MICROS);
  }
}
