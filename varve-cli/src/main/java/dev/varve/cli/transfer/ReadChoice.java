package dev.varve.cli.transfer;

import dev.varve.cli.input.ReadOptions;
import dev.varve.kv.ByteSize;
import dev.varve.kv.UsageException;
import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that describe the layout of an input file.
public final class ReadChoice {
  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description = "The field delimiter: one character, or tab. Default: detected.")
  private @Nullable String delimiter;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description =
          "The encoding, such as windows-1252, of a file without a byte order mark. Default:"
              + " UTF-8.")
  private @Nullable String encoding;

  @Option(names = "--skip", paramLabel = "N", description = "Ignore the first N lines.")
  private @Nullable Integer skip;

  @Option(
      names = "--skip-footer",
      paramLabel = "N",
      description = "Ignore the last N non-empty rows.")
  private int footer;

  @Option(
      names = "--totals",
      paramLabel = "WHAT",
      description =
          "keep or skip the rows that look like totals, subtotals or footers. Default: skip evident"
              + " ones, and stop at doubtful ones.")
  private @Nullable String totals;

  @Option(
      names = "--header-rows",
      paramLabel = "N",
      description =
          "The header has N rows: the names, then units or the like, which are ignored. Default:"
              + " detected.")
  private @Nullable Integer headerRows;

  @Option(
      names = "--no-header",
      description = "The first row is data. Columns are named column1, column2 and so on.")
  private boolean noHeader;

  @Option(
      names = "--header",
      description = "The first row names the columns, even if it looks like data.")
  private boolean header;

  @Option(
      names = "--raw",
      description = "Keep the apostrophe before a field that starts with =, +, - or @.")
  private boolean raw;

  @Option(names = "--lowercase-header", description = "Convert column names to lower case.")
  private boolean lowercase;

  @Option(
      names = "--trim",
      negatable = true,
      description =
          "Remove spaces around unquoted values. Default: only if the header has a space after each"
              + " delimiter.")
  private @Nullable Boolean trim;

  @Option(
      names = "--quotes",
      negatable = true,
      description = "Whether double quotes enclose fields. Default: yes for csv, detected for tsv.")
  private @Nullable Boolean quotes;

  @Option(
      names = "--max-record-size",
      paramLabel = "SIZE",
      description =
          "The longest record, in characters. Default: 16MiB, at most 1/16 of the heap; 1GiB for"
              + " kv.")
  private @Nullable String recordSize;

  /// Returns the validated options.
  public ReadOptions options() {
    return new ReadOptions(
        charset(),
        skip,
        recordSize == null ? null : ByteSize.parse(recordSize).bytes(),
        new ReadOptions.Csv(
            delimiter(),
            quotes,
            trim,
            hasHeader(),
            headerRows,
            lowercase,
            footer,
            ReadOptions.Csv.keepsTotals(totals),
            raw));
  }

  private @Nullable Boolean hasHeader() {
    if (header && noHeader) {
      throw new UsageException("give either --header or --no-header");
    }
    return (header || noHeader) ? header : null;
  }

  private @Nullable Character delimiter() {
    if (delimiter == null) {
      return null;
    }
    if (delimiter.equalsIgnoreCase("tab") || delimiter.equals("\\t")) {
      return '\t';
    }
    if (delimiter.length() != 1 || "\"\r\n".contains(delimiter)) {
      throw new UsageException(
          "--delimiter must be tab or one character other than a quote or line break");
    }
    return delimiter.charAt(0);
  }

  private @Nullable Charset charset() {
    try {
      return encoding == null ? null : Charset.forName(encoding);
    } catch (IllegalArgumentException e) {
      throw new UsageException(
          "unknown encoding '" + encoding + "'; examples: UTF-8, UTF-16LE, windows-1252, Shift_JIS",
          e);
    }
  }
}
