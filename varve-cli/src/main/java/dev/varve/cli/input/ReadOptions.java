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
      new ReadOptions(null, null, null, new Csv(null, null, null, null, false, 0, false));

  /// Parsing holds several copies of a record, so a small heap lowers the limit.
  private static final int DEFAULT_RECORD_SIZE =
      (int) Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 16);

  private static final int FOOTER_ROWS_MAX = 1000;

  /// Options for delimited text.
  ///
  /// @param delimiter the field delimiter
  /// @param quotes whether double quotes enclose fields
  /// @param trim whether spaces around unquoted values are removed
  /// @param header whether the first row names the columns
  /// @param lowercase whether column names are converted to lower case
  /// @param footer the number of trailing rows to ignore
  /// @param raw whether the apostrophe of a [FormulaGuard] is kept
  public record Csv(
      @Nullable Character delimiter,
      @Nullable Boolean quotes,
      @Nullable Boolean trim,
      @Nullable Boolean header,
      boolean lowercase,
      int footer,
      boolean raw) {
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
