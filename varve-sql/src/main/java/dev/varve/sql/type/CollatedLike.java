package dev.varve.sql.type;

import java.util.BitSet;

/// Matches `LIKE` under a collation in which different texts can be equal. Each run of ordinary
/// characters in the pattern matches any part of the text that equals it.
public final class CollatedLike {
  private final CollatedType type;
  private final String text;

  /// The offsets in the text at which the pattern so far can end.
  private BitSet ends = new BitSet();

  private CollatedLike(CollatedType type, String text) {
    this.type = type;
    this.text = text;
    ends.set(0);
  }

  /// Returns whether the whole text matches.
  ///
  /// @param escape one character, or empty for none
  public static boolean matches(CollatedType type, String text, String pattern, String escape) {
    if (escape.codePointCount(0, escape.length()) > 1) {
      throw new SqlException(SqlState.INVALID_ESCAPE_SEQUENCE, "invalid escape string");
    }
    CollatedLike match = new CollatedLike(type, text);
    StringBuilder run = new StringBuilder();
    boolean escaped = false;
    for (int c : pattern.codePoints().toArray()) {
      if (!escaped && escape.equals(Character.toString(c))) {
        escaped = true;
      } else if (escaped || (c != '%' && c != '_')) {
        run.appendCodePoint(c);
        escaped = false;
      } else {
        match.take(run.toString());
        run.setLength(0);
        match.skip(c == '%');
      }
    }
    if (escaped) {
      throw new SqlException(
          SqlState.INVALID_ESCAPE_SEQUENCE, "LIKE pattern must not end with escape character");
    }
    match.take(run.toString());
    return match.ends.get(text.length());
  }

  private void take(String run) {
    if (run.isEmpty()) {
      return;
    }
    Object wanted = type.parse(run, TypeContext.DEFAULT);
    int length = type.weightCount(run);
    BitSet next = new BitSet();
    for (int start : ends.stream().toArray()) {
      for (int end = start; end <= text.length(); end = after(end)) {
        String part = text.substring(start, end);
        WorkMeter.spendOn(part);
        // A longer part has at least as many weights, so none can be equal any more.
        if (type.weightCount(part) > length) {
          break;
        }
        next.set(end, next.get(end) || type.compare(part, wanted) == 0);
      }
    }
    ends = next;
  }

  private void skip(boolean any) {
    BitSet next = new BitSet();
    if (!any) {
      ends.stream().filter(at -> at < text.length()).forEach(at -> next.set(after(at)));
    }
    for (int at = any ? ends.nextSetBit(0) : -1; at >= 0 && at <= text.length(); at = after(at)) {
      next.set(at);
    }
    ends = next;
  }

  private int after(int at) {
    return at + (at < text.length() ? Character.charCount(text.codePointAt(at)) : 1);
  }
}
