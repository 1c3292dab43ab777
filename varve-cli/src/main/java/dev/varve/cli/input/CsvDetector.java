package dev.varve.cli.input;

import dev.varve.cli.input.CsvParser.Cells;
import dev.varve.cli.input.TextLines.Line;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Detects the delimiter, quoting and header from the first rows, and positions the input at the
/// first data row.
final class CsvDetector {
  private static final int SAMPLE_ROWS = 100;
  private static final int TITLE_ROWS_MAX = 2;
  private static final int SAMPLE_CHARS = 1 << 20;
  private static final List<Character> DELIMITERS = List.of(',', ';', '\t', '|');
  private static final Pattern SEPARATOR_LINE = Pattern.compile("(?i)\"?sep=([^\"])\"?");
  private static final Pattern NUMBER = Pattern.compile(" *[-+]?\\d[\\d.,]* *");
  private static final Pattern OTHER_QUOTING = Pattern.compile("[,;\\t|] *\"");
  private static final String NEEDS_HEADER = "the first line must name the columns, but ";

  private final TextLines lines;
  private final ReadOptions.Csv given;
  private final boolean findsTitles;
  private final List<String> expected;
  private final Consumer<String> notes;

  CsvDetector(TextLines lines, ReadOptions options, List<String> expected, Consumer<String> notes) {
    this.lines = lines;
    this.given = options.csv();
    this.findsTitles = options.skip() == null && given.allowsHeader();
    this.expected = expected;
    this.notes = notes;
  }

  CsvLayout detect(char usual) throws IOException {
    Character declared = readDeclaredDelimiter();
    char delimiter = declared == null ? guessDelimiter(usual) : declared;
    boolean quotes =
        given.quotes() != null
            ? given.quotes()
            : usual != '\t' || delimiter != '\t' || isQuotedTsv();
    List<Cells> rows = withoutTitles(sample(delimiter, quotes));
    Cells first = rows.getFirst();
    if (declared == null && delimiter != usual) {
      if (first.values().size() == 1) {
        return layout(
            usual,
            quotes,
            sample(usual, quotes).stream().dropWhile(row -> row.line() < first.line()).toList());
      }
      notes.accept("detected the delimiter " + show(delimiter) + "; --delimiter overrides it");
    }
    return layout(delimiter, quotes, rows);
  }

  /// Consumes leading blank lines and Excel's `sep=` line.
  private @Nullable Character readDeclaredDelimiter() throws IOException {
    Line line = lines.next();
    while (line != null && line.text().isEmpty()) {
      line = lines.next();
    }
    if (line != null) {
      Matcher matcher = SEPARATOR_LINE.matcher(line.text());
      if (matcher.matches()) {
        return Objects.requireNonNullElse(given.delimiter(), matcher.group(1).charAt(0));
      }
      lines.unread(List.of(line));
    }
    return given.delimiter();
  }

  /// Returns the first non-blank rows without consuming them.
  private List<Cells> sample(char delimiter, boolean quotes) throws IOException {
    CsvParser parser = new CsvParser(lines, delimiter, quotes, false);
    List<Line> consumed = new ArrayList<>();
    List<Cells> rows = new ArrayList<>();
    long chars = 0;
    while (rows.size() < SAMPLE_ROWS
        && chars < SAMPLE_CHARS
        && consumed.size() < SAMPLE_ROWS * SAMPLE_ROWS) {
      Cells row = parser.next();
      if (row == null) {
        break;
      }
      consumed.addAll(row.source());
      chars += row.text().length();
      if (!row.isBlank()) {
        rows.add(row);
      }
    }
    lines.unread(consumed);
    return rows;
  }

  private char guessDelimiter(char usual) throws IOException {
    boolean quotes = !Objects.equals(given.quotes(), false);
    char best = usual;
    long bestScore =
        Math.max(score(sample(usual, quotes)), usual == '\t' ? score(sample(usual, false)) : 0);
    Character rival = null;
    for (char candidate : DELIMITERS) {
      long score = candidate == usual ? 0 : score(sample(candidate, quotes));
      if (score > bestScore) {
        best = candidate;
        bestScore = score;
        rival = null;
      } else if (score > 0 && score == bestScore) {
        rival = candidate;
      }
    }
    if (rival != null) {
      notes.accept(
          "warning: splitting at "
              + show(best)
              + ", but "
              + show(rival)
              + " also fits; set --delimiter");
    }
    return best;
  }

