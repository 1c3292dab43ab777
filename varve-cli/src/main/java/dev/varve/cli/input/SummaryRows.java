package dev.varve.cli.input;

import dev.varve.cli.input.CsvParser.Cells;
import dev.varve.cli.input.RowTally.Match;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Removes totals, subtotals and footers from the rows of a table, wherever they are.
///
/// No single sign is enough, because a company is called Total and 30 follows 10 and 20. The signs
/// are a label, numbers that are the sums of the rows above, a shape unlike that of those rows, and
/// a place at the end. A row is skipped if a label and a sum agree with a third sign. A row with
/// weaker evidence stops the reading, unless the user has decided.
final class SummaryRows {
  /// The most rows of totals and footers that end a table.
  private static final int TAIL_ROWS = 20;

  private static final int TAIL_ROW_CHARS = 1 << 16;
  private static final int BLANK_ROWS_HELD = 1000;
  private static final int NAMES_KEPT = 200;
  private static final int NAME_CHARS = 60;

  /// A sum with this many significant digits is no coincidence.
  private static final int CONVINCING_DIGITS = 4;

  private static final Pattern DIGITS = Pattern.compile("\\d+");
  private static final Pattern PLAIN_WORD =
      Pattern.compile("(?i)(?!true$|false$|\\p{XDigit}{8}-)\\p{L}[^,;|\"\\p{Cc}]*+(?<! )");
  private static final Pattern RULE = Pattern.compile(" *(?:[-=_]{3,})? *");
  private static final Pattern PROSE = Pattern.compile("\\p{L}{4}|\\p{IsLo}{2}|```|---");
  private static final Pattern NOTE =
      Pattern.compile(
          "(?s)\\s*(?:[#*©(†`=]|--|//|\\d+ \\p{L}).*|.*(?:[:：] |[:：.]$).*|(?:\\S+ ){4}.*");

  /// The rows below the header, with blank and malformed ones.
  interface Source {
    @Nullable Cells next() throws IOException;
  }

  private enum Verdict {
    DATA,
    DOUBT,
    SUMMARY
  }

  private final Source source;
  private final CsvLayout layout;
  private final boolean skipsDoubts;
  private final Consumer<String> notes;
  private final RowTally tally;
  private final Amount amount = new Amount();
  private final Deque<Cells> ahead = new ArrayDeque<>();

  /// The words of the first data rows, without their digits.
  private final Set<String> names = new HashSet<>();

  private final HiddenSubtotals subtotals;
  private boolean ended;

  /// Whether the first data rows have plain words in quotes, which then mark nothing.
  private boolean quotesWords;

  private boolean afterBlank;
  private boolean afterSummary;

  /// Whether the previous row was a sum too, as in a series that doubles.
  private boolean afterSum;

  private boolean hadSummary;
  private boolean hadBlank;
  private long skipped;
  private long firstSkipped;

  /// The first row, if it has a label. It may total the rows below it.
  private @Nullable Cells top;

  /// @param skipsDoubts whether a row that may be a summary is skipped too
  SummaryRows(Source source, CsvLayout layout, boolean skipsDoubts, Consumer<String> notes) {
    this.source = source;
    this.layout = layout;
    this.skipsDoubts = skipsDoubts;
    this.notes = notes;
    tally = new RowTally(layout.names().size());
    subtotals = new HiddenSubtotals(tally);
  }

  /// Returns the next row that is no summary, or null at the end.
  ///
  /// @throws UsageException if a row may be either
  @Nullable Cells next() throws IOException {
    while (!ahead.isEmpty() || readAhead()) {
      Cells row = ahead.remove();
      boolean isBlank = row.isBlank();
      boolean isRule = !isBlank && isRule(row);
      if (!isRule && (isBlank || row.problem() != null || isData(row))) {
        hadBlank |= afterBlank && !isBlank;
        afterBlank = isBlank;
        return row;
      }
      firstSkipped = skipped++ == 0 ? row.line() : firstSkipped;
      afterBlank |= isRule;
      afterSummary |= !isRule;
      hadSummary |= !isRule;
    }
    finish();
    return null;
  }

