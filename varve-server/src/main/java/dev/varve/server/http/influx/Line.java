package dev.varve.server.http.influx;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.ingest.Reading;
import dev.varve.sql.ingest.SeriesWriter;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// Parses `measurement[,tag=value...] field=value[,field=value...] [timestamp]`.
final class Line {
  static final int NAME_CHARS_MAX = 255;
  private static final int NUMBER_CHARS_MAX = 400;

  /// The line is malformed.
  static final class Invalid extends Exception {
    private static final long serialVersionUID = 1;

    Invalid(String reason) {
      super(reason, null, false, false);
    }
  }

  private final byte[] text;
  private final int end;
  private final String nameEscapes;
  private int position;

  /// As in InfluxDB, a backslash is not escaped outside a string, so no name or tag can end in one.
  /// Some clients write two there, so a line that is valid in that way is read in that way.
  static Reading parse(byte[] text, int start, int end, long unitNanos, ArrivalTimes untimed)
      throws Invalid {
    for (int i = start + 2; i < end && text[i] != '"'; i++) {
      if (text[i - 1] == '\\' && text[i - 2] == '\\' && ",= ".indexOf(text[i]) >= 0) {
        try {
          return new Line(text, start, end, ",= \\").parse(unitNanos, untimed);
        } catch (Invalid _) {
          break;
        }
      }
    }
    return new Line(text, start, end, ",= ").parse(unitNanos, untimed);
  }

  private Line(byte[] text, int start, int end, String nameEscapes) {
    this.nameEscapes = nameEscapes;
    this.text = text;
    position = start;
    int last = end;
    while (last > start && " \t\r".indexOf(text[last - 1]) >= 0) {
      last--;
    }
    this.end = last;
  }

  private Reading parse(long unitNanos, ArrivalTimes untimed) throws Invalid {
    String table = name(", ", "measurement");
    Map<String, Object> fields = new LinkedHashMap<>();
    while (take(',')) {
      String key = key("tag key");
      String value = token(", ", nameEscapes);
      if (value.isEmpty()) {
        throw new Invalid("tag " + key + " has no value");
      }
      put(fields, key, value);
    }
    int series = 31 * table.hashCode() + fields.hashCode();
    Set<String> tags = Set.copyOf(fields.keySet());
    if (!takeSpaces()) {
      throw new Invalid("expected a space and then fields");
    }
    do {
      String key = key("field key");
      put(fields, key, take('"') ? string() : scalar(key));
    } while (take(','));
    Instant time = takeSpaces() ? time(unitNanos) : untimed.next(series);
    if (position < end) {
      throw new Invalid("unexpected text at the end");
    }
    return new Reading(table, time, fields, tags);
  }

  private static void put(Map<String, Object> fields, String key, Object value) throws Invalid {
    if (fields.put(key, value) != null) {
      throw new Invalid("the key " + key + " appears twice");
    } else if (fields.size() >= SeriesWriter.COLUMNS_MAX) {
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
    String name = token(delimiters, nameEscapes);
    if (name.isEmpty() || name.length() > NAME_CHARS_MAX) {
      throw new Invalid("a " + what + " must have 1 to " + NAME_CHARS_MAX + " characters");
    }
    for (int i = 0; i < name.length(); i++) {
      if (name.charAt(i) < ' ') {
        throw new Invalid("a " + what + " has a control character");
      }
    }
    return name;
  }

  private String string() throws Invalid {
    String value = token("\"", "\"\\");
    if (!take('"')) {
      throw new Invalid("a string has no closing quote");
    }
    return value;
  }

  /// Reads up to a delimiter. A backslash before any character but those in `escaped` stays.
  private String token(String delimiters, String escaped) throws Invalid {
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
    String token = new String(bytes, UTF_8);
    if (token.indexOf('\uFFFD') >= 0 && !Arrays.equals(token.getBytes(UTF_8), bytes)) {
      throw new Invalid("the text is not UTF-8");
    }
    return token;
  }

  private boolean isEscape(int at, String escaped) {
    return text[at] == '\\' && at + 1 < end && escaped.indexOf(text[at + 1]) >= 0;
  }

  private String word() {
    int start = position;
    while (position < end && text[position] != ',' && text[position] != ' ') {
      position++;
    }
    int length = position - start;
    return new String(text, start, length > NUMBER_CHARS_MAX ? 0 : length, ISO_8859_1);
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
    while (position < end && text[position] == ' ') {
      position++;
    }
    return position > start;
  }
}
