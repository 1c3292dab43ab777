package dev.varve.sql.type;

import java.util.HexFormat;

/// Resolves the escapes of `U&'...'` and of `unistr`.
public final class UnicodeEscapes {
  private UnicodeEscapes() {}

  /// Replaces an escape character and four hexadecimal digits, or `+` and six.
  ///
  /// @param lettered whether `u` with four digits and `U` with eight are also accepted
  public static String resolve(String text, char escape, boolean lettered) {
    StringBuilder out = new StringBuilder(text.length());
    for (int at = 0; at < text.length(); ) {
      char c = text.charAt(at++);
      char next = at < text.length() ? text.charAt(at) : ' ';
      if (c != escape || next == escape) {
        out.append(c);
        at += c == escape ? 1 : 0;
        continue;
      }
      int form = (lettered ? "u+U" : "\0+").indexOf(next);
      int start = form < 0 ? at : at + 1;
      at = start + 4 + 2 * Math.max(form, 0);
      if (at > text.length()
          || !text.substring(start, at).chars().allMatch(HexFormat::isHexDigit)) {
        throw new SqlException(SqlState.SYNTAX_ERROR, "invalid Unicode escape");
      }
      int point = HexFormat.fromHexDigits(text, start, at);
      if (point == 0 || !Character.isValidCodePoint(point)) {
        throw new SqlException(
            lettered ? SqlState.INVALID_PARAMETER_VALUE : SqlState.SYNTAX_ERROR,
            "invalid Unicode escape value");
      }
      out.appendCodePoint(point);
    }
    return paired(out.toString());
  }

  /// Returns the text, or throws if it has half of a surrogate pair.
  public static String paired(String text) {
    if (text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "invalid Unicode surrogate pair");
    }
    return text;
  }
}
