package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.mcap.message.DecodeException;
import dev.varve.mcap.message.Decoder;
import dev.varve.mcap.message.Field;
import dev.varve.mcap.message.JsonDecoder;
import dev.varve.mcap.sparkplug.EdgeNodes;
import dev.varve.mcap.sparkplug.Sample;
import dev.varve.mcap.sparkplug.Topic;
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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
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

  /// Marks a row with further samples of a message that another row keeps.
  private static final byte[] NO_TEMPLATE = {};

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
  private final EdgeNodes sparkplug;
  private final Tally tally;
  private final Map<String, String> names = new HashMap<>();

  /// @param rowBytesMax bounds the values of a message that are not bytes, since only those stream
  Readings(@Nullable String timeField, long rowBytesMax, EdgeNodes sparkplug, Tally tally) {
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

  /// Returns a message's rows, or none if it was only overheard. A message that cannot be decoded
  /// is kept in the column `raw`.
  List<Reading> of(String table, Message message) {
    if (message.afterLoss) {
      sparkplug.forgetAll();
    }
    Decoder decoder = message.feed.decoder();
    if (decoder == null) {
      return message.overheard ? List.of() : List.of(whole(table, message, message.feed.channel()));
    }
    // No Sparkplug payload starts with a brace, but some devices send JSON under its topics.
    boolean isObject = message.payload.hasRemaining() && message.payload.get(0) == '{';
    Topic node = isObject ? null : Topic.parse(message.topic);
    Channel.Stored channel =
        node == null ? message.feed.channel() : message.feed.encodedAs(Channel.SPARKPLUG);
    String problem;
    try {
      List<Sample> samples = node == null ? null : sparkplug.accept(node, message.payload.slice());
      if (message.overheard) {
        return List.of();
      }
      return samples == null
          ? List.of(single(table, message, decoder))
          : rows(table, message, channel, samples);
    } catch (DecodeException e) {
      problem = e.getMessage();
    } catch (RuntimeException | StackOverflowError e) {
      // The source would send the message again after a restart.
      problem = "its decoder failed with " + e;
    }
    if (message.overheard) {
      return List.of();
    }
    tally.undecoded(message.topic + ": " + problem + "; the column raw has the bytes");
    return List.of(whole(table, message, channel));
  }

  private static Reading whole(String table, Message message, Channel.Stored channel) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put(Reading.TOPIC, message.topic);
    Cutter.addWhole(message.payload, channel, fields);
    return row(table, message, message.time, fields);
  }

  private static Reading row(
      String table, Message message, Instant time, Map<String, Object> fields) {
    Decoder decoder = message.feed.decoder();
    if (!time.equals(message.time)
        || time.get(ChronoField.NANO_OF_SECOND) % 1000 != 0
        || (decoder != null && !(decoder instanceof JsonDecoder))) {
      fields.put(Reading.LOG_TIME, ChronoUnit.NANOS.between(Instant.EPOCH, message.time));
    }
    return new Reading(table, time, fields);
  }

  /// The newest row keeps the payload, because retention deletes it last.
  private List<Reading> rows(
      String table, Message message, Channel.Stored channel, List<Sample> samples) {
    List<Reading> rows = new ArrayList<>();
    boolean untimed = false;
    for (Sample sample : samples) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put(Reading.TOPIC, message.topic);
      fields.putAll(sample.values());
      Instant time = sample.millis() == null ? null : Instant.ofEpochMilli(sample.millis());
      // The payload's own timestamp is only the time of sending.
      if (timeField != null && (time == null || path(timeField, fields).startsWith("/"))) {
        Instant named = takeTime(timeField, fields);
        time = named != null ? named : time;
        untimed |= time == null;
      }
      fields.put(Reading.MESSAGE, NO_TEMPLATE);
      rows.add(row(table, message, time == null ? message.time : time, fields));
    }
    if (untimed) {
      countUntimed(message);
    }
    Reading newest = rows.stream().max(Comparator.comparing(Reading::time)).orElseThrow();
    Cutter.addWhole(message.payload, channel, newest.fields());
    return rows;
  }

  private void countUntimed(Message message) {
    tally.undecoded(message.topic + ": " + timeField + " is no time, so the arrival time is used");
  }

  private Reading single(String table, Message message, Decoder decoder) throws DecodeException {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put(Reading.TOPIC, message.topic);
    Instant time = message.time;
    String problem = decode(decoder, message, fields);
    if (problem != null) {
      throw new DecodeException(problem);
    } else if (timeField != null) {
      Instant own = takeTime(timeField, fields);
      if (own == null) {
        countUntimed(message);
      } else {
        time = own;
      }
    }
    return row(table, message, time, fields);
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

  static long heldBytes(Object value) {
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
    String whole = new String(payload, UTF_8);
    if (!Arrays.equals(whole.getBytes(UTF_8), payload)) {
      return "the payload is not UTF-8";
    }
    String text = LooseJson.unterminated(whole);
    Channel.Stored channel = message.feed.channel();
    try {
      Feed.JSON
          .decode(LooseJson.repair(text).getBytes(UTF_8))
          .forEach((field, value) -> fields.put(field.path(), value));
    } catch (DecodeException _) {
      if (text.isEmpty() || payload.length > TEXT_BYTES_MAX || NO_TEXT.matcher(text).find()) {
        return problem;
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
