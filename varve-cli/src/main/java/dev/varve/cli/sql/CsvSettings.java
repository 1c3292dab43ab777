package dev.varve.cli.sql;

import dev.varve.cli.input.ReadOptions;
import dev.varve.sql.table.FileOptions;
import dev.varve.sql.table.FileRounding;
import dev.varve.sql.type.SqlType;
import java.nio.charset.Charset;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The options of `read_csv`.
///
/// @param names replace the names of the first columns
/// @param types by a column's name or position
/// @param exact whether `names` lists all columns
/// @param nulls the texts that stand for null, besides an empty field
record CsvSettings(
    ReadOptions read,
    List<String> names,
    Map<Object, SqlType> types,
    boolean exact,
    boolean allText,
    List<String> nulls,
    boolean ignoreErrors,
    FileRounding rounding,
    long sampleRows,
    Set<Notation> notations,
    @Nullable Integer firstYear) {
  private static final int SAMPLE_ROWS = 20_480;

  static CsvSettings of(FileOptions options) {
    Map<Object, SqlType> columns = options.types("columns");
    Map<Object, SqlType> types = options.types("types", "dtypes", "column_types");
    List<String> names = options.texts("names", "column_names");
    if (!columns.isEmpty()) {
      if (!types.isEmpty() || !names.isEmpty() || columns.containsKey(0)) {
        throw FileOptions.invalid(
            "columns", "is written {'name': 'type', ...}, without names and types");
      }
      names = columns.keySet().stream().map(Object::toString).toList();
      types = columns;
    }
    Integer sample = options.integer("sample_size", -1);
    if (Boolean.FALSE.equals(options.flag("auto_detect")) && columns.isEmpty()) {
      throw FileOptions.invalid("auto_detect", "can be false only with columns");
    }
    CsvSettings settings =
        new CsvSettings(
            read(options),
            names,
            types,
            !columns.isEmpty(),
            options.isSet("all_varchar"),
            options.texts("nullstr"),
            options.isSet("ignore_errors"),
            options.rounding(),
            sample == null ? SAMPLE_ROWS : sample < 0 ? Long.MAX_VALUE : sample,
            notations(options),
            TwoDigitYears.check(options.integer("first_year", 1)));
    options.requireNoOthers();
    return settings;
  }

  private static ReadOptions read(FileOptions options) {
    String delimiter = options.text("delim", "sep", "delimiter");
    delimiter = "\\t".equals(delimiter) ? "\t" : delimiter;
    if (delimiter != null && (delimiter.length() != 1 || "\"\r\n".contains(delimiter))) {
      throw FileOptions.invalid(
          "delim", "must be one character other than a quote or a line break");
    }
    String quote = options.text("quote");
    if (!Stream.of(quote, options.text("escape")).allMatch(q -> q == null || q.matches("\"?"))) {
      throw FileOptions.invalid("quote or escape", "must be a double quote, or empty for none");
    }
    return new ReadOptions(
        encoding(options.text("encoding")),
        options.integer("skip", 0),
        null,
        new ReadOptions.Csv(
            delimiter == null ? null : delimiter.charAt(0),
            quote == null ? null : !quote.isEmpty(),
            null,
            options.flag("header"),
            options.integer("header_rows", 1),
            false,
            0,
            ReadOptions.Csv.keepsTotals(options.text("totals")),
            true));
  }

  private static @Nullable Charset encoding(@Nullable String name) {
    try {
      return name == null ? null : Charset.forName(name.replaceFirst("(?i)^latin-", "latin"));
    } catch (IllegalArgumentException _) {
      throw FileOptions.invalid("encoding", "names no known encoding");
    }
  }

  /// A format gives only the order of a date's parts, since their separators are detected.
  private static Set<Notation> notations(FileOptions options) {
    Set<Notation> all = EnumSet.allOf(Notation.class);
    String decimal = options.text("decimal_separator");
    if (decimal != null && !decimal.matches("[.,]")) {
      throw FileOptions.invalid("decimal_separator", "must be a point or a comma");
    }
    if (decimal != null) {
      all.remove(decimal.equals(",") ? Notation.POINT : Notation.COMMA);
    }
    Set<Notation> orders = EnumSet.noneOf(Notation.class);
    for (String option : List.of("dateformat", "timestampformat")) {
      String format = options.text(option);
      if (format != null) {
        String parts = format.replaceAll("[-/. ]", "");
        orders.add(
            switch (parts.substring(0, Math.min(6, parts.length()))) {
              case "%d%m%Y", "%d%m%y" -> Notation.DMY;
              case "%m%d%Y", "%m%d%y" -> Notation.MDY;
              case "%y%m%d" -> Notation.SHORT_YMD;
              case "%Y%m%d" -> Notation.YMD;
              default -> throw FileOptions.invalid(option, "must start with %d, %m and %Y");
            });
      }
    }
    if (!orders.isEmpty()) {
      all.removeAll(EnumSet.of(Notation.DMY, Notation.MDY, Notation.SHORT_YMD));
      all.addAll(orders);
    }
    return all;
  }
}
