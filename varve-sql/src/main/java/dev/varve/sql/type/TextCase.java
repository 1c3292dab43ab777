package dev.varve.sql.type;

import java.util.Locale;

/// Changes the case of text in linear time. The JDK copies its result for each character that
/// expands, and scans a whole word for each `Σ`, so long text is converted in pieces.
public final class TextCase {
  private static final int PIECE = 256;

  /// The characters on each side of a piece that decide whether a `Σ` in it ends a word.
  private static final int CONTEXT = 64;

  private TextCase() {}

  /// Returns the text in upper case.
  public static String upper(String text) {
    if (text.length() <= 4 * PIECE) {
      return text.toUpperCase(Locale.ROOT);
    }
    StringBuilder out = new StringBuilder(text.length());
    for (int start = 0, end; start < text.length(); start = end) {
      WorkMeter.spend(PIECE);
      end = boundary(text, start + PIECE);
      out.append(text.substring(start, end).toUpperCase(Locale.ROOT));
    }
    return out.toString();
  }

  /// Returns the text in lower case.
  public static String lower(String text) {
    if (text.length() <= PIECE || (text.indexOf('Σ') < 0 && text.indexOf('İ') < 0)) {
      return text.toLowerCase(Locale.ROOT);
    }
    StringBuilder out = new StringBuilder(text.length());
    for (int start = 0, end; start < text.length(); start = end) {
      WorkMeter.spend(WorkMeter.INTERVAL);
      end = boundary(text, start + PIECE);
      int from = boundary(text, start - CONTEXT);
      int to = boundary(text, end + CONTEXT);
      String lower = text.substring(from, to).toLowerCase(Locale.ROOT);
      out.append(lower, lowerLength(text, from, start), lowerLength(text, from, end));
    }
    return out.toString();
  }

  /// Only `İ` changes its length in lower case.
  private static int lowerLength(String text, int from, int to) {
    int length = to - from;
    for (int i = from; i < to; i++) {
      length += text.charAt(i) == 'İ' ? 1 : 0;
    }
    return length;
  }

  /// Returns the nearest index in the text that splits no surrogate pair.
  private static int boundary(String text, int index) {
    int at = Math.clamp(index, 0, text.length());
    return at > 0 && at < text.length() && Character.isLowSurrogate(text.charAt(at)) ? at + 1 : at;
  }
}
