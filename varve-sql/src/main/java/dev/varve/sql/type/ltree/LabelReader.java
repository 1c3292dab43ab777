package dev.varve.sql.type.ltree;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.WorkMeter;

/// Reads the labels and signs of a path or a query.
final class LabelReader {
  private static final int LABEL_LENGTH_MAX = 1000;

  private final String type;
  private final String text;
  private int at;

  LabelReader(String type, String text) {
    this.type = type;
    this.text = text;
  }

  boolean accept(char sign) {
    boolean found = at < text.length() && text.charAt(at) == sign;
    at += found ? 1 : 0;
    return found;
  }

  void expect(char sign) {
    if (!accept(sign)) {
      throw expected(String.valueOf(sign));
    }
  }

  void expectEnd() {
    if (at < text.length()) {
      throw expected("the end");
    }
  }

  LabelReader skipSpace() {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
    return this;
  }

  String label() {
    int start = at;
    for (int length = 0; at < text.length() && isInLabel(text.codePointAt(at)); length++) {
      if (length == LABEL_LENGTH_MAX) {
        throw new SqlException(
            SqlState.NAME_TOO_LONG, "a label may have at most " + LABEL_LENGTH_MAX + " characters");
      }
      at = text.offsetByCodePoints(at, 1);
    }
    if (at == start) {
      throw expected("a label");
    }
    WorkMeter.spend(WorkMeter.ITEM);
    return text.substring(start, at);
  }

  private static boolean isInLabel(int c) {
    return Character.isLetterOrDigit(c) || c == '_' || c == '-';
  }

  /// Reads a number of labels, or returns `absent`.
  int count(int absent) {
    int start = at;
    int count = 0;
    for (; at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9'; at++) {
      count = Ltree.checkCount(10 * count + text.charAt(at) - '0');
    }
    return at == start ? absent : count;
  }

  SqlException expected(String what) {
    return new SqlException(
        SqlState.SYNTAX_ERROR,
        "syntax error in %s %s: expected %s at character %d"
            .formatted(type, Values.describe(text), what, at + 1));
  }
}
