package dev.varve.sql.type;

/// Substring search in time linear in the text and the part. `String.indexOf` is faster on ordinary
/// text, but its worst case is the product of their lengths.
public final class Substrings {
  /// The longest part that is left to `String.indexOf`.
  private static final int SHORT = 16;

  /// @param start the index at which the suffix starts
  private record Suffix(int start, int period) {}

  private Substrings() {}

  /// Returns the first index of `part` from `from` on, or -1.
  public static int indexOf(String text, String part, int from) {
    return indexOf(text, part, from, text.length());
  }

  /// Returns the first index at which `part` lies within a range of the text, or -1.
  public static int indexOf(String text, String part, int from, int to) {
    if (part.length() <= SHORT) {
      return text.indexOf(part, from, to);
    }
    // Finds the part by its head, while the failed comparisons cost no more than the scan.
    String head = part.substring(0, SHORT);
    int headEnd = to - part.length() + SHORT;
    long wasted = 0;
    for (int at = from; at + SHORT <= headEnd; at++) {
      at = text.indexOf(head, at, headEnd);
      if (at < 0 || text.startsWith(part, at)) {
        return at;
      }
      wasted += part.length();
      if (wasted > 4L * (at - from + part.length())) {
        return twoWay(text, part, at + 1, to);
      }
    }
    return -1;
  }

  /// The two-way algorithm (Crochemore and Perrin, 1991), which needs no table.
  private static int twoWay(String text, String part, int from, int to) {
    Suffix ascending = greatestSuffix(part, 1);
    Suffix descending = greatestSuffix(part, -1);
    Suffix right = ascending.start > descending.start ? ascending : descending;
    int length = part.length();
    boolean periodic = part.regionMatches(0, part, right.period, right.start);
    int shift = periodic ? right.period : Math.max(right.start, length - right.start) + 1;
    int known = 0;
    for (int at = from; at <= to - length; ) {
      int i = Math.max(right.start, known);
      while (i < length && part.charAt(i) == text.charAt(at + i)) {
        i++;
      }
      if (i < length) {
        at += i - right.start + 1;
        known = 0;
      } else if (text.regionMatches(at + known, part, known, right.start - known)) {
        return at;
      } else {
        at += shift;
        known = periodic ? length - shift : 0;
      }
    }
    return -1;
  }

  /// @param order 1 for the order of characters, and -1 for its reverse
  private static Suffix greatestSuffix(String part, int order) {
    int start = 0;
    int period = 1;
    for (int rival = 1, offset = 0; rival + offset < part.length(); ) {
      int sign = order * (part.charAt(rival + offset) - part.charAt(start + offset));
      if (sign > 0) {
        start = rival++;
        offset = 0;
        period = 1;
      } else if (sign < 0 || offset + 1 == period) {
        rival += offset + 1;
        offset = 0;
        period = sign < 0 ? rival - start : period;
      } else {
        offset++;
      }
    }
    return new Suffix(start, period);
  }
}