  /// Counts the rows of the typical width; double if the first two rows are among them.
  private static long score(List<Cells> rows) {
    // A quote after another delimiter shows that the row was split at the wrong one.
    Predicate<Cells> plausible = row -> row.withBareQuotes().noneMatch(OTHER_QUOTING.asPredicate());
    int width = median(rows.stream().filter(plausible).toList(), row -> row.values().size());
    if (width < 2) {
      return 0;
    }
    Predicate<Cells> fits = plausible.and(row -> row.values().size() == width);
    return rows.stream().filter(fits).count() * (rows.stream().limit(2).allMatch(fits) ? 2 : 1);
  }

  private static int median(List<Cells> rows, ToIntFunction<Cells> measure) {
    int[] sorted =
        rows.stream().filter(row -> row.problem() == null).mapToInt(measure).sorted().toArray();
    return sorted.length == 0 ? 0 : sorted[sorted.length / 2];
  }

  /// Plain TSV has no quoting, so it takes a quoted header or an escaped quote to turn it on.
  private boolean isQuotedTsv() throws IOException {
    List<Cells> rows = sample('\t', true);
    boolean quoted =
        !rows.isEmpty()
            && rows.stream()
                .allMatch(row -> row.problem() == null && row.withBareQuotes().findAny().isEmpty())
            && ((given.allowsHeader() && rows.getFirst().text().startsWith("\""))
                || rows.stream()
                    .flatMap(row -> row.values().stream())
                    .anyMatch(value -> value.contains("\"")));
    if (quoted) {
      notes.accept("detected quoted fields; --no-quotes keeps the quotes");
    }
    return quoted;
  }

  /// Drops title rows that clearly are not the header, and rejects the input if that is unclear.
  private List<Cells> withoutTitles(List<Cells> rows) {
    if (rows.isEmpty()) {
      throw new UsageException((given.allowsHeader() ? NEEDS_HEADER : "") + "the input is empty");
    }
    int index = findsTitles && !hasExpected(rows.getFirst()) ? firstFullRow(rows) : 0;
    Cells header = rows.get(index);
    if (index == 0 || startsWithNumber(header)) {
      return rows;
    }
    long above = header.line() - 1;
    boolean afterGap =
        index <= TITLE_ROWS_MAX
            && rows.get(index - 1).line() + rows.get(index - 1).text().lines().count() <= above;
    if (!hasExpected(header)
        && !afterGap
        && !rows.stream().limit(index).allMatch(CsvDetector::isComment)) {
      throw HeaderRows.belowTitle(header);
    }
    notes.accept(
        "skipped " + Amounts.count(above, "line") + " above the header; --skip overrides this");
    return rows.subList(index, rows.size());
  }

  private static int firstFullRow(List<Cells> rows) {
    int filled = median(rows, Cells::filled);
    int width = median(rows, Cells::usedWidth);
    for (int i = 0; i < rows.size(); i++) {
      Cells row = rows.get(i);
      if (row.problem() != null && !isComment(row)) {
        return 0;
      }
      // An unnamed index column beside a single named one is a header too.
      boolean isFull = 2 * row.filled() > filled || (width == 2 && row.usedWidth() == 2);
      if (isFull && row.values().size() >= width) {
        return i;
      }
    }
    return 0;
  }

  private boolean hasExpected(Cells row) {
    return !expected.isEmpty()
        && expected.stream().allMatch(name -> RecordReader.indexOf(row.values(), name) >= 0);
  }

  private static boolean isComment(Cells row) {
    return Stream.of("#", "//", "```").anyMatch(row.text()::startsWith);
  }

  private static boolean startsWithNumber(Cells row) {
    return !row.values().isEmpty() && NUMBER.matcher(row.values().getFirst()).matches();
  }

  private CsvLayout layout(char delimiter, boolean quotes, List<Cells> rows) throws IOException {
    Cells first = rows.getFirst();
    if (first.problem() != null) {
      throw new UsageException(
          (given.allowsHeader() ? NEEDS_HEADER : "")
              + "line "
              + first.line()
              + " is unreadable: "
              + first.problem().reason());
    }
    boolean trim = given.trim() != null ? given.trim() : isSpaced(first, delimiter);
    List<Cells> data = rows.stream().skip(1).filter(row -> row.problem() == null).toList();
    if (findsTitles && given.headerRows() == null && !hasExpected(first)) {
      new HeaderRows(first, data).requireNoTitle();
    }
    CsvParser parser = new CsvParser(lines, delimiter, quotes, trim);
    Cells top;
    do {
      top = Objects.requireNonNull(parser.next());
    } while (top.line() < first.line());
    if (!isHeader(top, data)) {
      lines.unread(top.source());
      List<String> names =
          IntStream.rangeClosed(1, first.values().size()).mapToObj(i -> "column" + i).toList();
      return new CsvLayout(
          delimiter, quotes, trim, List.of(), new BitSet(), List.of(), names, Set.of());
    }
    List<List<String>> subheaders = new ArrayList<>();
    for (int count = countSubheaders(first, data); subheaders.size() < count; ) {
      Cells row = parser.next();
      if (row == null || row.problem() != null) {
        throw new UsageException(
            "the input has no " + (count + 1) + " readable rows for --header-rows");
      }
      if (!row.isBlank()) {
        subheaders.add(row.values());
      }
    }
    data = data.stream().skip(subheaders.size()).toList();
    List<String> names = names(top, data);
    Set<Integer> spacers = nameUnnamed(names, data);
    return new CsvLayout(
        delimiter,
        quotes,
        trim,
        top.values(),
        top.quoted(),
        subheaders,
        List.copyOf(names),
        spacers);
  }

