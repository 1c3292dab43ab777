package dev.varve.cli.input;

import static dev.varve.cli.input.Amount.MARKS;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Sums the data rows of a table, and compares the current row with them. It reports facts, from
/// which [SummaryRows] concludes.
final class RowTally {
  private static final int STARTS_MAX = 64;

  /// The rounding error of a sum of doubles, relative to the sum of their magnitudes.
  private static final double ERROR = 1e-11;

  /// The sums before some row, from which a total may count.
  static final class Start {
    private final double[] sums;
    private final long[] addends;

    private Start(double[] sums, long[] addends) {
      this.sums = sums;
      this.addends = addends;
    }
  }

  /// How the current row's numbers agree with the sums since a start.
  ///
  /// @param near the columns that agree, if the rows may have been rounded
  /// @param exact the columns that agree in every digit
  /// @param addends the most values other than zero in such a column
  /// @param digits the significant digits that agree, which measure how unlikely a coincidence is
  /// @param hasId whether the row starts with a date, or with a number that is no sum
  record Match(Start start, int near, int exact, long addends, int digits, boolean hasId) {}

  /// The current row's numbers.
  int numbers;

  /// Its cells that start like a number but are none, such as dates.
  int dates;

  /// Its other cells that are not blank.
  int words;

  /// Whether it leaves a column blank that all data rows fill, or has fewer cells than any of them.
  boolean hasGap;

  /// Whether it has a word in a column that had only numbers or dates.
  boolean hasBreak;

  /// The largest ratio of one of its numbers to the largest of that column so far.
  double excess;

  /// The number of data rows.
  long rows;

  private final Amount amount = new Amount();
  private final List<Start> starts = new ArrayList<>();
  private final int width;

  // For each column.
  private final Content[] contents;
  private final boolean[] hadBlank;
  private final boolean[] hadWord;
  private final boolean[] hadValue;
  private final boolean[] hadNegative;
  private final long[] addends;

  // For each column and decimal mark.
  private final double[] values;
  private final double[] units;
  private final double[] sums;
  private final double[] largest;

  private List<String> cells = List.of();
  private int fewestCells = Integer.MAX_VALUE;
  private boolean hadNumber;

  private enum Content {
    BLANK,
    NUMBER,
    DATE,
    WORD
  }

  RowTally(int width) {
    this.width = width;
    contents = new Content[width];
    hadBlank = new boolean[width];
    hadWord = new boolean[width];
    hadValue = new boolean[width];
    hadNegative = new boolean[width];
    addends = new long[width];
    values = new double[MARKS * width];
    units = new double[MARKS * width];
    sums = new double[MARKS * width];
    largest = new double[MARKS * width];
    starts.add(here());
  }

  /// Makes a row the current one. Missing cells are blank.
  void read(List<String> row) {
    cells = row;
    numbers = 0;
    dates = 0;
    words = 0;
    excess = 0;
    hasGap = false;
    hasBreak = false;
    for (int i = 0; i < width; i++) {
      String cell = i < row.size() ? row.get(i) : "";
      if (amount.read(cell)) {
        contents[i] = Content.NUMBER;
        readNumber(i);
      } else if (cell.isBlank()) {
        contents[i] = Content.BLANK;
        hasGap |= rows > 0 && !hadBlank[i];
      } else if (isDate(cell)) {
        contents[i] = Content.DATE;
        dates++;
      } else {
        contents[i] = Content.WORD;
        words++;
        hasBreak |= hadValue[i] && !hadWord[i] && !HeaderRows.isPlaceholder(cell);
      }
    }
    hasGap |= rows > 0 && numbers + dates + words < fewestCells;
  }

  private void readNumber(int column) {
    numbers++;
    double ratio = Double.MAX_VALUE;
    for (int mark = 0, at = MARKS * column; mark < MARKS; mark++, at++) {
      values[at] = amount.value(mark);
      units[at] = amount.unit(mark);
      double size = Math.abs(values[at]);
      ratio = size > largest[at] && largest[at] > 0 ? Math.min(ratio, size / largest[at]) : 0;
    }
    excess = Math.max(excess, ratio);
  }

  /// `3 rows` and `3M` are words.
  private static boolean isDate(String cell) {
    char first = cell.charAt(cell.charAt(0) == ' ' ? 1 : 0);
    char last = cell.charAt(cell.length() - 1);
    return first >= '0' && first <= '9' && (!Character.isLetter(last) || cell.indexOf(':') > 0);
  }