  /// Returns whether a row only draws a line across the table, or closes a block of Markdown.
  private boolean isRule(Cells row) {
    return layout.names().size() > 1
        && row.problem() == null
        && "-=_`".indexOf(row.text().charAt(0)) >= 0
        && (row.text().equals("```")
            || (row.filled() > 1 && row.values().stream().allMatch(RULE.asMatchPredicate())));
  }

  private boolean readAhead() throws IOException {
    Cells row = ended ? null : source.next();
    ended = row == null;
    return row != null && ahead.add(row);
  }

  private boolean isData(Cells row) throws IOException {
    tally.read(row.values());
    Match match = tally.match(false);
    boolean stands =
        match.near() > 0
            || isOdd()
            || tally.excess > 1.5
            || tally.rows == 0
            || hadSummary
            || isLastOfBlock();
    TotalLabel label = stands ? label(row) : TotalLabel.NONE;
    match = label != TotalLabel.NONE && hadSummary ? tally.match(true) : match;
    Verdict verdict = stands && !isMarkedAsText(row) ? judge(row, label, match) : Verdict.DATA;
    if (!layout.fits(row.values().size())) {
      // The caller rejects it.
      return verdict == Verdict.DATA || (verdict == Verdict.DOUBT && !skipsDoubts);
    }
    if (verdict == Verdict.DOUBT && !skipsDoubts) {
      throw new UsageException(
          "line %d may be a total or a footer rather than data; add --totals skip to leave out such rows, or --totals keep"
              .formatted(row.line()));
    }
    if (verdict != Verdict.DATA) {
      tally.close(match.start());
      subtotals.restart();
      return false;
    }
    afterSum = match.exact() > 0 && match.addends() > 2;
    add(row, label);
    return true;
  }

  private void add(Cells row, TotalLabel label) {
    if (tally.rows == 0 && label.compareTo(TotalLabel.PARTIAL) >= 0 && !isMarkedAsText(row)) {
      top = row;
    }

    if (tally.rows < NAMES_KEPT && names.size() < 10 * NAMES_KEPT) {
      names.addAll(words(row));
      quotesWords |=
          row.quoted().stream().mapToObj(row.values()::get).anyMatch(SummaryRows::isPlainWord);
    }
    if (subtotals.add(row)) {
      throw late(
          "line %d and line %d seem to be subtotals".formatted(subtotals.firstLine(), row.line()));
    }
    afterSummary = false;
  }

  private boolean isOdd() {
    return tally.hasGap || tally.hasBreak;
  }

  private Verdict judge(Cells row, TotalLabel label, Match match) throws IOException {
    if (tally.rows == 0) {
      return skipsDoubts && label == TotalLabel.TOTAL ? Verdict.SUMMARY : Verdict.DATA;
    }
    Verdict verdict =
        switch (label) {
          case TOTAL -> judgeTotal(match);
          case PARTIAL ->
              match.hasId() || (!hadSummary && names.containsAll(words(row)))
                  ? Verdict.DATA
                  : judgePartial(match);
          case STATISTIC ->
              (isOdd() || afterBlank || afterSummary || tally.hasMean()) && isAtEnd()
                  ? summaryIf(afterSummary)
                  : Verdict.DATA;
          case NONE -> Verdict.DATA;
        };
    if (verdict != Verdict.DATA) {
      return verdict;
    }
    if (isBareTotal(row, match)) {
      return Verdict.DOUBT;
    }
    return isFooter(row)
        ? summaryIf(afterSummary && tally.numbers == 0 && isNote(row))
        : Verdict.DATA;
  }

  private static Verdict summaryIf(boolean isCertain) {
    return isCertain ? Verdict.SUMMARY : Verdict.DOUBT;
  }

