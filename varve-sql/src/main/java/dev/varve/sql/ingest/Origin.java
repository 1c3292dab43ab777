package dev.varve.sql.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.syntax.Parser;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/// Where readings come from, which decides the names of their tables and columns.
public enum Origin {
  /// The line protocol. Names stay as they are unless they are too long, and new tables
  /// deduplicate.
  LINES,
  /// A broker or a bridge.
  RECORDER,
  /// A file.
  IMPORT;

  private static final Pattern PUNCTUATION = Pattern.compile("[^\\p{L}\\p{N}]+");
  private static final Pattern NOT_ASCII = Pattern.compile("[^a-z0-9]+");
  private static final int NAME_CHARS_MAX = 100;
  private static final int SQL_NAME_CHARS_MAX = 128;

  /// Returns a name that needs no quotes, if it is ASCII: `/Left/imu` becomes `left_imu`.
  public String name(String path) {
    if (this == LINES) {
      return shorten(path);
    }
    String name = stem(path);
    return name.chars().anyMatch(c -> c > 127) || Parser.quote(name).equals(name)
        ? name
        : name + "_";
  }

  /// Returns a further choice of name, from 2 on.
  public String name(String path, int choice) {
    return (this == IMPORT ? stem(path) : name(path)) + "_" + choice;
  }

  /// Replaces the end of a name that SQL would reject with a hash of the whole.
  static String shorten(String name) {
    if (name.length() <= SQL_NAME_CHARS_MAX) {
      return name;
    }
    int end = NAME_CHARS_MAX - (Character.isLowSurrogate(name.charAt(NAME_CHARS_MAX)) ? 1 : 0);
    UUID hash = UUID.nameUUIDFromBytes(name.getBytes(UTF_8));
    return name.substring(0, end) + "_" + HexFormat.of().toHexDigits(hash.getMostSignificantBits());
  }

  private String stem(String path) {
    String name =
        (this == IMPORT ? NOT_ASCII : PUNCTUATION)
            .matcher(path.toLowerCase(Locale.ROOT))
            .replaceAll("_");
    name = name.startsWith("_") ? name.substring(1) : name;
    name = name.endsWith("_") ? name.substring(0, name.length() - 1) : name;
    int excess = name.codePointCount(0, name.length()) - NAME_CHARS_MAX;
    name = excess > 0 ? name.substring(name.offsetByCodePoints(0, excess)) : name;
    return name.isEmpty() ? "value" : Character.isDigit(name.charAt(0)) ? "_" + name : name;
  }
}
