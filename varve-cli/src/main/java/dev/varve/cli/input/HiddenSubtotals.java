package dev.varve.cli.input;

import dev.varve.cli.input.CsvParser.Cells;
import dev.varve.cli.input.RowTally.Match;
import dev.varve.cli.input.RowTally.Start;
import java.util.List;

/// Finds subtotals that look like data. One row that is the sum of those before it can be a
/// coincidence, but a chain of them, each for the rows since the previous one, is not.
final class HiddenSubtotals {
  private static final int CONVINCING_DIGITS = 5;

  private final RowTally tally;
  private Start start;
  private int links;
  private int digits;
  private long firstLine;
  private long lastRow;
  private boolean firstHadGap;
  private List<String> previous = List.of();

  HiddenSubtotals(RowTally tally) {
    this.tally = tally;
    start = tally.here();
  }

  /// Starts a new chain after a known total.
  void restart() {
    start = tally.here();
    links = 0;
    digits = 0;
  }

  /// Adds the tally's current row to it, and returns whether the chain is now convincing.
  boolean add(Cells row) {
    // A grand total directly after the chain is half of all rows so far.
    boolean mayBeGrand = links > 1 && lastRow == tally.rows;
    Match match =
        tally.numbers == 0 || tally.dates > 0
            ? null
            : mayBeGrand ? tally.matchAll(2) : tally.match(start, 1);
    boolean isLink = match != null && match.exact() == tally.numbers && match.addends() > 1;
    boolean lacksName = isLink && tally.lacksName();
    boolean hasGap = tally.hasGap;
    tally.add();
    if (match == null || !isLink) {
      return false;
    }
    if (links++ == 0) {
      firstLine = row.line();
      firstHadGap = hasGap && lacksName;
    }
    // Values that cycle, such as 1, 2, 3, 1, 2, 3, repeat one coincidence.
    List<String> numbers = row.values().stream().filter(new Amount()::read).toList();
    digits += numbers.equals(previous) ? 0 : match.digits();
    previous = numbers;
    start = tally.here();
    lastRow = tally.rows;
    return links > 1 && (mayBeGrand || digits >= CONVINCING_DIGITS || (firstHadGap && lacksName));
  }

  long firstLine() {
    return firstLine;
  }
}
