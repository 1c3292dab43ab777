package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.mcap.message.DecodeException;
import dev.varve.mcap.message.Decoder;
import dev.varve.mcap.message.Field;
import dev.varve.mcap.message.JsonDecoder;
import dev.varve.sql.ingest.Reading;
import dev.varve.sql.syntax.Parser;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Decodes messages, and names their tables and columns.
///
/// @threads one at a time
final class Readings {
  private static final Pattern PUNCTUATION = Pattern.compile("[^\\p{L}\\p{N}]+");
  private static final int NAME_CHARS_MAX = 100;
  private static final int CACHED_NAMES_MAX = 4096;
  private static final long EXACT_MAX = 1L << 53;
  private static final long SECONDS_MAX = 100_000_000_000L;

  private final @Nullable String table;
  private final @Nullable String timeField;
  private final Tally tally;
  private final Map<String, String> names = new HashMap<>();

  Readings(@Nullable String table, @Nullable String timeField, Tally tally) {
    this.table = table;
    this.timeField = timeField == null ? null : plain(timeField);
    this.tally = tally;
  }

  /// Returns a name that needs no quotes, if it is ASCII: `/Left/imu` becomes `left_imu`.
  static String plain(String path) {
    String name =
        PUNCTUATION.matcher(path.toLowerCase(Locale.ROOT)).replaceAll("_").replaceAll("^_|_$", "");
    int excess = name.codePointCount(0, name.length()) - NAME_CHARS_MAX;
    name = excess > 0 ? name.substring(name.offsetByCodePoints(0, excess)) : name;
    if (name.isEmpty()) {
      return "value";
    }
    name = Character.isDigit(name.charAt(0)) ? "_" + name : name;
    return name.chars().anyMatch(c -> c > 127) || Parser.quote(name).equals(name)
        ? name
        : name + "_";
  }

  private String name(String path) {
    if (names.size() == CACHED_NAMES_MAX) {
      names.clear();
    }
    return path.length() > NAME_CHARS_MAX
        ? plain(path)
        : names.computeIfAbsent(path, Readings::plain);
  }

  /// A message that cannot be decoded is kept in the column `raw`.
  Reading of(Message message) {
    String target = table != null ? table : name(message.topic);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("topic", message.topic);
    Decoder decoder = message.decoder;
    String problem = decoder == null ? null : decode(decoder, message.payload, fields);
    if (decoder == null || problem != null) {
      if (problem != null) {
        tally.undecoded(message.topic + ": " + problem + "; the column raw has the bytes");
      }
      return new Reading(
          target, message.time, Map.of("topic", message.topic, "raw", message.payload));
    }
    Instant time = timeField == null ? message.time : takeTime(timeField, fields);
    if (time == null) {
      tally.undecoded(
          message.topic + ": " + timeField + " is no time, so the arrival time is used");
    }
    return new Reading(target, time == null ? message.time : time, fields);
  }

  /// Returns null, or why the payload cannot be decoded.
  private @Nullable String decode(Decoder decoder, byte[] payload, Map<String, Object> fields) {
    boolean isJson = decoder instanceof JsonDecoder;
    if (isJson && !Arrays.equals(new String(payload, UTF_8).getBytes(UTF_8), payload)) {
      return "the payload is not UTF-8";
    }
    try {
      for (Map.Entry<Field, Object> field : decoder.decode(payload).entrySet()) {
        Object value = field.getValue();
        if (isJson && value instanceof BigDecimal number) {
          value = jsonNumber(number);
          if (value instanceof Double rounded && rounded.isInfinite()) {
            return "a number is out of range";
          }
        }
        String name = name(field.getKey().path());
        String free = name;
        for (int n = 2; fields.putIfAbsent(free, value) != null; n++) {
          free = name + "_" + n;
        }
      }
      return null;
    } catch (DecodeException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// JSON does not tell 21 from 21.0, so a number is a float unless that would change an integer.
  /// Devices then agree on a column's type, and no table is rewritten when a fraction arrives.
  private static Object jsonNumber(BigDecimal number) {
    double rounded = number.doubleValue();
    if (number.scale() != 0 || Math.abs(rounded) < EXACT_MAX) {
      return rounded;
    }
    return number.unscaledValue().bitLength() < Long.SIZE ? (Object) number.longValue() : number;
  }

  /// Removes the time from the fields, unless it is a ROS time. Returns null if there is none.
  private static @Nullable Instant takeTime(String name, Map<String, Object> fields) {
    try {
      Instant time =
          switch (fields.get(name)) {
            case String text -> OffsetDateTime.parse(text.replace(' ', 'T')).toInstant();
            case Number number -> sinceEpoch(new BigDecimal(number.toString()));
            case null, default -> null;
          };
      if (time != null && Math.abs(time.getEpochSecond()) < SECONDS_MAX) {
        fields.remove(name);
        return time;
      }
      return fields.get(name + "_sec") instanceof Number seconds
              && fields.get(name + "_nanosec") instanceof Number nanos
              && Math.abs(seconds.doubleValue()) < SECONDS_MAX
          ? Instant.ofEpochSecond(seconds.longValue(), nanos.longValue())
          : null;
    } catch (DateTimeException | ArithmeticException | NumberFormatException _) {
      return null;
    }
  }

  /// Takes the largest of seconds, ms, µs and ns that gives a time before the year 5138.
  private static Instant sinceEpoch(BigDecimal number) {
    BigDecimal seconds = number;
    for (int i = 0; i < 3 && Math.abs(seconds.doubleValue()) >= SECONDS_MAX; i++) {
      seconds = seconds.movePointLeft(3);
    }
    long whole = seconds.toBigInteger().longValueExact();
    return Instant.ofEpochSecond(
        whole, seconds.subtract(BigDecimal.valueOf(whole)).movePointRight(9).longValue());
  }
}