  private int countSubheaders(Cells header, List<Cells> data) {
    if (given.headerRows() != null) {
      return given.headerRows() - 1;
    }
    int units = new HeaderRows(header, data).countUnits();
    if (units > 0) {
      notes.accept(
          "skipped the units in line " + data.getFirst().line() + "; --header-rows 1 loads them");
    }
    return units;
  }

  private boolean isHeader(Cells row, List<Cells> data) {
    if (given.header() != null || given.headerRows() != null) {
      return given.allowsHeader();
    }
    HeaderGuess guess = HeaderGuess.of(row, data);
    if (guess == HeaderGuess.DATA && !hasExpected(row) && !given.lowercase()) {
      notes.accept(
          "line "
              + row.line()
              + " looks like data, so it is loaded as with --no-header; use --header if it names"
              + " the columns");
      return false;
    }
    if (guess != HeaderGuess.HEADER || (startsWithNumber(row) && !row.quoted().get(0))) {
      notes.accept(
          "warning: the header on line "
              + row.line()
              + " looks like data; use --no-header if it is");
    }
    return true;
  }

  private boolean isSpaced(Cells row, char delimiter) {
    String text = row.text();
    boolean spaced =
        row.values().size() > 1 && text.replace(delimiter + " ", "").indexOf(delimiter) < 0;
    if (spaced) {
      notes.accept("removing spaces around values; --no-trim keeps them");
    }
    return spaced;
  }

  private List<String> names(Cells header, List<Cells> data) {
    List<String> names = new ArrayList<>();
    for (String cell : header.values()) {
      String text = !given.raw() && FormulaGuard.isGuarded(cell) ? cell.substring(1) : cell;
      String stripped = Objects.equals(given.trim(), false) ? text : text.strip();
      String name = given.lowercase() ? stripped.toLowerCase(Locale.ROOT) : stripped;
      names.add(name);
    }
    renameRepeated(names);
    // Some programs end every data row, but not the header, with a delimiter.
    if (data.size() > 1
        && data.stream()
            .allMatch(row ->
                row.values().size() == names.size() + 1 && row.values().getLast().isEmpty())) {
      names.add("");
    }
    return names;
  }

  /// The second `score` becomes `score_1`, unless another column has that name.
  private void renameRepeated(List<String> names) {
    Set<String> taken = new HashSet<>(names);
    Map<String, Integer> numbers = new HashMap<>();
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      if (!name.isBlank() && numbers.putIfAbsent(name, 0) != null) {
        do {
          names.set(i, name + "_" + numbers.merge(name, 1, Integer::sum));
        } while (!taken.add(names.get(i)));
        notes.accept(
            "column %d repeats the name '%s' and is loaded as '%s'"
                .formatted(i + 1, name, names.get(i)));
      }
    }
  }

  /// Fills in missing names and returns the indexes of the columns that also have no data.
  private Set<Integer> nameUnnamed(List<String> names, List<Cells> data) {
    Set<Integer> spacers = new HashSet<>();
    Set<String> taken = new HashSet<>(names);
    for (int index :
        IntStream.range(0, names.size()).filter(i -> names.get(i).isBlank()).toArray()) {
      String name = "column" + (index + 1);
      while (!taken.add(name)) {
        name += "_";
      }
      names.set(index, name);
      if (data.stream()
          .allMatch(row -> index >= row.values().size() || row.values().get(index).isBlank())) {
        spacers.add(index);
      } else {
        notes.accept(
            "column "
                + (index + 1)
                + " has no name and is loaded as '"
                + name
                + "'; use --skip if the header is further down");
      }
    }
    return spacers;
  }

  private static String show(char delimiter) {
    return delimiter == '\t' ? "tab" : "'" + delimiter + "'";
  }
}
