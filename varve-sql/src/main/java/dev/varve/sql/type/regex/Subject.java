package dev.varve.sql.type.regex;

/// The text of one search, with the count of work that paces the checks for cancellation.
final class Subject {
  final String text;
  final Regex.Guard guard;
  private int work;

  Subject(String text, Regex.Guard guard) {
    this.text = text;
    this.guard = guard;
  }

  void spend(int steps) {
    work += steps;
    if (work > 1 << 16) {
      work = 0;
      guard.checkCancelled();
    }
  }

  /// Returns the code point before or after a position, or -1 at the edge of the text.
  int beside(int at, boolean before) {
    if (before) {
      return at == 0 ? -1 : text.codePointBefore(at);
    }
    return at == text.length() ? -1 : text.codePointAt(at);
  }
}