  private Verdict judgeTotal(Match match) throws IOException {
    boolean follows = hadSummary;
    boolean isLast = isAtEnd();
    if (match.near() > 0 && (match.addends() > 1 || isOdd() || follows || isLast)) {
      boolean mostAgree = 2 * match.near() > tally.numbers && tally.words + tally.dates == 1;
      return summaryIf(isOdd() || follows || (isLast && mostAgree));
    }
    boolean isDoubtful =
        follows
            || (isOdd() && tally.numbers > 0)
            || (isLast && (isOdd() || afterBlank || tally.excess > 1));
    return isDoubtful ? Verdict.DOUBT : Verdict.DATA;
  }

  private Verdict judgePartial(Match match) throws IOException {
    boolean follows = hadSummary;
    if (match.near() > 0
        && (match.addends() > 1 || tally.hasBreak || follows)
        && (2 * match.near() > tally.numbers || match.digits() >= CONVINCING_DIGITS)) {
      return summaryIf(follows || (isOdd() && match.digits() > 2));
    }
    return (isOdd() && follows) || ((tally.hasBreak || afterBlank) && isAtEnd())
        ? Verdict.DOUBT
        : Verdict.DATA;
  }

  /// Returns whether a row without a known label is a total. The more it resembles the data, the
  /// less likely its sums must be.
  private boolean isBareTotal(Cells row, Match match) throws IOException {
    boolean convinces = match.digits() >= CONVINCING_DIGITS;
    if (match.exact() == 0
        || tally.dates > 0
        || (2 * match.exact() < tally.numbers && !convinces)) {
      return false;
    }
    boolean lacksName = tally.words == 0 && tally.hasGap;
    if (match.addends() < 2) {
      return hadSummary && isOdd();
    }
    if (tally.hasBreak || (lacksName && (tally.lacksName() || isAtEnd()))) {
      return true;
    }
    if (tally.words > 0 && names.containsAll(words(row)) && !tally.lacksName()) {
      return false;
    }
    if (tally.hasGap || (afterBlank && isAtEnd())) {
      return hadSummary || afterBlank || match.digits() >= (match.addends() > 2 ? 2 : 3);
    }
    boolean isUnlikely =
        !afterSum
            && match.addends() > 2
            && (convinces
                || (match.exact() > 1 && match.digits() > 1)
                || isShouted(row)
                || (match.addends() > 5 && tally.excess >= 3));
    return isUnlikely && (match.exact() == tally.numbers || match.exact() > 1) && isAtEnd();
  }

  private boolean isFooter(Cells row) throws IOException {
    if (layout.names().size() < 2 || tally.words == 0) {
      return false;
    }
    boolean isApart = afterBlank || afterSummary;
    boolean isAlone = tally.words == 1 && tally.numbers + tally.dates == 0 && tally.hasGap;
    boolean isCaption =
        row.values().getFirst().strip().endsWith(":")
            && names.stream().noneMatch(name -> name.endsWith(":"));
    boolean looksSo =
        isAlone
            ? afterSummary
                || tally.hasBreak
                || isNote(row)
                || (tally.rows > 1
                    && tally.hadNumber()
                    && ((afterBlank && !hadBlank) || isLonger(row)))
            : isCaption || (tally.hasBreak && (isApart || (tally.hasGap && tally.numbers == 0)));
    return looksSo && row.values().stream().anyMatch(PROSE.asPredicate()) && isAtEnd();
  }

  /// Returns whether a row's name is in capitals, unlike the others.
  private boolean isShouted(Cells row) {
    Predicate<String> inCapitals =
        word ->
            word.chars().anyMatch(Character::isUpperCase)
                && word.chars().noneMatch(Character::isLowerCase);
    return words(row).stream().anyMatch(inCapitals) && names.stream().noneMatch(inCapitals);
  }

