package dev.varve.cli.input;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import dev.varve.cli.input.TextLines.Line;
import dev.varve.cli.text.Escapes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Splits rows into fields. A row with quotes goes to FastCSV, and is parsed separately because
/// FastCSV cannot continue after a syntax error.
final class CsvParser {
  private static final int COLUMNS_MAX = 16_384;
  private static final String BAD_QUOTES =
      "unbalanced quotes; double each quote inside a quoted field, or use --no-quotes";

  private final TextLines lines;
  private final char delimiter;
  private final boolean quotes;
  private final boolean trim;
  private final CsvReader.CsvReaderBuilder builder;

  /// A row, or the problem with it.
  ///
  /// @param source the lines that it consumed
  /// @param quoted the indexes of the values that were in quotes
  /// @param isPadded whether an unquoted value has spaces around it
  record Cells(
      List<Line> source,
      List<String> values,
      BitSet quoted,
      boolean isPadded,
      InputRecord.@Nullable Malformed problem) {
    long line() {
      return source.getFirst().number();
    }

    String text() {
      return source.getFirst().text();
    }

    /// Returns the values without quotes around them that contain one, such as `24" monitor`.
    Stream<String> withBareQuotes() {
      return IntStream.range(0, values.size())
          .filter(i -> !quoted.get(i) && values.get(i).contains("\""))
          .mapToObj(values::get);
    }

    int filled() {
      return (int) values.stream().filter(value -> !value.isBlank()).count();
    }

    boolean isBlank() {
      return problem == null && usedWidth() == 0;
    }

    /// Returns the number of values without trailing blank ones.
    int usedWidth() {
      int width = values.size();
      while (width > 0 && values.get(width - 1).isBlank()) {
        width--;
      }
      return width;
    }
  }

  CsvParser(TextLines lines, char delimiter, boolean quotes, boolean trim) {
    this.lines = lines;
    this.delimiter = delimiter;
    this.quotes = quotes;
    this.trim = trim;

    builder =
        CsvReader.builder()
            .fieldSeparator(delimiter)
            .trimWhitespacesAroundQuotes(true)
            .allowUnclosedQuote(true)
            .skipEmptyLines(false)
            .maxBufferSize(lines.limit());
  }

  /// Returns the next row, or null at the end.
  @Nullable Cells next() throws IOException {
    Line first = lines.next();
    if (first == null) {
      return null;
    }
    if (first.text().length() > lines.limit()) {
      return rejected(List.of(first), lines.tooLong(), true);
    }
    Cells row = parse(List.of(first), first.text());
    if (row.problem() == null && quotes && endsInQuotes(first.text(), false)) {
      row = readMultiline(first);
    }
    for (Line line : row.source()) {
      if (row.problem() == null && !Escapes.isWellFormed(line.text())) {
        return rejected(row.source(), lines.invalidText(row.line()));
      }
    }
    return row;
  }

  /// Reads on to the closing quote. If the quoting is broken, only the first line is rejected.
  private Cells readMultiline(Line first) throws IOException {
    StringBuilder text = new StringBuilder(first.text());
    Line last = first;
    for (Line line = lines.next(); line != null; line = lines.next()) {
      if ((long) text.length() + last.ending().length() + line.text().length() > lines.limit()) {
        return rejected(
            List.of(new Line(first.number(), text.toString(), last.ending()), line),
            lines.tooLong(),
            true);
      }
      text.append(last.ending()).append(line.text());
      last = line;
      if (!endsInQuotes(line.text(), true)) {
        Line joined = new Line(first.number(), text.toString(), line.ending());
        Cells row = parse(List.of(joined), joined.text());
        if (row.problem() == null) {
          return row;
        }
        break;
      }
    }
    if (last != first) {
      lines.unread(
          List.of(
              new Line(
                  first.number() + 1,
                  text.substring(first.text().length() + first.ending().length()),
                  last.ending())));
    }
    return rejected(List.of(first), BAD_QUOTES, false);
  }

  /// Returns whether a line ends inside a quoted field. Only a quote at the start of a field opens
  /// one; elsewhere it is an ordinary character.
  private boolean endsInQuotes(String text, boolean startsInQuotes) {
    boolean inside = startsInQuotes;
    int closed = -2;
    for (int i = text.indexOf('"'); i >= 0; i = text.indexOf('"', i + 1)) {
      if (inside) {
        closed = i;
        inside = false;
      } else {
        inside = i == closed + 1 || startsField(text, i);
      }
    }
    return inside;
  }

  private boolean startsField(String text, int position) {
    int before = position - 1;
    while (before >= 0 && text.charAt(before) != delimiter && text.charAt(before) <= ' ') {
      before--;
    }
    return before < 0 || text.charAt(before) == delimiter;
  }

  private Cells parse(List<Line> source, String text) {
    if (text.isEmpty()) {
      return new Cells(source, List.of(), new BitSet(), false, null);
    }
    if (!quotes || text.indexOf('"') < 0) {
      return new Handler(source).split(text);
    }
    try {
      return builder.build(new Handler(source), text).iterator().next();
    } catch (CsvParseException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      return rejected(source, BAD_QUOTES, false);
    }
  }

  private static Cells rejected(List<Line> source, String reason, boolean isFatal) {
    return rejected(source, new InputRecord.Malformed(source.getFirst().number(), reason, isFatal));
  }

  private static Cells rejected(List<Line> source, InputRecord.Malformed problem) {
    return new Cells(source, List.of(), new BitSet(), false, problem);
  }

  /// Collects the fields of one row.
  private final class Handler extends AbstractBaseCsvCallbackHandler<Cells> {
    private final List<Line> source;
    private final List<String> values = new ArrayList<>();
    private final BitSet quotedValues = new BitSet();
    private boolean padded;
    private @Nullable String problem;

    Handler(List<Line> source) {
      this.source = source;
    }

    @Override
    protected void handleField(int index, char[] buffer, int offset, int length, boolean quoted) {
      add(index, new String(buffer, offset, length), quoted);
    }

    Cells split(String unquoted) {
      for (int from = 0, to; from <= unquoted.length() && problem == null; from = to + 1) {
        to = unquoted.indexOf(delimiter, from);
        to = to < 0 ? unquoted.length() : to;
        add(values.size(), unquoted.substring(from, to), false);
      }
      return buildRecord();
    }

    private void add(int index, String value, boolean quoted) {
      if (index >= COLUMNS_MAX) {
        problem = "the row has more than " + COLUMNS_MAX + " columns";
        return;
      }

      String stripped = quoted ? value : value.strip();
      padded |= stripped.length() < value.length();
      quotedValues.set(index, quoted);
      values.add(trim ? stripped : value);
    }

    @Override
    protected Cells buildRecord() {
      return problem == null
          ? new Cells(source, values, quotedValues, padded, null)
          : rejected(source, problem, false);
    }
  }
}
