package dev.varve.sql.copy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ClientText;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The options of a `COPY`.
///
/// @param defaultText the field that stands for a column's default, if any
/// @param matchesHeader whether the header must name the columns
/// @param forceQuote the positions of the columns that have this option, as for the next two
/// @param skipsErrors whether a row is skipped if one of its values does not fit its type
/// @param rounds whether Arrow values that their columns cannot hold are rounded
public record CopyOptions(
    Format format,
    byte delimiter,
    byte quote,
    byte escape,
    byte[] nullText,
    byte @Nullable [] defaultText,
    boolean header,
    boolean matchesHeader,
    Charset encoding,
    BitSet forceQuote,
    BitSet forceNull,
    BitSet forceNotNull,
    boolean skipsErrors,
    long rejectLimit,
    Verbosity verbosity,
    boolean rounds) {
  /// The values of `LOG_VERBOSITY`.
  public enum Verbosity {
    DEFAULT,
    VERBOSE,
    SILENT
  }

  /// The values of `FORMAT`.
  public enum Format {
    TEXT,
    CSV,
    BINARY,
    ARROW;

    /// Returns whether the data is not lines of text.
    public boolean isBinary() {
      return this == BINARY || this == ARROW;
    }
  }

  /// The start of the binary format.
  @SuppressWarnings("MutablePublicArray")
  public static final byte[] SIGNATURE = "PGCOPY\n\377\r\n\0".getBytes(ISO_8859_1);

  /// `freeze` is a hint to PostgreSQL's vacuum, which `pgbench` sends.
  private static final List<String> NAMES =
      List.of(
          "format",
          "delimiter",
          "quote",
          "escape",
          "null",
          "header",
          "encoding",
          "freeze",
          "default",
          "force_quote",
          "force_null",
          "force_not_null",
          "on_error",
          "reject_limit",
          "log_verbosity",
          "round");

  /// Checks the options of a statement that copies the columns with these names.
  public static CopyOptions of(Statement.Copy copy, List<String> columns, Charset ofClient) {
    Map<String, String> options = copy.options();
    for (String name :
        Stream.concat(options.keySet().stream(), copy.columnOptions().keySet().stream()).toList()) {
      if (!NAMES.contains(name)) {
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "the COPY option "
                + Names.quote(name)
                + " is not supported"
                + Names.suggest(name, NAMES));
      }
      require(
          name.startsWith("force_") != options.containsKey(name),
          name + (options.containsKey(name) ? " takes a list of columns" : " takes one value"));
    }
    String name = options.getOrDefault("format", "text").toUpperCase(Locale.ROOT);
    require(name.matches("TEXT|CSV|BINARY|ARROW"), "the format must be text, csv, binary or arrow");
    boolean hasRound = options.containsKey("round");
    require(
        !hasRound || (name.equals("ARROW") && copy.in()),
        "ROUND needs COPY FROM and the format arrow");
    require(
        !name.equals("ARROW") || options.size() == (hasRound ? 2 : 1),
        "the format arrow takes no other option than ROUND");
    Format format = Format.valueOf(name);
    boolean csv = format == Format.CSV;
    if (!csv
        && (options.containsKey("quote")
            || options.containsKey("escape")
            || !copy.columnOptions().isEmpty())) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "COPY: QUOTE, ESCAPE and FORCE need the format csv");
    }
    require(
        format != Format.BINARY
            || Collections.disjoint(
                options.keySet(), Set.of("delimiter", "null", "header", "default")),
        "the format binary takes no DELIMITER, NULL, DEFAULT or HEADER");
    byte delimiter = character(options, "delimiter", (byte) (csv ? ',' : '\t'));
    byte quote = character(options, "quote", (byte) '"');
    String nullText = options.getOrDefault("null", csv ? "" : "\\N");
    require(
        csv ? delimiter != quote : !Character.toString(delimiter).matches("[\\\\.a-z0-9]"),
        "this delimiter would be ambiguous");
    String defaultText = options.get("default");
    require(
        (nullText + (defaultText == null ? "" : defaultText))
            .chars()
            .noneMatch(c -> c == delimiter || c == '\n' || c == '\r' || (csv && c == quote)),
        "NULL and DEFAULT cannot contain the delimiter, the quote or a line break");
    require(!nullText.equals(defaultText), "NULL and DEFAULT must differ");
    String header = options.getOrDefault("header", "false");
    boolean matches = header.equalsIgnoreCase("match");
    require(copy.in() || !(matches || defaultText != null), "DEFAULT and MATCH need COPY FROM");
    Charset encoding =
        options.containsKey("encoding") ? encoding(options.get("encoding")) : ofClient;
    if (format == Format.BINARY) {
      // PostgreSQL ignores the option here, so only a conflicting one is rejected.
      require(
          encoding.equals(ofClient) || encoding.equals(UTF_8),
          "the format binary uses the client's encoding");
      encoding = ofClient;
    }
    String verbosity = options.getOrDefault("log_verbosity", "default").toUpperCase(Locale.ROOT);
    require(
        verbosity.matches("DEFAULT|VERBOSE|SILENT"),
        "LOG_VERBOSITY must be default, verbose or silent");
    boolean skipsErrors = skipsErrors(copy, format);
    return new CopyOptions(
        format,
        delimiter,
        quote,
        character(options, "escape", quote),
        nullText.getBytes(encoding),
        defaultText == null ? null : defaultText.getBytes(encoding),
        matches || (Boolean) Casts.convert(header, SqlType.BOOLEAN),
        matches,
        encoding,
        positions(copy, "force_quote", columns),
        positions(copy, "force_null", columns),
        positions(copy, "force_not_null", columns),
        skipsErrors,
        rejectLimit(options.get("reject_limit"), skipsErrors),
        Verbosity.valueOf(verbosity),
        (Boolean) Casts.convert(options.getOrDefault("round", "false"), SqlType.BOOLEAN));
  }

  private static boolean skipsErrors(Statement.Copy copy, Format format) {
    String action = copy.options().get("on_error");
    require(action == null || copy.in(), "ON_ERROR needs COPY FROM");
    require(action == null || action.matches("(?i)stop|ignore"), "ON_ERROR must be stop or ignore");
    boolean skips = "ignore".equalsIgnoreCase(action);
    if (skips && format == Format.BINARY) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR, "COPY: the format binary allows only ON_ERROR stop");
    }
    return skips;
  }

  private static long rejectLimit(@Nullable String text, boolean skipsErrors) {
    if (text == null) {
      return Long.MAX_VALUE;
    }
    long limit = (Long) Casts.convert(text, SqlType.BIGINT);
    require(limit > 0, "REJECT_LIMIT must be greater than zero");
    require(skipsErrors, "REJECT_LIMIT needs ON_ERROR ignore");
    return limit;
  }

  private static Charset encoding(String name) {
    return switch (name.toLowerCase(Locale.ROOT).replaceAll("[-_]", "")) {
      case "utf8", "unicode", "sqlascii" -> UTF_8;
      case "latin1", "iso88591" -> ISO_8859_1;
      case "win1252", "windows1252" -> Charset.forName("windows-1252");
      default ->
          throw new SqlException(
              SqlState.INVALID_PARAMETER_VALUE,
              "COPY: the encoding must be UTF8, LATIN1 or WIN1252");
    };
  }

  /// Converts the text of a field, and rejects a character that one of the encodings lacks.
  public static byte[] recode(byte[] text, int length, Charset from, Charset to) {
    return ClientText.recode(ByteBuffer.wrap(text, 0, length), from, to);
  }

  private static BitSet positions(Statement.Copy copy, String option, List<String> copied) {
    BitSet positions = new BitSet();
    List<Name> names = copy.columnOptions().get(option);
    if (names == null) {
      return positions;
    }
    require(
        copy.in() != option.equals("force_quote"),
        option + " needs COPY " + (copy.in() ? "TO" : "FROM"));
    positions.set(0, names.isEmpty() ? copied.size() : 0);
    for (Name name : names) {
      if (!copied.contains(name.text())) {
        throw new SqlException(
            SqlState.INVALID_COLUMN_REFERENCE,
            option + " names " + Names.quote(name.text()) + ", which is not copied");
      }
      positions.set(copied.indexOf(name.text()));
    }
    return positions;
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
