package dev.varve.cli.input;

import dev.varve.cli.input.CsvParser.Cells;
import dev.varve.cli.input.InputRecord.Kind;
import dev.varve.cli.text.Amounts;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads the data rows of delimited text and reports rows that may not mean what they say.
final class CsvRecords implements RecordReader {

  private static final String GUARD =
      " has an apostrophe that protects a spreadsheet from a formula; these are removed unless you"
          + " use --raw";

  private final CsvParser parser;
  private final CsvLayout layout;
  private final ReadOptions.Csv given;
  private final Consumer<String> notes;
  private final Set<String> reported = new HashSet<>();
  private final Deque<Cells> ahead = new ArrayDeque<>();
  private final SummaryRows.Source rows;

  /// The kinds of a row without quotes or guards, which needs no lists of its own.
  private final List<Kind> unquoted;

  private boolean includesEmpty;
  private boolean failed;

  /// How many of the subheaders have followed a repeated header.
  private int repeated = Integer.MAX_VALUE;

  CsvRecords(TextLines lines, CsvLayout layout, ReadOptions.Csv given, Consumer<String> notes) {
    this.parser = new CsvParser(lines, layout.delimiter(), layout.quotes(), layout.trim());
    this.layout = layout;
    this.given = given;
    this.notes = notes;
    unquoted = Collections.nCopies(layout.names().size(), Kind.TEXT);
    rows =
        Objects.equals(given.keepsTotals(), true)
            ? this::nextRow
            : new SummaryRows(this::nextRow, layout, given.keepsTotals() != null, notes)::next;
  }

  @Override
  public List<String> columns() {
    return IntStream.range(0, layout.names().size())
        .filter(i -> !layout.spacers().contains(i))
        .mapToObj(layout.names()::get)
        .toList();
  }

  @Override
  public CsvLayout layout() {
    return layout;
  }

  @Override
  public void includeEmptyRows() {
    includesEmpty = given.footer() == 0;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    for (Cells row; (row = rows.next()) != null; ) {
      if (!row.isBlank()) {
        return toRecord(row);
      }
      if (includesEmpty && Math.max(1, row.values().size()) == layout.names().size()) {
        return toRecord(
            row.values().isEmpty()
                ? new Cells(row.source(), List.of(""), row.quoted(), false, null)
                : row);
      }
    }
    return null;
  }

  /// Returns the next row that is neither a repeated header nor one of the footer that the user
  /// set.
  private @Nullable Cells nextRow() throws IOException {
    while (!failed && ahead.size() <= given.footer()) {
      Cells row = parser.next();
      if (row == null) {
        return null;
      }
      if (isRepeatedHeader(row)) {
        repeated = 0;
        warnOnce(row, "repeats the header; such lines are skipped unless you use --no-header");
      } else if (row.isBlank()) {
        if (given.footer() == 0) {
          return row;
        }
      } else if (repeated < layout.subheaders().size()
          && layout.subheaders().get(repeated).equals(row.values())) {
        repeated++;
      } else {
        repeated = Integer.MAX_VALUE;
        ahead.add(row);
        failed = row.problem() != null && row.problem().isFatal();
      }
    }
    return ahead.poll();
  }

  /// Concatenated files repeat the header, each time with its byte order mark. Quotes mark an equal
  /// row as data.
  private boolean isRepeatedHeader(Cells row) {
    List<String> values = row.values();
    List<String> header = layout.header();
    int size = header.size();
    return size > 1
        && values.size() == size
        && (layout.quotedHeader().get(0) || !row.quoted().get(0) || row.quoted().get(1))
        && values.getFirst().replace("\uFEFF", "").equals(header.getFirst())
        && values.subList(1, size).equals(header.subList(1, size));
  }

  private InputRecord toRecord(Cells row) {
    if (row.problem() != null) {
      return row.problem();
    }
    int size = row.values().size();
    int width = layout.names().size();
    if (!layout.fits(size)) {
      return new InputRecord.Malformed(
          row.line(),
          Amounts.count(size, "column")
              + " instead of "
              + width
              + "; fix the row, or see --delimiter, --skip and --skip-footer",
          false);
    }
    if (!row.isBlank()) {
      warnIfSuspicious(row);
    }
    if (layout.spacers().isEmpty()
        && row.quoted().isEmpty()
        && (given.raw() || row.text().indexOf('\'') < 0)) {
      return new InputRecord.Values(
          row.line(),
          layout.names(),
          Collections.<@Nullable String>unmodifiableList(row.values()),
          unquoted,
          null);
    }
    List<String> names = new ArrayList<>(size);
    List<@Nullable String> values = new ArrayList<>(size);
    List<Kind> kinds = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      String value = row.values().get(i);
      if (!value.isBlank() || !layout.spacers().contains(i)) {
        boolean guarded = !given.raw() && FormulaGuard.isGuarded(value);
        if (guarded && reported.add(GUARD)) {
          notes.accept("line " + row.line() + GUARD);
        }
        names.add(layout.names().get(i));
        values.add(guarded ? value.substring(1) : value);
        kinds.add(guarded ? Kind.GUARDED : row.quoted().get(i) ? Kind.QUOTED : Kind.TEXT);
      }
    }
    return new InputRecord.Values(row.line(), names, values, kinds, null);
  }

  private void warnIfSuspicious(Cells row) {
    if (row.isPadded() && !layout.trim() && given.trim() == null) {
      warnOnce(row, "has spaces around a value; they are kept unless you use --trim");
    }

    if (!layout.quotes()
        && given.quotes() == null
        && (row.text().startsWith("\"") || row.text().contains("\t\""))) {
      warnOnce(row, "has a quoted field; the quotes are kept unless you use --quotes");
    }
  }

  private void warnOnce(Cells row, String message) {
    if (reported.add(message)) {
      notes.accept("warning: line " + row.line() + " " + message);
    }
  }
}
