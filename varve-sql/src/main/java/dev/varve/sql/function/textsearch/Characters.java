package dev.varve.sql.function.textsearch;

import java.util.function.IntPredicate;

/// A text that is read by offset, and the classes of characters that the tokenizer knows.
record Characters(String text) {
  static final int END = -1;

  /// Returns the code point at an offset, or [#END].
  int at(int offset) {
    return offset < text.length() ? text.codePointAt(offset) : END;
  }

  /// Returns the first offset from this one whose character fails the test.
  int skip(int offset, IntPredicate test) {
    int end = offset;
    for (int c = at(end); c != END && test.test(c); c = at(end)) {
      end += Character.charCount(c);
    }
    return end;
  }

  static boolean isAsciiLetter(int c) {
    return (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
  }

  static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  static boolean isAsciiAlphanumeric(int c) {
    return isAsciiLetter(c) || isDigit(c);
  }

  /// Digits of other scripts count as letters.
  static boolean isLetter(int c) {
    return c < 0x80 ? isAsciiLetter(c) : Character.isAlphabetic(c) || Character.isDigit(c);
  }

  static boolean isAlphanumeric(int c) {
    return isLetter(c) || isDigit(c);
  }

  /// Combining marks and invisible characters continue a word, but do not start one.
  static boolean continuesWord(int c) {
    if (c < 0x80) {
      return isAsciiLetter(c);
    }
    int type = Character.getType(c);
    return isLetter(c)
        || type == Character.NON_SPACING_MARK
        || type == Character.ENCLOSING_MARK
        || type == Character.COMBINING_SPACING_MARK
        || type == Character.FORMAT;
  }

  static boolean isSpace(int c) {
    return c == ' ' || (c >= '\t' && c <= '\r') || (c >= 0x80 && Character.isWhitespace(c));
  }

  static boolean isOneOf(int c, String characters) {
    return characters.indexOf(c) >= 0;
  }

  /// Converts each character by itself, so that the result depends on no locale or neighbour.
  static String lower(String word) {
    StringBuilder out = new StringBuilder(word.length());
    for (int i = 0; i < word.length(); ) {
      int c = word.codePointAt(i);
      out.appendCodePoint(Character.toLowerCase(c));
      i += Character.charCount(c);
    }
    return out.toString();
  }
}