  /// Counts the current row as data.
  void add() {
    rows++;
    hadNumber |= numbers > 0;
    fewestCells = Math.min(fewestCells, numbers + dates + words);
    for (int i = 0; i < width; i++) {
      switch (contents[i]) {
        case BLANK -> hadBlank[i] = true;
        case DATE -> hadValue[i] = true;
        case WORD -> hadWord[i] = hadWord[i] || !HeaderRows.isPlaceholder(cells.get(i));
        case NUMBER -> {
          hadValue[i] = true;
          hadNegative[i] |= values[MARKS * i] < 0;
          addends[i] += values[MARKS * i] == 0 ? 0 : 1;
          for (int at = MARKS * i; at < MARKS * (i + 1); at++) {
            sums[at] += values[at];
            largest[at] = Math.max(largest[at], Math.abs(values[at]));
          }
        }
      }
    }
  }

  boolean hadNumber() {
    return hadNumber;
  }

  boolean isWord(int column) {
    return contents[column] == Content.WORD;
  }

  /// Returns whether the current row leaves the first column or a column of words blank.
  boolean lacksName() {
    for (int i = 0; i < width; i++) {
      if (contents[i] == Content.BLANK && (i == 0 || hadWord[i])) {
        return true;
      }
    }
    return false;
  }

  /// Returns the start of the rows that are yet to be added.
  Start here() {
    return new Start(sums.clone(), addends.clone());
  }

  /// Records that the current row totals the rows since a start, and so ends the groups within.
  void close(Start start) {
    starts.subList(Math.min(starts.indexOf(start) + 1, STARTS_MAX - 1), starts.size()).clear();
    starts.add(here());
  }

  /// Returns the best match with all rows, with the rows since the last total, and if `nested` with
  /// those since any total.
  Match match(boolean nested) {
    Match best = match(starts.getLast(), 1);
    for (int i = nested ? starts.size() - 2 : Math.min(0, starts.size() - 2); i >= 0; i--) {
      Match other = match(starts.get(i), 1);
      best = other.near > best.near ? other : best;
    }
    return best;
  }

  /// Compares a multiple of the current row with all rows.
  Match matchAll(int factor) {
    return match(starts.getFirst(), factor);
  }

  Match match(Start start, int factor) {
    int near = 0;
    int exact = 0;
    int signed = 0;
    int zeros = 0;
    boolean hasId = contents[0] == Content.NUMBER || contents[0] == Content.DATE;
    long most = 0;
    Set<String> agreeing = Set.of();
    for (int i = 0; i < width; i++) {
      long count = addends[i] - start.addends[i];
      // Ids count 1, 2, 3.
      if (contents[i] != Content.NUMBER || count == 0 || (i == 0 && width > 1 && values[0] == 3)) {
        continue;
      }
      if (values[MARKS * i] == 0) {
        zeros += sums[MARKS * i] == start.sums[MARKS * i] ? 1 : 0;
        continue;
      }
      boolean isNear = false;
      boolean isExact = false;
      for (int at = MARKS * i; at < MARKS * (i + 1); at++) {
        double distance =
            Math.abs(sums[at] - start.sums[at] - factor * values[at])
                - ERROR * largest[at] * (double) addends[i];
        isExact |= distance < units[at] / 2;
        isNear |= distance <= Math.min((double) count * units[at] / 2, Math.abs(values[at]) / 100);
      }
      if (isNear || isExact) {
        near++;
        hasId &= i > 0;
        most = Math.max(most, count);
        String digits = Amount.significant(cells.get(i));
        // A sum of values with both signs often returns to one of them.
        if (isExact && (!hadNegative[i] || digits.length() > 3)) {
          exact++;
          agreeing = agreeing.isEmpty() ? new HashSet<>() : agreeing;
          agreeing.add(digits);
        } else if (isExact) {
          signed++;
        }
      }
    }
    return new Match(
        start,
        near == 0 ? 0 : near + zeros,
        exact == 0 ? 0 : exact + signed,
        most,
        exact == 0 ? 0 : agreeing.stream().mapToInt(String::length).sum(),
        hasId);
  }

  /// Returns whether one of the current row's numbers is the mean of its column.
  boolean hasMean() {
    for (int at = 0; at < values.length; at++) {
      long count = addends[at / MARKS];
      if (contents[at / MARKS] == Content.NUMBER
          && count > 1
          && Math.abs(sums[at] / (double) count - values[at]) <= units[at] / 2) {
        return true;
      }
    }
    return false;
  }
}
