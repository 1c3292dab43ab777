package dev.varve.server.http.influx;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.ingest.Origin;
import dev.varve.sql.ingest.Reading;
import dev.varve.sql.ingest.SeriesWriter;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// Parses `measurement[,tag=value...] field=value[,field=value...] [timestamp]`.
final class Line {
  static final int NAME_CHARS_MAX = 4096;
  private static final String NAME_ESCAPES = ",= ";

  /// The line is malformed.
  static final class Invalid extends Exception {
    private static final long serialVersionUID = 1;

    Invalid(String reason) {
      super(reason, null, false, false);
    }
  }

  private final byte[] text;
  private final int end;
  private int position;

  /// As in InfluxDB, a backslash is not escaped outside a string, so no name or tag can end in one.
  static Reading parse(byte[] text, int start, int end, long unitNanos, ArrivalTimes untimed)
      throws Invalid {
    return new Line(text, start, end).parse(unitNanos, untimed);
  }

  /// Returns whether InfluxDB skips a byte at the start of a line, of its fields and of its time.
  static boolean isBlank(byte next) {
    return next == ' ' || next == '\t' || next == 0;
  }

  private Line(byte[] text, int start, int end) {
    this.text = text;
    position = start;
    int last = end;
    while (last > start && (isBlank(text[last - 1]) || text[last - 1] == '\r')) {
      last--;
    }
    this.end = last;
  }

  private Reading parse(long unitNanos, ArrivalTimes untimed) throws Invalid {
    String table = Origin.LINES.name(name(", ", "measurement"));
    Map<String, Object> fields = new LinkedHashMap<>();
    int series = table.hashCode();
    while (take(',')) {
      String key = key("tag key");
      byte[] value = token(", ", NAME_ESCAPES);
      if (value.length == 0) {
        throw new Invalid("tag " + key + " has no value");
      } else if (fields.containsKey(key)) {
        throw new Invalid("the tag " + key + " appears twice");
      }
      put(fields, key, textOrBytes(value));
      series += key.hashCode() ^ Arrays.hashCode(value);
    }
    Set<String> tags = Set.copyOf(fields.keySet());
    if (!takeSpaces()) {
      throw new Invalid("expected a space and then fields");
    }
    do {
      String key = key("field key");
      Object value = take('"') ? string() : scalar(key);
      // Of repeated fields, the last one counts.
      Object tag = tags.contains(key) ? fields.get(key) : null;
      tag = tag instanceof Reading.TagAndField both ? both.tag() : tag;
      put(fields, key, tag == null ? value : new Reading.TagAndField(tag, value));
    } while (take(','));
    Instant time = takeSpaces() ? time(unitNanos) : untimed.next(series);
    if (position < end) {
      throw new Invalid("unexpected text at the end");
    }
    return new Reading(table, time, fields, tags);
  }

  private static void put(Map<String, Object> fields, String key, Object value) throws Invalid {
    fields.put(key, value);
    if (fields.size() >= SeriesWriter.COLUMNS_MAX) {
      throw new Invalid("more than " + (SeriesWriter.COLUMNS_MAX - 1) + " tags and fields");
    }
  }

  private String key(String what) throws Invalid {
    String key = name(",= ", what);
    if (!take('=')) {
      throw new Invalid("expected = after the " + what + " " + key);
    }
    return key;
  }

  private String name(String delimiters, String what) throws Invalid {
    byte[] bytes = token(delimiters, NAME_ESCAPES);
    String name = textOrBytes(bytes) instanceof String valid ? valid : escaped(bytes);
    if (name.isEmpty() || name.length() > NAME_CHARS_MAX) {
      throw new Invalid("a " + what + " must have 1 to " + NAME_CHARS_MAX + " characters");
    }
    return name.replace("\0", "\\x00");
  }

