package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.mcap.message.DecodeException;
import dev.varve.mcap.message.Decoder;
import dev.varve.mcap.message.Field;
import dev.varve.mcap.message.JsonDecoder;
import dev.varve.sql.ingest.ByteRange;
import dev.varve.sql.ingest.Channel;
import dev.varve.sql.ingest.Cutter;
import dev.varve.sql.ingest.Origin;
import dev.varve.sql.ingest.Reading;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Decodes messages into rows.
///
/// @threads one at a time
final class Readings {
  private static final int CACHED_NAMES_MAX = 4096;
  private static final int CACHED_CHARS_MAX = 100;
  private static final int TEXT_BYTES_MAX = 64 << 10;
  private static final long SECONDS_MAX = 100_000_000_000L;
  private static final Pattern NO_TEXT = Pattern.compile("^\\s*+\\{|[\\p{Cc}&&\\S]");
  private static final DateTimeFormatter ISO_TIME =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
          .appendPattern("[ ][XXXXX][X]")
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  private final @Nullable String timeField;
  private final long rowBytesMax;
  private final SparkplugNodes sparkplug;
  private final Tally tally;
  private final Map<String, String> names = new HashMap<>();

  /// @param rowBytesMax bounds the values of a message that are not bytes, since only those stream
  Readings(@Nullable String timeField, long rowBytesMax, SparkplugNodes sparkplug, Tally tally) {
    this.timeField = timeField == null ? null : Origin.RECORDER.name(timeField);
    this.rowBytesMax = rowBytesMax;
    this.sparkplug = sparkplug;
    this.tally = tally;
  }

  private String name(String path) {
    if (names.size() == CACHED_NAMES_MAX) {
      names.clear();
    }
    return path.length() > CACHED_CHARS_MAX
        ? Origin.RECORDER.name(path)
        : names.computeIfAbsent(path, Origin.RECORDER::name);
  }

  /// A message that cannot be decoded is kept in the column `raw`.
  Reading of(String table, Message message) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put(Reading.TOPIC, message.topic);
    Instant time = message.time;
    Decoder decoder = message.feed.decoder();
    String problem = decoder == null ? null : decode(decoder, message, fields);
    if (problem != null) {
      tally.undecoded(message.topic + ": " + problem + "; the column raw has the bytes");
    }
    if (decoder == null || problem != null) {
      Cutter.addWhole(message.payload, message.feed.channel(), fields);
    } else if (timeField != null) {
      Instant own = takeTime(timeField, fields);
      if (own == null) {
        tally.undecoded(
            message.topic + ": " + timeField + " is no time, so the arrival time is used");
      } else {
        time = own;
      }
    }
    if (!time.equals(message.time)
        || time.get(ChronoField.NANO_OF_SECOND) % 1000 != 0
        || (decoder != null && !(decoder instanceof JsonDecoder))) {
      fields.put(Reading.LOG_TIME, ChronoUnit.NANOS.between(Instant.EPOCH, message.time));
    }
    return new Reading(table, time, fields);
  }

  /// Adds the fields and the template, or returns why that is impossible.
  private @Nullable String decode(Decoder decoder, Message message, Map<String, Object> fields) {
    ByteBuffer payload = message.payload;
    boolean isJson = decoder instanceof JsonDecoder;
    if (isJson && payload.limit() > rowBytesMax) {
      return tooLarge();
    }
    Cutter holes = new Cutter(payload, message.feed.channel());
    Map<Field, Object> decoded;
    try {
      decoded = decoder.decode(holes);
    } catch (DecodeException e) {
      return isJson
          ? decodeOther(message, fields, String.valueOf(e.getMessage()))
          : String.valueOf(e.getMessage());
    }
    if (!isJson && decoded.values().stream().mapToLong(Readings::heldBytes).sum() > rowBytesMax) {
      return tooLarge();
    }
    decoded.forEach((field, value) -> fields.put(field.path(), value));
    holes.addTo(fields);
    return null;
  }

  private String tooLarge() {
    return "its values exceed " + rowBytesMax + " bytes";
  }

  private static long heldBytes(Object value) {
    return switch (value) {
      case String text -> text.length();
      case Json json -> json.text().length();
      case ArrayValue array -> Values.size(array);
      default -> 0;
    };
  }

  /// Reads a payload that is not JSON. It stays in `raw` too.
  private @Nullable String decodeOther(
      Message message, Map<String, Object> fields, String problem) {
    byte[] payload = StreamedBytes.whole(ByteRange.of(message.payload));
    Decoder node = sparkplug.decoder(message.topic);
    String whole = node == null ? new String(payload, UTF_8) : "";
    if (node == null && !Arrays.equals(whole.getBytes(UTF_8), payload)) {
      return "the payload is not UTF-8";
    }
    String text = LooseJson.unterminated(whole);
    Channel.Stored channel = message.feed.channel();
    try {
      (node != null
              ? node.decode(payload)
              : Feed.JSON.decode(LooseJson.repair(text).getBytes(UTF_8)))
          .forEach((field, value) -> fields.put(field.path(), value));
      channel = node != null ? message.feed.encodedAs("sparkplug_b") : channel;
    } catch (DecodeException e) {
      if (text.isEmpty() || payload.length > TEXT_BYTES_MAX || NO_TEXT.matcher(text).find()) {
        return node != null ? String.valueOf(e.getMessage()) : problem;
      }
      fields.put("", text);
      channel = message.feed.encodedAs("text");
    }
    Cutter.addWhole(message.payload, channel, fields);
    return null;
  }

  /// Returns the path of the first field with a name, or that name.
  private String path(String name, Map<String, Object> fields) {
    return fields.keySet().stream()
        .filter(path -> name(path).equals(name))
        .findFirst()
        .orElse(name);
  }

  /// Removes the time from the fields, unless it is a ROS time. Returns null if there is none.
  private @Nullable Instant takeTime(String name, Map<String, Object> fields) {
    try {
      String path = path(name, fields);
      Instant time =
          switch (fields.get(path)) {
            case String text -> parse(text);
            case Number number -> sinceEpoch(new BigDecimal(number.toString()));
            case null, default -> null;
          };
      if (time != null && Math.abs(time.getEpochSecond()) < SECONDS_MAX) {
        Cutter.remove(path, fields);
        return time;
      }
      return fields.get(path(name + "_sec", fields)) instanceof Number seconds
              && fields.get(path(name + "_nanosec", fields)) instanceof Number nanos
              && Math.abs(seconds.doubleValue()) < SECONDS_MAX
          ? Instant.ofEpochSecond(seconds.longValue(), nanos.longValue())
          : null;
    } catch (DateTimeException | ArithmeticException | NumberFormatException _) {
      return null;
    }
  }

  /// A time without a zone is in that of the machine, which is next to its sender.
  private static Instant parse(String text) {
    if (text.matches("\\d{9,19}(\\.\\d{1,9})?")) {
      return sinceEpoch(new BigDecimal(text));
    }
    TemporalAccessor time =
        ISO_TIME.parseBest(
            text.replaceFirst("^(.{10}) ", "$1T"), OffsetDateTime::from, LocalDateTime::from);
    return time instanceof LocalDateTime local
        ? local.atZone(ZoneId.systemDefault()).toInstant()
        : Instant.from(time);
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
