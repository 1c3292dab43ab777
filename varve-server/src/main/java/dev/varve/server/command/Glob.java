package dev.varve.server.command;

/// Matches Redis glob patterns: `*`, `?`, `[a-z]`, `[^a]` and backslash escapes. There is no
/// recursion, and the time is bounded by the product of the two lengths.
public final class Glob {
  private Glob() {}

  public static boolean matches(byte[] pattern, byte[] text) {
    int at = 0;
    int read = 0;
    int afterStar = -1;
    int starEnd = 0;
    while (read < text.length) {
      if (at < pattern.length && pattern[at] == '*') {
        afterStar = ++at;
        starEnd = read;
        continue;
      }
      at = at < pattern.length ? matchOne(pattern, at, text[read++]) : -1;
      if (at < 0) {
        if (afterStar < 0) {
          return false;
        }
        at = afterStar;
        read = ++starEnd;
      }
    }
    while (at < pattern.length && pattern[at] == '*') {
      at++;
    }
    return at == pattern.length;
  }

  /// Returns the position after the pattern element at `at` if it matches `value`, otherwise -1.
  private static int matchOne(byte[] pattern, int at, byte value) {
    if (pattern[at] == '[') {
      return matchClass(pattern, at + 1, value);
    }
    if (pattern[at] == '\\' && at + 1 < pattern.length) {
      return pattern[at + 1] == value ? at + 2 : -1;
    }
    return pattern[at] == '?' || pattern[at] == value ? at + 1 : -1;
  }

  private static int matchClass(byte[] pattern, int start, byte value) {
    boolean negated = start < pattern.length && pattern[start] == '^';
    boolean found = false;
    int at = negated ? start + 1 : start;
    for (; at < pattern.length && pattern[at] != ']'; at++) {
      if (pattern[at] == '\\' && at + 1 < pattern.length) {
        found |= pattern[++at] == value;
      } else if (at + 2 < pattern.length && pattern[at + 1] == '-') {
        found |=
            value >= Math.min(pattern[at], pattern[at + 2])
                && value <= Math.max(pattern[at], pattern[at + 2]);
        at += 2;
      } else {
        found |= pattern[at] == value;
      }
    }
    return found != negated ? Math.min(at + 1, pattern.length) : -1;
  }
}
