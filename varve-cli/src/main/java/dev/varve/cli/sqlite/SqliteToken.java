package dev.varve.cli.sqlite;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A word, number, quoted text, sign or whole parenthesis of SQLite's dialect.
///
/// @param text the token without its quotes or outer parentheses
record SqliteToken(Kind kind, String text) {
  /// A number, or an operator of several signs.
  private static final Pattern COMPOUND =
      Pattern.compile(
          "(?:\\d++\\.?\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?(?![\\w$])|->>|->|[<>!=]=|<>|<<|>>|\\|\\|");

  enum Kind {
    BARE,
    /// A name in quotes or brackets.
    QUOTED,
    STRING,
    GROUP
  }

  /// Splits SQL, without its comments. What is left open ends with the text.
  static List<SqliteToken> split(String sql) {
    List<SqliteToken> tokens = new ArrayList<>();
    int depth = 0;
    int groupStart = 0;
    for (int at = 0, end; at < sql.length(); at = end) {
      char c = sql.charAt(at);
      end = end(sql, at);
      if (c == '(') {
        groupStart = depth++ == 0 ? end : groupStart;
      } else if (depth > 0) {
        if (c == ')' && --depth == 0) {
          tokens.add(new SqliteToken(Kind.GROUP, sql.substring(groupStart, at)));
        }
      } else if (isQuote(c)) {
        String inner = sql.substring(at + 1, Math.max(at + 1, end - 1));
        tokens.add(
            new SqliteToken(
                c == '\'' ? Kind.STRING : Kind.QUOTED,
                c == '[' ? inner : inner.replace("" + c + c, "" + c)));
      } else if (c > ' ' && !sql.startsWith("--", at) && !sql.startsWith("/*", at)) {
        tokens.add(new SqliteToken(Kind.BARE, sql.substring(at, end)));
      }
    }
    return tokens;
  }

  /// Splits SQL into its parts between commas.
  static List<List<SqliteToken>> items(String sql) {
    List<List<SqliteToken>> items = new ArrayList<>();
    items.add(new ArrayList<>());
    for (SqliteToken token : split(sql)) {
      if (token.keyword().equals(",")) {
        items.add(new ArrayList<>());
      } else {
        items.getLast().add(token);
      }
    }
    items.removeIf(List::isEmpty);
    return items;
  }

  private static int end(String sql, int start) {
    char c = sql.charAt(start);
    if (sql.startsWith("--", start)) {
      return after(sql, "\n", start);
    }
    if (sql.startsWith("/*", start)) {
      return after(sql, "*/", start + 2);
    }
    if (c == '[') {
      return after(sql, "]", start);
    }
    int end = start;
    if (isQuote(c)) {
      while (end < sql.length() && sql.charAt(end) == c) {
        end = after(sql, String.valueOf(c), end + 1);
      }
      return end;
    }
    if (c > ' ' && !Character.isLetter(c)) {
      Matcher compound = COMPOUND.matcher(sql).region(start, sql.length());
      if (compound.lookingAt()) {
        return compound.end();
      }
    }
    while (end < sql.length() && isInWord(sql.charAt(end))) {
      end++;
    }
    return Math.max(end, start + 1);
  }

  private static int after(String sql, String mark, int from) {
    int found = sql.indexOf(mark, from);
    return found < 0 ? sql.length() : found + mark.length();
  }

  private static boolean isQuote(char c) {
    return "'\"`[".indexOf(c) >= 0;
  }

  private static boolean isInWord(char c) {
    return c > 127 || c == '_' || c == '$' || Character.isLetterOrDigit(c);
  }

  /// Returns a bare token in upper case, and the empty string for any other.
  String keyword() {
    return kind == Kind.BARE && text.chars().allMatch(c -> c < 128)
        ? text.toUpperCase(Locale.ROOT)
        : "";
  }

  /// Returns a name as SQLite compares it: only ASCII letters have a case.
  static String fold(String name) {
    char[] chars = name.toCharArray();
    for (int i = 0; i < chars.length; i++) {
      chars[i] = chars[i] < 128 ? Character.toLowerCase(chars[i]) : chars[i];
    }
    return new String(chars);
  }
}
