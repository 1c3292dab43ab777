package dev.varve.cli.input;

import dev.varve.kv.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Streams records. The caller closes the underlying input.
///
/// @threads one at a time
public interface RecordReader {
  /// Returns the columns of the header, or an empty list for JSON.
  List<String> columns();

  /// Returns the next record, or null at the end.
  ///
  /// @throws UsageException if a row may be a total or a footer
  @Nullable InputRecord next() throws IOException;

  /// Returns the layout of delimited text, or null for JSON.
  default @Nullable CsvLayout layout() {
    return null;
  }

  /// Makes [#next] also return the rows of delimited text in which every field is empty.
  default void includeEmptyRows() {}

  /// Opens delimited text and reads its header.
  ///
  /// @param delimiter the delimiter that the format suggests: comma or tab
  /// @param expected column names that help to find the header; may be empty
  /// @param notes receives what was detected or looks suspicious
  /// @throws UsageException if the header is missing, invalid or ambiguous
  static RecordReader csv(
      InputStream in,
      char delimiter,
      ReadOptions options,
      List<String> expected,
      Consumer<String> notes)
      throws IOException {
    TextLines lines = new TextLines(in, options);
    CsvLayout layout = new CsvDetector(lines, options, expected, notes).detect(delimiter);
    return new CsvRecords(lines, layout, options.csv(), notes);
  }

  /// Opens JSON Lines, an array of objects, or a sequence of pretty-printed objects.
  static RecordReader json(InputStream in, ReadOptions options) throws IOException {
    return new JsonRecords(jsonLines(in, options), false);
  }

  /// Opens a feature collection, or a sequence of features.
  static RecordReader geoJson(InputStream in, ReadOptions options) throws IOException {
    return new FeatureRecords(new JsonRecords(jsonLines(in, options), true));
  }

  /// Opens the CSV of a workbook, like [#csv].
  static RecordReader sheet(
      InputStream in, ReadOptions options, List<String> expected, Consumer<String> notes)
      throws IOException {
    ReadOptions.Csv given = options.csv();
    ReadOptions.Csv fixed =
        new ReadOptions.Csv(
            ',',
            true,
            null,
            given.header(),
            given.headerRows(),
            given.lowercase(),
            given.footer(),
            given.keepsTotals(),
            true);
    return new SheetRecords(
        csv(
            in,
            ',',
            new ReadOptions(null, options.skip(), options.recordSize(), fixed),
            expected,
            notes));
  }

  private static TextLines jsonLines(InputStream in, ReadOptions options) throws IOException {
    if (!options.csv().equals(ReadOptions.DEFAULTS.csv())) {
      throw new UsageException(
          "the delimiter, header, footer, totals, quote, raw and trim options apply only to csv and"
              + " tsv");
    }
    return new TextLines(in, options);
  }

  /// Returns the index of the exact name, else of the only name that differs in case or padding,
  /// else -1.
  static int indexOf(List<String> names, String name) {
    int exact = names.indexOf(name);
    if (exact >= 0) {
      return exact;
    }
    int[] similar =
        IntStream.range(0, names.size())
            .filter(i -> names.get(i).strip().equalsIgnoreCase(name.strip()))
            .toArray();
    return similar.length == 1 ? similar[0] : -1;
  }
}
