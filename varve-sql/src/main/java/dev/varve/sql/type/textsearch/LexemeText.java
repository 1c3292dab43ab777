package dev.varve.sql.type.textsearch;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;

/// A position in the text of a `tsvector` or a `tsquery`, which quote their lexemes alike.
final class LexemeText {
  static final int END = -1;
  static final String OPERATORS = "!&|()<";

  final String text;
  private final String type;
  int at;

  LexemeText(String text, String type) {
    this.text = text;
    this.type = type;
  }

  static void quote(StringBuilder out, String lexeme) {
    out.append('\'').append(lexeme.replace("\\", "\\\\").replace("'", "''")).append('\'');
  }

  static boolean isSpace(int c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }

  int peek() {
    return at < text.length() ? text.charAt(at) : END;
  }

  boolean accept(char c) {
    boolean found = peek() == c;
    at += found ? 1 : 0;
    return found;
  }

  /// Skips white space, and returns whether any text is left.
  boolean skipSpace() {
    while (isSpace(peek())) {
      at++;
    }
    return at < text.length();
  }

  /// Reads digits. A large number becomes a million.
  int number() {
    int start = at;
    int value = 0;
    for (; peek() >= '0' && peek() <= '9'; at++) {
      value = Math.min(1_000_000, 10 * value + peek() - '0');
    }
    require(at > start);
    return value;
  }

  /// Reads a lexeme. Without quotes it ends at white space, a colon or one of the delimiters.
  String lexeme(String delimiters) {
    StringBuilder word = new StringBuilder();
    boolean quoted = accept('\'');
    while (quoted
        ? !accept('\'') || peek() == '\''
        : peek() != END
            && !isSpace(peek())
            && delimiters.indexOf(peek()) < 0
            && (peek() != ':' || word.isEmpty())) {
      accept('\\');
      require(peek() != END);
      word.append(text.charAt(at++));
    }
    require(!word.isEmpty());
    return word.toString();
  }

  void require(boolean condition) {
    if (!condition) {
      throw error("syntax error");
    }
  }

  SqlException error(String what) {
    String shown = text.length() > 200 ? text.substring(0, 200) + "..." : text;
    return new SqlException(SqlState.SYNTAX_ERROR, what + " in " + type + ": \"" + shown + "\"");
  }
}
