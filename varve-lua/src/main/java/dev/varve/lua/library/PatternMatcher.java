package dev.varve.lua.library;

import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.Meter;
import dev.varve.lua.value.Numerals;
import java.util.Arrays;

/// Matches a Lua pattern by backtracking. Every attempt counts as a step.
final class PatternMatcher {
  private static final int CAPTURES_MAX = 32;

  /// Each capture and each repetition in a pattern takes one level.
  private static final int DEPTH_MAX = 500;

  private static final int FAILED = -1;
  private static final int OPEN = -1;
  private static final int POSITION = -2;

  final boolean anchored;

  /// The end of the last match.
  int end;

  private final Meter meter;
  private final byte[] text;
  private final byte[] pattern;

  /// As in Lua 5.1, a zero byte ends the pattern.
  private final int patternEnd;

  /// The start and end of each capture.
  private int[] spans = new int[4];

  private int captures;
  private int start;

  PatternMatcher(Meter meter, byte[] text, byte[] pattern, boolean mayAnchor) {
    this.meter = meter;
    this.text = text;
    this.pattern = pattern;
    int length = 0;
    while (length < pattern.length && pattern[length] != 0) {
      length++;
    }
    meter.step(length);
    patternEnd = length;
    anchored = mayAnchor && symbol(0) == '^';
  }

  static boolean isLiteral(byte[] pattern) {
    for (int i = 0; i < pattern.length && pattern[i] != 0; i++) {
      if ("^$*+?.([%-".indexOf(pattern[i]) >= 0) {
        return false;
      }
    }
    return true;
  }

  boolean matchAt(int position) {
    captures = 0;
    start = position;
    end = match(position, anchored ? 1 : 0, 0);
    return end != FAILED;
  }

  LuaString whole() {
    return LuaString.copyOf(meter, text, start, end);
  }

  /// Returns a capture, counted from 0. Without captures, the first is the whole match.
  Object capture(int index) {
    if (index >= captures) {
      if (index > 0) {
        throw LuaError.of("invalid capture index");
      }
      return whole();
    }
    return switch (spans[2 * index + 1]) {
      case OPEN -> throw LuaError.of("unfinished capture");
      case POSITION -> spans[2 * index] + 1.0;
      default -> LuaString.copyOf(meter, text, spans[2 * index], spans[2 * index + 1]);
    };
  }

  Object[] captures() {
    Object[] all = new Object[Math.max(captures, 1)];
    Arrays.setAll(all, this::capture);
    return all;
  }

  Object[] positionsAndCaptures() {
    Object[] all = new Object[captures + 2];
    Arrays.setAll(
        all, i -> i >= 2 ? capture(i - 2) : (Object) (i == 0 ? start + 1.0 : (double) end));
    return all;
  }

  private int symbol(int index) {
    return index < patternEnd ? pattern[index] & 0xFF : 0;
  }

  /// Returns where the pattern from `item` on ends if it matches at `position`.
  private int match(int position, int item, int depth) {
    if (depth > DEPTH_MAX) {
      throw LuaError.of("pattern too complex");
    }
    int at = position;
    int p = item;
    while (at != FAILED && p < patternEnd) {
      meter.step(1);
      int c = symbol(p);
      int escaped = c == '%' ? symbol(p + 1) : 0;
      if (c == '(') {
        return open(at, p + 1, depth + 1);
      } else if (c == ')') {
        return close(at, p + 1, depth + 1);
      } else if (c == '$' && p + 1 == patternEnd) {
        return at == text.length ? at : FAILED;
      } else if (escaped == 'b') {
        at = balanced(at, symbol(p + 2), symbol(p + 3));
        p += 4;
      } else if (escaped == 'f') {
        at = frontier(at, p + 2);
        p = classEnd(p + 2);
      } else if (escaped >= '0' && escaped <= '9') {
        at = again(at, escaped - '1');
        p += 2;
      } else {
        int next = classEnd(p);
        int suffix = symbol(next);
        if (suffix == '*' || suffix == '+' || suffix == '?') {
          return longest(at, p, next, suffix, depth + 1);
        } else if (suffix == '-') {
          return shortest(at, p, next, depth + 1);
        }
        at = accepts(at, p, next) ? at + 1 : FAILED;
        p = next;
      }
    }
    return at;
  }

  private int longest(int at, int p, int next, int suffix, int depth) {
    int count = 0;
    while ((suffix != '?' || count == 0) && accepts(at + count, p, next)) {
      count++;
    }
    for (; count >= (suffix == '+' ? 1 : 0); count--) {
      int result = match(at + count, next + 1, depth);
      if (result != FAILED) {
        return result;
      }
    }
    return FAILED;
  }

  private int shortest(int position, int p, int next, int depth) {
    for (int at = position; ; at++) {
      int result = match(at, next + 1, depth);
      if (result != FAILED || !accepts(at, p, next)) {
        return result;
      }
    }
  }

