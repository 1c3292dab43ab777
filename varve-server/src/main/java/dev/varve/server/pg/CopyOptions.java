package dev.varve.server.pg;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The options of a `COPY`.
record CopyOptions(
    Format format, byte delimiter, byte quote, byte escape, byte[] nullText, boolean header) {
  enum Format {
    TEXT,
    CSV,
    BINARY
  }

  static final byte[] SIGNATURE = "PGCOPY\n\377\r\n\0".getBytes(ISO_8859_1);

  /// `freeze` is a hint to PostgreSQL's vacuum, which `pgbench` sends.
  private static final List<String> NAMES =
      List.of("format", "delimiter", "quote", "escape", "null", "header", "encoding", "freeze");

  static CopyOptions of(Map<String, String> options) {
    for (String name : options.keySet()) {
      if (!NAMES.contains(name)) {
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "the COPY option "
                + Names.quote(name)
                + " is not supported"
                + Names.suggest(name, NAMES));
      }
    }
    String name = options.getOrDefault("format", "text").toUpperCase(Locale.ROOT);
    require(name.matches("TEXT|CSV|BINARY"), "the format must be text, csv or binary");
    require(
        options.getOrDefault("encoding", "utf8").matches("(?i)utf-?8"),
        "the encoding must be UTF8");
    Format format = Format.valueOf(name);
    boolean csv = format == Format.CSV;
    require(
        csv || !(options.containsKey("quote") || options.containsKey("escape")),
        "QUOTE and ESCAPE need the format csv");
    require(
        format != Format.BINARY
            || Collections.disjoint(options.keySet(), Set.of("delimiter", "null", "header")),
        "the format binary takes no DELIMITER, NULL or HEADER");
    byte delimiter = character(options, "delimiter", (byte) (csv ? ',' : '\t'));
    byte quote = character(options, "quote", (byte) '"');
    String nullText = options.getOrDefault("null", csv ? "" : "\\N");
    require(
        csv ? delimiter != quote : !Character.toString(delimiter).matches("[\\\\.a-z0-9]"),
        "this delimiter would be ambiguous");
    require(
        nullText
            .chars()
            .noneMatch(c -> c == delimiter || c == '\n' || c == '\r' || (csv && c == quote)),
        "NULL cannot contain the delimiter, the quote or a line break");
    return new CopyOptions(
        format,
        delimiter,
        quote,
        character(options, "escape", quote),
        nullText.getBytes(UTF_8),
        (Boolean) Casts.convert(options.getOrDefault("header", "false"), SqlType.BOOLEAN));
  }

  private static byte character(Map<String, String> options, String name, byte absent) {
    String text = options.get(name);
    require(
        text == null || text.matches("[\\p{ASCII}&&[^\\r\\n\\x00]]"),
        "the " + name + " must be one ASCII character");
    return text == null ? absent : (byte) text.charAt(0);
  }

  private static void require(boolean condition, String rule) {
    if (!condition) {
      throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "COPY: " + rule);
    }
  }
}
