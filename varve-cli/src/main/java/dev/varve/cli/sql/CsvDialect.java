package dev.varve.cli.sql;

import dev.varve.cli.input.CsvLayout;
import dev.varve.cli.input.InputRecord;
import dev.varve.cli.input.InputRecord.Kind;
import dev.varve.cli.input.TotalLabel;

/// What quotes mean in a CSV file. `sql --csv` quotes a field only if the syntax requires it, or to
/// mark text that would read as NULL, a number, a date or a total. Other programs quote every
/// string, or every field.
final class CsvDialect {

  private final CsvLayout layout;
  private boolean hasUnquoted;
  private boolean hasMarked;
  private boolean hasNeedlessQuotes;

  CsvDialect(CsvLayout layout) {
    this.layout = layout;
  }

  /// Returns whether any reader needs this field in quotes, to find its ends and the delimiter.
  static boolean needsQuotes(String field) {
    for (int i = 0; i < field.length(); i++) {
      char c = field.charAt(i);
      if (c < ' ' || c == ',' || c == ';' || c == '|' || c == '"') {
        return true;
      }
    }
    return isPadded(field);
  }

  private static boolean hasDigit(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isDigit(text.charAt(i))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isPadded(String field) {
    return field.strip().length() < field.length();
  }

  /// Returns whether quotes around this text say more than where the field ends.
  static boolean isMarked(String quoted) {
    return isPadded(quoted) || !needsQuotes(quoted);
  }

  /// Returns whether this text would not be loaded as text without quotes.
  static boolean needsMark(String text) {
    if (text.isEmpty()) {
      return true;
    }
    if (text.length() > "false".length()
        && text.length() != Notation.UUID_LENGTH
        && !hasDigit(text)) {
      return false;
    }
    return Notation.isTyped(text);
  }

  /// Returns whether a row with this text might be taken for a total without quotes.
  static boolean isLabel(String text) {
    return !hasDigit(text) && TotalLabel.of(text) == TotalLabel.TOTAL;
  }

  void observe(String heading, String text, Kind kind) {
    hasUnquoted |= kind == Kind.TEXT;
    if (kind == Kind.QUOTED && !hasNeedlessQuotes && isMarked(text)) {
      boolean marked = isPadded(text) || needsMark(text) || isLabel(text) || text.equals(heading);
      hasMarked |= marked;
      hasNeedlessQuotes = !marked;
    }
  }

  char delimiter() {
    return layout.delimiter();
  }

  /// A file with one column has no delimiter that could tell where it is from.
  boolean hasDelimiter() {
    return layout.names().size() > 1;
  }

  boolean isCommaSeparated() {
    return layout.delimiter() == ',';
  }

  /// Returns whether the file is quoted as `sql --csv` does it, and has text marked that way.
  boolean marksText() {
    return hasMarked && !hasNeedlessQuotes && isCommaSeparated() && !layout.isHeaderQuoted();
  }

  /// Returns whether a row has no value, not even an empty string.
  boolean isEmpty(InputRecord.Values row) {
    for (int i = 0; i < row.values().size(); i++) {
      String text = row.values().get(i);
      if (text != null && (!text.isBlank() || isString(row.kinds().get(i)))) {
        return false;
      }
    }
    return true;
  }

  /// Returns whether an empty field of this kind is a string rather than NULL. Quotes say nothing
  /// in a file that quotes every field.
  boolean isString(Kind kind) {
    return kind != Kind.TEXT && (hasUnquoted || !layout.isHeaderQuoted());
  }
}