  private int open(int at, int p, int depth) {
    if (captures == CAPTURES_MAX) {
      throw LuaError.of("too many captures");
    } else if (2 * captures == spans.length) {
      spans = Arrays.copyOf(spans, 2 * spans.length);
    }
    boolean position = symbol(p) == ')';
    spans[2 * captures] = at;
    spans[2 * captures++ + 1] = position ? POSITION : OPEN;
    int result = match(at, position ? p + 1 : p, depth);
    captures -= result == FAILED ? 1 : 0;
    return result;
  }

  private int close(int at, int p, int depth) {
    for (int slot = 2 * captures - 1; slot > 0; slot -= 2) {
      if (spans[slot] == OPEN) {
        spans[slot] = at;
        int result = match(at, p, depth);
        spans[slot] = result == FAILED ? OPEN : at;
        return result;
      }
    }
    throw LuaError.of("invalid pattern capture");
  }

  /// Matches the text of an earlier capture.
  private int again(int at, int index) {
    if (index < 0 || index >= captures || spans[2 * index + 1] == OPEN) {
      throw LuaError.of("invalid capture index");
    }
    int from = spans[2 * index];
    int length = spans[2 * index + 1] - from;
    meter.scan(Math.max(length, 0));
    return length >= 0
            && length <= text.length - at
            && Arrays.equals(text, from, from + length, text, at, at + length)
        ? at + length
        : FAILED;
  }

  private int balanced(int from, int opener, int closer) {
    if (opener == 0 || closer == 0) {
      throw LuaError.of("unbalanced pattern");
    }
    int unclosed = from < text.length && (text[from] & 0xFF) == opener ? 1 : 0;
    for (int at = from + 1; unclosed > 0 && at < text.length; at++) {
      meter.step(1);
      int c = text[at] & 0xFF;
      unclosed += c == closer ? -1 : c == opener ? 1 : 0;
      if (unclosed == 0) {
        return at + 1;
      }
    }
    return FAILED;
  }

  private int frontier(int at, int p) {
    if (symbol(p) != '[') {
      throw LuaError.of("missing '[' after '%f' in pattern");
    }
    int next = classEnd(p);
    int before = at == 0 ? 0 : text[at - 1] & 0xFF;
    int after = at == text.length ? 0 : text[at] & 0xFF;
    return !inSet(before, p, next) && inSet(after, p, next) ? at : FAILED;
  }

  /// Returns the end of the single-character class that starts at `p`.
  private int classEnd(int p) {
    if (symbol(p) == '%') {
      if (p + 1 == patternEnd) {
        throw LuaError.of("malformed pattern (ends with '%')");
      }
      return p + 2;
    } else if (symbol(p) != '[') {
      return p + 1;
    }
    int first = p + (symbol(p + 1) == '^' ? 2 : 1);
    for (int i = first; i < patternEnd; i += symbol(i) == '%' ? 2 : 1) {
      if (symbol(i) == ']' && i > first) {
        meter.step((long) i - p);
        return i + 1;
      }
    }
    throw LuaError.of("malformed pattern (missing ']')");
  }

  private boolean accepts(int at, int p, int next) {
    meter.step((long) next - p);
    if (at >= text.length) {
      return false;
    }
    int c = text[at] & 0xFF;
    return switch (symbol(p)) {
      case '.' -> true;
      case '%' -> inClass(c, symbol(p + 1));
      case '[' -> inSet(c, p, next);
      default -> c == symbol(p);
    };
  }

  private boolean inSet(int c, int p, int next) {
    boolean negated = symbol(p + 1) == '^';
    boolean found = false;
    for (int i = p + (negated ? 2 : 1); !found && i < next - 1; ) {
      if (symbol(i) == '%') {
        found = inClass(c, symbol(i + 1));
        i += 2;
      } else if (symbol(i + 1) == '-' && i + 2 < next - 1) {
        found = c >= symbol(i) && c <= symbol(i + 2);
        i += 3;
      } else {
        found = c == symbol(i++);
      }
    }
    return found != negated;
  }

  private static boolean inClass(int c, int name) {
    boolean negated = name >= 'A' && name <= 'Z';
    boolean digit = c >= '0' && c <= '9';
    boolean letter = (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
    return switch (negated ? name | 0x20 : name) {
      case 'a' -> letter != negated;
      case 'c' -> (c < ' ' || c == 127) != negated;
      case 'd' -> digit != negated;
      case 'l' -> (letter && c >= 'a') != negated;
      case 'p' -> (c > ' ' && c < 127 && !letter && !digit) != negated;
      case 's' -> Numerals.isSpace(c) != negated;
      case 'u' -> (letter && c < 'a') != negated;
      case 'w' -> (letter || digit) != negated;
      case 'x' -> (digit || (letter && (c | 0x20) <= 'f')) != negated;
      case 'z' -> (c == 0) != negated;
      default -> c == name;
    };
  }
}
