package dev.varve.cli.input;

import dev.varve.cli.input.CsvParser.Cells;
import dev.varve.kv.UsageException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Judges rows of words between the header and rows of numbers: units, more of the header, or the
/// real header below a title that is as wide as the table.
final class HeaderRows {
  private static final int TITLE_ROWS_MAX = 20;
  private static final int CELL_CHARS_MAX = 100;

  /// One word above this many numbers is more likely a heading than a value.
  private static final int CONVINCING_ROWS = 3;

  /// What people write for a value that they lack.
  private static final Set<String> PLACEHOLDERS =
      Set.of(
          ("- -- – — . .. ... ? ?? x na n/a n.a. k.a. nan null none nil \\n"
               + " tbd tba tbc unknown missing pending error free inf -inf +inf infinity -infinity"
               + " true false")
              .split(" ", -1));

  private static final String SYMBOL =
      "(?:[pnµμumcdhkMGT]?(?:m|g|s|l|L|A|V|W|Wh|Ah|J|N|Nm|Pa|Hz|T|K|B|bar|mol|Ω|rad|bit|bps|cal|eV)|t|h|d|min|hrs?|sec|ha|ft|in|lbs?|oz|mi|mph|kn|gal|psi|rpm|ppm|ppb|dBm?|lx|px|pH|[KMG]iB|deg"
          + " ?[CF]?|°[CF]?|℃|[%‰]|\\p{Sc}|EUR|USD|GBP|CHF|JPY|CNY|CAD|AUD|INR|SEK|NOK|DKK|PLN|CZK"
          + "|(?i:euros?|dollars?|pcs|pieces?|units?|count|stk|stück|percent|prozent|degrees?|celsius|volts?|met(?:er|re)s?|grams?|seconds?|minutes?|hours?|days?|months?|years?|bytes?|utc))\\.?\\^?-?[123²³]?";
  private static final Pattern UNIT =
      Pattern.compile(
          "(?:in |1/)?%1$s(?:[ /·*]%1$s){0,3}|\\[[^\\]\\d][^\\]]*]|\\([^)\\d][^)]*\\)|(?i:[ymdhsjt]{2,4}(?:[-./: T][ymdhsjt]{2,4}){1,5})"
              .formatted(SYMBOL));
  private static final Pattern VALUE = Pattern.compile("(?s)[-+−(]?\\p{Sc}? ?\\.?\\d.*");

  private final Cells header;
  private final List<Cells> rows;

  /// Takes the header and the first rows below it that are not blank.
  HeaderRows(Cells header, List<Cells> rows) {
    this.header = header;
    this.rows = rows;
  }

  /// Returns whether a cell stands for a missing or failed value.
  static boolean isPlaceholder(String cell) {
    if (cell.length() > "-infinity ".length()) {
      return false;
    }
    String text = cell.strip();
    return text.isEmpty()
        || PLACEHOLDERS.contains(text.toLowerCase(Locale.ROOT))
        || (text.length() > 1 && text.charAt(0) == '#');
  }

  /// Throws if a row further down seems to be the header.
  void requireNoTitle() {
    boolean isCaption =
        header.values().stream().anyMatch(cell -> cell.strip().endsWith(":") || isValue(cell));
    for (int i = 0; i < Math.min(TITLE_ROWS_MAX, rows.size() - 1); i++) {
      Cells row = rows.get(i);
      boolean isApart = isAfterBlank(i) && !isAfterBlank(i + 1);
      if ((isApart || isCaption) && hasNoValue(row) && row.filled() >= rows.get(i + 1).filled()) {
        List<String> words = wordsAboveValues(i, i + 1);
        if (!words.isEmpty() && !words.stream().allMatch(HeaderRows::isUnit)) {
          throw belowTitle(row);
        }
      }
    }
  }

  /// Returns the error for a header that may be on this row.
  static UsageException belowTitle(Cells row) {
    return new UsageException(
        "the header seems to be on line %d, below a title; use --skip %d if so, or --skip 0 if the first row is the header"
            .formatted(row.line(), row.line() - 1));
  }

  private boolean isAfterBlank(int index) {
    Cells above = index == 0 ? header : rows.get(index - 1);
    return above.line() + Math.max(1, above.text().lines().count()) < rows.get(index).line();
  }