  /// Spells a name that is not UTF-8 in ASCII.
  private static String escaped(byte[] bytes) {
    StringBuilder name = new StringBuilder();
    for (int i = 0; i < Math.min(bytes.length, NAME_CHARS_MAX + 1); i++) {
      name.append(bytes[i] < 0 ? "\\x" + HexFormat.of().toHexDigits(bytes[i]) : (char) bytes[i]);
    }
    return name.toString();
  }

  /// InfluxDB stores any bytes, but a text must be UTF-8.
  private static Object textOrBytes(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    return text.indexOf('\uFFFD') < 0 || Arrays.equals(text.getBytes(UTF_8), bytes) ? text : bytes;
  }

  private Object string() throws Invalid {
    Object value = textOrBytes(token("\"", "\"\\"));
    if (!take('"')) {
      throw new Invalid("a string has no closing quote");
    }
    return value;
  }

  /// Reads up to a delimiter. A backslash before any character but those in `escaped` stays.
  private byte[] token(String delimiters, String escaped) {
    int start = position;
    int escapes = 0;
    for (; position < end && delimiters.indexOf(text[position]) < 0; position++) {
      if (isEscape(position, escaped)) {
        position++;
        escapes++;
      }
    }
    byte[] bytes = new byte[position - start - escapes];
    for (int from = start, to = 0; from < position; from++) {
      from += escapes > 0 && isEscape(from, escaped) ? 1 : 0;
      bytes[to++] = text[from];
    }
    return bytes;
  }

  private boolean isEscape(int at, String escaped) {
    return text[at] == '\\' && at + 1 < end && escaped.indexOf(text[at + 1]) >= 0;
  }

  private String word() {
    int start = position;
    while (position < end && text[position] != ',' && text[position] != ' ') {
      position++;
    }
    return new String(text, start, position - start, ISO_8859_1);
  }

  private Object scalar(String key) throws Invalid {
    String word = word();
    try {
      return switch (word) {
        case "t", "T", "true", "True", "TRUE" -> true;
        case "f", "F", "false", "False", "FALSE" -> false;
        default -> number(word);
      };
    } catch (NumberFormatException _) {
      throw new Invalid("field " + key + " is not a number in range, a boolean or a quoted string");
    }
  }

  private static Object number(String word) {
    if (word.endsWith("i")) {
      return Long.parseLong(word, 0, word.length() - 1, 10);
    } else if (word.endsWith("u")) {
      long bits = Long.parseUnsignedLong(word, 0, word.length() - 1, 10);
      return bits >= 0 ? (Object) bits : new BigDecimal(Long.toUnsignedString(bits));
    }
    // Java also reads NaN, hexadecimal numbers and suffixes such as 1d.
    for (int i = 0; i < word.length(); i++) {
      if ("0123456789.-+eE".indexOf(word.charAt(i)) < 0) {
        throw new NumberFormatException();
      }
    }
    double value = Double.parseDouble(word);
    if (Double.isInfinite(value)) {
      throw new NumberFormatException();
    }
    return value;
  }

  private Instant time(long unitNanos) throws Invalid {
    try {
      long count = Long.parseLong(word());
      long unit = unitNanos;
      if (unit == LineProtocol.AUTOMATIC) {
        long billions = Math.abs(count / 1_000_000_000);
        unit =
            billions < 5
                ? 1_000_000_000
                : billions < 5_000 ? 1_000_000 : billions < 5_000_000 ? 1_000 : 1;
      }
      return Instant.EPOCH.plusNanos(Math.multiplyExact(count, unit));
    } catch (NumberFormatException | ArithmeticException _) {
      throw new Invalid("the timestamp is not an integer within the years 1677 to 2262");
    }
  }

  private boolean take(char expected) {
    boolean found = position < end && text[position] == expected;
    position += found ? 1 : 0;
    return found;
  }

  private boolean takeSpaces() {
    int start = position;
    while (position < end
        && (position == start ? text[position] == ' ' : isBlank(text[position]))) {
      position++;
    }
    return position > start;
  }
}
