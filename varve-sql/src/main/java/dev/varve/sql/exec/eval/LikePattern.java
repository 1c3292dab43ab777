package dev.varve.sql.exec.eval;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Substrings;
import dev.varve.sql.type.WorkMeter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A `LIKE` pattern: the pieces between its `%` signs, matched from left to right without
/// backtracking.
final class LikePattern {
  private static final int ANY = -1;

  /// Code points or [#ANY]; `literal` is set if there is no wildcard.
  private record Piece(int[] points, @Nullable String literal) {
    static Piece of(int[] points) {
      return new Piece(
          points,
          Arrays.stream(points).anyMatch(c -> c == ANY)
              ? null
              : new String(points, 0, points.length));
    }

    /// Returns the end of a match at `start`, or -1.
    int match(String text, int start) {
      int at = start;
      for (int point : points) {
        if (at >= text.length() || (point != ANY && point != text.codePointAt(at))) {
          return -1;
        }
        at += Character.charCount(text.codePointAt(at));
      }
      return at;
    }

    /// Returns the end of the first match from `start` on, or -1.
    int find(String text, int start) {
      if (literal != null) {
        int at = Substrings.indexOf(text, literal, start);
        return at < 0 ? -1 : at + literal.length();
      }
      int steps = 0;
      for (int at = start; at < text.length(); at++) {
        int end = match(text, at);
        if (end >= 0) {
          return end;
        }
        steps += points.length;
        if (steps >= WorkMeter.ITEM) {
          WorkMeter.spend(steps);
          steps = 0;
        }
      }
      return -1;
    }
  }

  private final boolean ignoreCase;
  private final List<Piece> pieces = new ArrayList<>();
  private @Nullable String pattern;
  private @Nullable String escape;
  private String @Nullable [] literalBytes;

  LikePattern(boolean ignoreCase) {
    this.ignoreCase = ignoreCase;
  }

  /// Returns the literal start of a pattern, up to a character whose successor is not simple.
  static String prefix(String pattern, String escape) {
    String special = "%_" + escape;
    StringBuilder literal = new StringBuilder();
    for (int at = 0; at < pattern.length(); at++) {
      int kind = special.indexOf(pattern.charAt(at));
      if (kind == 2 && escape.length() == 1 && at + 1 < pattern.length()) {
        at++;
      } else if (kind >= 0) {
        break;
      }
      literal.append(pattern.charAt(at));
    }
    return prefix(literal.toString());
  }

  /// Returns the start of a text, up to the first character that [#prefixEnd] cannot increment.
  static String prefix(String text) {
    int end = 0;
    while (end < text.length() && text.charAt(end) < Character.MIN_SURROGATE - 1) {
      end++;
    }
    return text.substring(0, end);
  }

  static @Nullable String prefixEnd(String prefix) {
    int last = prefix.length() - 1;
    return last < 0 ? null : prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
  }

  /// Compiles a pattern unless it is the current one.
  LikePattern use(String newPattern, String newEscape) {
    WorkMeter.spendOn(newPattern);
    if (newPattern.equals(pattern) && newEscape.equals(escape)) {
      return this;
    }
    if (newEscape.codePoints().count() > 1) {
      throw new SqlException(SqlState.INVALID_ESCAPE_SEQUENCE, "ESCAPE takes one character");
    }
    pieces.clear();
    literalBytes = null;
    IntStream.Builder piece = IntStream.builder();
    boolean escaped = false;
    for (int point : newPattern.codePoints().toArray()) {
      if (!escaped && newEscape.indexOf(point) == 0) {
        escaped = true;
      } else if (!escaped && point == '%') {
        WorkMeter.spend(WorkMeter.ITEM);
        pieces.add(Piece.of(piece.build().toArray()));
        piece = IntStream.builder();
      } else {
        piece.add(
            !escaped && point == '_' ? ANY : ignoreCase ? Character.toLowerCase(point) : point);
        escaped = false;
      }
    }
    if (escaped) {
      throw new SqlException(
          SqlState.INVALID_ESCAPE_SEQUENCE,
          "a LIKE pattern must not end with the escape character");
    }
    pieces.add(Piece.of(piece.build().toArray()));
    pattern = newPattern;
    escape = newEscape;
    return this;
  }

  /// Returns the pieces with a character for each byte of their UTF-8, or null unless they are
  /// literals and case matters.
  String @Nullable [] literalBytes() {
    if (literalBytes == null && !ignoreCase) {
      String[] all = new String[pieces.size()];
      for (int i = 0; i < all.length; i++) {
        String literal = pieces.get(i).literal;
        byte[] utf8 = literal == null ? null : Selections.utf8(literal);
        if (utf8 == null) {
          return null;
        }
        all[i] = new String(utf8, StandardCharsets.ISO_8859_1);
      }
      literalBytes = all;
    }
    return literalBytes;
  }

  boolean matches(String original) {
    WorkMeter.spendOn(original);
    String text = ignoreCase ? lowerCase(original) : original;
    int at = pieces.getFirst().match(text, 0);
    if (pieces.size() == 1) {
      return at == text.length();
    }
    for (int i = 1; at >= 0 && i < pieces.size() - 1; i++) {
      at = pieces.get(i).find(text, at);
    }
    Piece last = pieces.getLast();
    return at >= 0
        && text.codePointCount(at, text.length()) >= last.points.length
        && last.match(text, text.offsetByCodePoints(text.length(), -last.points.length)) >= 0;
  }

  /// Unlike `toLowerCase`, keeps the number of characters, which `_` depends on.
  private static String lowerCase(String text) {
    StringBuilder lower = new StringBuilder(text.length());
    for (int at = 0; at < text.length(); at = lower.length()) {
      lower.appendCodePoint(Character.toLowerCase(text.codePointAt(at)));
    }
    return lower.toString();
  }
}