  /// Returns how many rows of units follow the header.
  ///
  /// @throws UsageException if a row may be either part of the header or data
  int countUnits() {
    int body = (int) rows.stream().takeWhile(HeaderRows::hasNoValue).count();
    int units = 0;
    while (units < body && isUnits(units, body)) {
      units++;
    }
    if (units < body
        && body <= TITLE_ROWS_MAX
        && body - units <= rows.size() - body
        && mayBeHeadings(units, body)) {
      long line = rows.get(body - 1).line();
      throw new UsageException(
          ("line %d has words above columns of numbers; add --header-rows %d if it has units or"
               + " belongs to the header, --skip %d if it is the header, or --header-rows %d if it"
               + " is data")
              .formatted(line, body + 1, line - 1, units + 1));
    }
    return units;
  }

  private boolean isUnits(int index, int body) {
    List<String> words = wordsAboveValues(index, body);
    // A lone letter may be a grade or a size.
    return !words.isEmpty()
        && (header.values().size() > 1 || words.getFirst().length() > 1)
        && rows.get(index).values().stream()
            .allMatch(cell -> isPlaceholder(cell) || isUnit(cell.strip()));
  }

  private boolean mayBeHeadings(int first, int body) {
    for (int i = first; i < body; i++) {
      List<String> words = wordsAboveValues(i, body);
      if (words.isEmpty()) {
        return false;
      }
      Cells row = rows.get(i);
      if (words.stream().anyMatch(HeaderRows::isUnit)
          || words.stream().distinct().count() > 1
          || (row.filled() == words.size() && row.values().size() > 1)
          || (i == body - 1
              && (header.filled() < row.filled()
                  || (body == 1
                      && rows.size() > Math.min(CONVINCING_ROWS, header.values().size() + 1)
                      && !hasValuesOfAnyType())))) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether the table is a list of keys and values.
  private boolean hasValuesOfAnyType() {
    return header.values().size() == 2
        && header.values().getLast().matches("(?i) *(value|val|wert|valeur|valore?|setting) *");
  }

  /// Returns a row's words in the columns that have only numbers or dates from `body` on. The last
  /// row may differ, since it can be a total.
  private List<String> wordsAboveValues(int index, int body) {
    List<String> cells = rows.get(index).values();
    List<Cells> below = rows.subList(body, rows.size() - body > 2 ? rows.size() - 1 : rows.size());
    return IntStream.range(0, cells.size())
        .filter(i -> isHeading(cells.get(i).strip()) && hasOnlyValues(below, i))
        .mapToObj(i -> cells.get(i).strip())
        .toList();
  }

  /// `about 12` and `<5` are values that someone typed.
  private static boolean isHeading(String cell) {
    return !isPlaceholder(cell)
        && cell.length() <= CELL_CHARS_MAX
        && (isUnit(cell)
            || (cell.chars().noneMatch(Character::isDigit)
                && cell.chars().anyMatch(Character::isLetter)));
  }

  /// Under a header without quotes, quotes mark a plain number as text.
  private boolean hasOnlyValues(List<Cells> below, int column) {
    List<Cells> filled =
        below.stream()
            .filter(row -> column < row.values().size() && !isPlaceholder(row.values().get(column)))
            .filter(row ->
                !row.values().equals(header.values())
                    && !row.values().equals(rows.getFirst().values()))
            .toList();
    Amount amount = new Amount();
    return !filled.isEmpty()
        && filled.stream()
            .allMatch(row -> {
              String cell = row.values().get(column).strip();
              boolean isMarked =
                  row.quoted().get(column) && header.quoted().isEmpty() && cell.indexOf(',') < 0;
              return !isMarked && (amount.read(cell) || HeaderGuess.isValue(cell));
            });
  }

  private static boolean hasNoValue(Cells row) {
    return row.values().stream().noneMatch(cell -> isValue(cell) && !isUnit(cell.strip()));
  }

  private static boolean isValue(String cell) {
    return VALUE.matcher(cell.strip()).matches();
  }

  private static boolean isUnit(String cell) {
    return cell.length() <= CELL_CHARS_MAX && UNIT.matcher(cell).matches();
  }
}
