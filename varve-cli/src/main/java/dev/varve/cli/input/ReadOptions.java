package dev.varve.cli.input;

import dev.varve.kv.Limits;
import dev.varve.kv.UsageException;
import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;

/// Describes an input file. A null component is detected or takes its default.
///
/// @param encoding the encoding of input without a byte order mark
/// @param skip the number of leading lines to ignore; setting it turns off title detection
/// @param recordSize the longest accepted record, in characters
/// @param csv the options that apply only to delimited text
public record ReadOptions(
    @Nullable Charset encoding, @Nullable Integer skip, @Nullable Long recordSize, Csv csv) {
  /// Detects everything.
  public static final ReadOptions DEFAULTS =
      new ReadOptions(
          null, null, null, new Csv(null, null, null, null, null, false, 0, null, false));

  /// Parsing holds several copies of a record, so a small heap lowers the limit.
  private static final int DEFAULT_RECORD_SIZE =
      (int) Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 16);

  private static final int FOOTER_ROWS_MAX = 1000;
  private static final int HEADER_ROWS_MAX = 50;

  /// Options for delimited text.
  ///
  /// @param delimiter the field delimiter
  /// @param quotes whether double quotes enclose fields
  /// @param trim whether spaces around unquoted values are removed
  /// @param header whether the first row names the columns
  /// @param headerRows the number of rows in the header, of which the first has the names
  /// @param lowercase whether column names are converted to lower case
  /// @param footer the number of trailing rows to ignore
  /// @param keepsTotals whether rows that may be totals or footers are data; if false all are
  ///   skipped
  /// @param raw whether the apostrophe of a [FormulaGuard] is kept
  public record Csv(
      @Nullable Character delimiter,
      @Nullable Boolean quotes,
      @Nullable Boolean trim,
      @Nullable Boolean header,
      @Nullable Integer headerRows,
      boolean lowercase,
      int footer,
      @Nullable Boolean keepsTotals,
      boolean raw) {
    /// Reads the value of `--totals`.
    public static @Nullable Boolean keepsTotals(@Nullable String choice) {
      if (choice != null && !choice.matches("(?i)keep|skip")) {
        throw new UsageException("--totals must be keep or skip, not '" + choice + "'");
      }
      return choice == null ? null : choice.equalsIgnoreCase("keep");
    }

    boolean allowsHeader() {
      return header == null || header;
    }
  }

  /// Validates the options.
  public ReadOptions {
    if (skip != null && skip < 0) {
      throw new UsageException("--skip must be at least 0");
    }
    if (csv.footer() < 0 || csv.footer() > FOOTER_ROWS_MAX) {
      throw new UsageException("--skip-footer must be 0 to " + FOOTER_ROWS_MAX);
    }
    Integer headerRows = csv.headerRows();
    if (headerRows != null
        && (headerRows < 1 || headerRows > HEADER_ROWS_MAX || !csv.allowsHeader())) {
      throw new UsageException(
          "--header-rows must be 1 to " + HEADER_ROWS_MAX + ", and excludes --no-header");
    }
    if (recordSize != null && (recordSize < 1 || recordSize > Limits.VALUE_BYTES_MAX)) {
      throw new UsageException("--max-record-size must be 1B to 1GiB");
    }
  }

  /// Returns these options without the size limit, which does not affect how a record is parsed.
  public ReadOptions layout() {
    return new ReadOptions(encoding, skip, null, csv);
  }

  int limit() {
    return recordSize == null ? DEFAULT_RECORD_SIZE : recordSize.intValue();
  }
}
