package dev.varve.sql.type.regex;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;

/// Translates the patterns of `SIMILAR TO`.
public final class SimilarPattern {
  private SimilarPattern() {}

  /// Returns the equivalent regular expression. The part between two escaped double quotes becomes
  /// its only group.
  public static String toRegex(String pattern, String escape) {
    if (escape.codePointCount(0, escape.length()) > 1) {
      throw new SqlException(
          SqlState.INVALID_ESCAPE_SEQUENCE, "invalid escape string: it must be one character");
    }
    StringBuilder out = new StringBuilder("^(?:");
    int separators = 0;
    int brackets = 0;
    int firstMember = 0;
    for (PatternText in = new PatternText(pattern); !in.atEnd(); ) {
      int at = in.at;
      int c = in.next();
      if (escape.indexOf(c) == 0) {
        if (brackets == 0 && in.accept("\"")) {
          out.append(separator(++separators));
        } else if (!in.atEnd()) {
          out.append('\\').appendCodePoint(in.next());
        }
      } else if (brackets > 0) {
        out.append(c == '\\' ? "\\" : "").appendCodePoint(c);
        brackets += c == '[' ? 1 : c == ']' && at > firstMember ? -1 : 0;
      } else if (c == '[') {
        out.append(in.accept("^") ? "[^" : "[");
        brackets = 1;
        firstMember = in.at;
      } else {
        out.append(
            switch (c) {
              case '%' -> ".*";
              case '_' -> ".";
              case '(' -> "(?:";
              case '\\', '.', '^', '$' -> "\\" + (char) c;
              default -> Character.toString(c);
            });
      }
    }
    return out.append(")$").toString();
  }

  /// The part before the group matches as little as possible, and the group as much.
  private static String separator(int number) {
    if (number > 2) {
      throw new SqlException(
          SqlState.INVALID_USE_OF_ESCAPE_CHARACTER,
          "SQL regular expression may not contain more than two escape-double-quote separators");
    }
    return number == 1 ? "){1,1}?(" : "){1,1}(?:";
  }
}
