package dev.varve.sql.syntax;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.syntax.Token.Kind;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.UnicodeEscapes;
import dev.varve.sql.type.Utf8;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Reads one quoted string or name. Strings that only white space with a line break separates are
/// one string.
final class QuotedText {
  private static final Pattern UESCAPE = Pattern.compile("(?i)\\s*+uescape\\s*+(?:'(.)')?");

  private final String sql;
  private final int start;
  private int at;
  private boolean strict;

  private QuotedText(String sql, int start, int opening) {
    this.sql = sql;
    this.start = start;
    at = opening;
  }

  /// @param start the position of the token, including a prefix such as `E`
  /// @param opening the position of the opening quote
  /// @param escapes whether a backslash starts an escape
  static Token read(Kind kind, String sql, int start, int opening, boolean escapes) {
    return new QuotedText(sql, start, opening).read(kind, escapes);
  }

  /// Reads `U&'...'` or `U&"..."` with its `UESCAPE` clause.
  static Token unicode(String sql, int start) {
    Kind kind = sql.charAt(start + 2) == '"' ? Kind.QUOTED_NAME : Kind.STRING;
    Token raw = read(kind, sql, start, start + 2, false);
    if (raw.kind() != kind) {
      return raw;
    }
    Matcher clause = UESCAPE.matcher(sql).region(raw.end(), sql.length());
    boolean custom = clause.lookingAt();
    String escape = custom ? clause.group(1) : "\\";
    int end = custom ? clause.end() : raw.end();
    if (escape == null || !escape.matches("[^\\p{XDigit}+'\"\\s]")) {
      return new Token(Kind.MALFORMED, "invalid Unicode escape character", start, end);
    }
    try {
      return new Token(
          kind, UnicodeEscapes.resolve(raw.text(), escape.charAt(0), false), start, end);
    } catch (SqlException e) {
      return new Token(Kind.MALFORMED, e.reason(), start, end);
    }
  }

  private Token read(Kind kind, boolean escapes) {
    char quote = sql.charAt(at++);
    int close = sql.indexOf(quote, at);
    if (close >= 0 && !escapes && resumption(close, quote) < 0) {
      return new Token(kind, sql.substring(at, close), start, close + 1);
    }
    StringBuilder text = new StringBuilder();
    while (at < sql.length()) {
      char c = sql.charAt(at);
      if (c == quote) {
        int resumed = resumption(at, quote);
        if (resumed < 0) {
          return finished(kind, text.toString(), escapes);
        }
        if (resumed == at + 1) {
          text.append(c);
        }
        at = resumed + 1;
      } else if (escapes && c == '\\' && at + 1 < sql.length()) {
        escape(text);
      } else {
        text.append(sql.charAt(at++));
      }
    }
    return new Token(Kind.UNTERMINATED, quote == '\'' ? "string" : "quoted name", start, at);
  }

  /// Throws for the escapes and characters of a string that only Varve accepts.
  static void requireStandard(String sql, Token string) {
    if (string.text().indexOf(0) >= 0) {
      throw Strict.zeroByte();
    }
    if (Character.toLowerCase(sql.charAt(string.start())) == 'e') {
      QuotedText again = new QuotedText(sql, string.start(), string.start() + 1);
      again.strict = true;
      var _ = again.read(Kind.STRING, true);
    }
  }

  private Token finished(Kind kind, String text, boolean escapes) {
    try {
      return new Token(kind, escapes ? UnicodeEscapes.paired(text) : text, start, at + 1);
    } catch (SqlException e) {
      return new Token(Kind.MALFORMED, e.reason(), start, at + 1);
    }
  }

  /// Returns the position of the quote that doubles or reopens the one at `close`, or -1.
  private int resumption(int close, char quote) {
    boolean lineBreak = false;
    boolean comment = false;
    for (int i = close + 1; i < sql.length(); i++) {
      char c = sql.charAt(i);
      if (c == '\n' || c == '\r') {
        lineBreak = true;
        comment = false;
      } else if (comment || sql.startsWith("--", i)) {
        comment = true;
      } else if (c > ' ') {
        return c == quote && (i == close + 1 || (lineBreak && quote == '\'')) ? i : -1;
      }
    }
    return -1;
  }

  private int digit(int ahead, int radix) {
    return at + ahead < sql.length() && sql.charAt(at + ahead) < 128
        ? Character.digit(sql.charAt(at + ahead), radix)
        : -1;
  }

  private boolean atByte() {
    return sql.startsWith("\\", at)
        && (digit(1, 8) >= 0 || (sql.startsWith("x", at + 1) && digit(2, 16) >= 0));
  }

  private void escape(StringBuilder text) {
    if (atByte()) {
      text.append(bytes());
      return;
    }
    char c = sql.charAt(at + 1);
    at += 2;
    if (strict
        && (c == 'u' || c == 'U')
        && IntStream.range(0, c == 'u' ? 4 : 8).anyMatch(i -> digit(i, 16) < 0)) {
      throw new SqlException(SqlState.INVALID_ESCAPE_SEQUENCE, "invalid Unicode escape");
    }
    if ((c == 'u' || c == 'U') && digit(0, 16) >= 0) {
      int point = code(16, c == 'u' ? 4 : 8);
      // A lone surrogate stands for a number that is no code point, and is rejected as well.
      text.appendCodePoint(Character.isValidCodePoint(point) ? point : Character.MIN_SURROGATE);
    } else {
      int known = "nrtbfv".indexOf(c);
      text.append(known < 0 ? c : "\n\r\t\b\f\013".charAt(known));
    }
  }

  /// Reads consecutive escapes of bytes as UTF-8, or as Latin-1 if they are not valid UTF-8.
  private String bytes() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    while (atByte()) {
      boolean hex = digit(1, 8) < 0;
      at += hex ? 2 : 1;
      bytes.write(hex ? code(16, 2) : code(8, 3));
    }
    String text =
        strict ? Utf8.decode(bytes.toByteArray(), 0, bytes.size()) : bytes.toString(UTF_8);
    return Arrays.equals(text.getBytes(UTF_8), bytes.toByteArray())
        ? text
        : bytes.toString(ISO_8859_1);
  }

  private int code(int radix, int maxDigits) {
    int code = 0;
    for (int i = 0; i < maxDigits && digit(0, radix) >= 0; i++, at++) {
      code = code * radix + digit(0, radix);
    }
    return code;
  }
}