  /// Returns whether a row has a phrase where the others have names.
  private boolean isLonger(Cells row) {
    ToLongFunction<String> spaces = text -> text.chars().filter(c -> c == ' ').count();
    return words(row).stream().mapToLong(spaces).sum()
        > 1 + names.stream().mapToLong(spaces).max().orElse(0);
  }

  private static boolean isNote(Cells row) {
    return row.values().stream()
        .anyMatch(cell -> cell.length() > NAME_CHARS || NOTE.matcher(cell).matches());
  }

  private List<String> words(Cells row) {
    return IntStream.range(0, layout.names().size())
        .filter(tally::isWord)
        .mapToObj(row.values()::get)
        .filter(word -> word.length() <= NAME_CHARS)
        .map(word -> DIGITS.matcher(word.strip()).replaceAll(""))
        .toList();
  }

  private static TotalLabel label(Cells row) {
    TotalLabel best = TotalLabel.NONE;
    for (String cell : row.values()) {
      TotalLabel label = TotalLabel.of(cell);
      best = label.compareTo(best) > 0 ? label : best;
    }
    return best;
  }

  /// `sql --csv` puts a label in quotes, but not all headings.
  private boolean isMarkedAsText(Cells row) {
    return layout.delimiter() == ','
        && !layout.header().isEmpty()
        && !layout.isHeaderQuoted()
        && row.quoted().stream()
            .mapToObj(row.values()::get)
            .anyMatch(cell -> cell.indexOf(',') < 0 && TotalLabel.of(cell) == TotalLabel.TOTAL)
        && !quotesWords;
  }

  private static boolean isPlainWord(String cell) {
    return PLAIN_WORD.matcher(cell).matches() && TotalLabel.of(cell) != TotalLabel.TOTAL;
  }

  private boolean isLastOfBlock() throws IOException {
    return (ahead.isEmpty() && !readAhead())
        || !layout.fits(ahead.element().values().size())
        || ahead.element().isBlank();
  }

  /// Returns whether only blank rows, totals and footers follow.
  private boolean isAtEnd() throws IOException {
    int held = 0;
    for (Cells row : ahead) {
      if (!row.isBlank() && (++held > TAIL_ROWS || !mayFollowData(row))) {
        return false;
      }
    }
    while (readAhead()) {
      Cells row = ahead.getLast();
      if (!row.isBlank() && (++held > TAIL_ROWS || !mayFollowData(row))) {
        return false;
      }
      if (ahead.size() > BLANK_ROWS_HELD) {
        // A sheet can end in a million blank rows, and data rarely follows so many.
        return true;
      }
    }
    return true;
  }

  private boolean mayFollowData(Cells row) {
    return row.problem() == null
        && row.text().length() <= TAIL_ROW_CHARS
        && (!layout.fits(row.values().size())
            || isRule(row)
            || (row.filled() == 1 && layout.names().size() > 1)
            || label(row) != TotalLabel.NONE
            || row.values().getFirst().strip().endsWith(":")
            || (tally.hadNumber() && row.values().stream().noneMatch(amount::read)));
  }

  private void finish() {
    if (top != null) {
      long line = top.line();
      tally.read(top.values());
      top = null;
      Match match = tally.matchAll(2);
      if (match.addends() > 2 && (2 * match.near() > tally.numbers || match.digits() > 1)) {
        throw skipsDoubts
            ? late("line " + line + " seems to be a total")
            : new UsageException(
                "line %d may be the total of the rows below it; add --totals skip to leave it out, or --totals keep"
                    .formatted(line));
      }
    }
    if (skipped > 0) {
      notes.accept(
          "skipped %s of totals or footers, starting at line %d; --totals keep loads such rows"
              .formatted(Amounts.count(skipped, "row"), firstSkipped));
      skipped = 0;
    }
  }

  /// Returns the error for a row that was returned as data before it turned out to be none.
  private static UsageException late(String finding) {
    return new UsageException(
        finding + "; remove such rows from the file, or add --totals keep if they are data");
  }
}
