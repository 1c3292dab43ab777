package dev.varve.sql.type.regex;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A position in a pattern. Reads the parts that stand for characters: escapes and brackets.
final class PatternText {
  /// The pattern is not in PostgreSQL's syntax, but may be in Java's.
  static final class Malformed extends RuntimeException {
    private static final long serialVersionUID = 1;

    final String reason;

    Malformed(String reason) {
      super(reason, null, false, false);
      this.reason = reason;
    }
  }

  static final String BAD_ESCAPE = "invalid escape \\ sequence";

  private final String text;
  int at;

  /// Whether the classes of [Properties] are allowed.
  boolean properties = true;

  PatternText(String text) {
    this.text = text;
  }

  static SqlException invalid(String reason) {
    return new SqlException(
        SqlState.INVALID_REGULAR_EXPRESSION, "invalid regular expression: " + reason);
  }

  static SqlException tooComplex() {
    return invalid("regular expression is too complex");
  }

  boolean atEnd() {
    return at >= text.length();
  }

  /// Returns the `char` at an offset from the position, or -1.
  int peek(int ahead) {
    return at + ahead < text.length() ? text.charAt(at + ahead) : -1;
  }

  boolean sees(String expected) {
    return text.startsWith(expected, at);
  }

  boolean accept(String expected) {
    boolean seen = sees(expected);
    at += seen ? expected.length() : 0;
    return seen;
  }

  /// Reads what a pattern matches here, or returns null.
  @Nullable String take(Pattern form) {
    Matcher found = form.matcher(text).region(at, text.length());
    if (!found.lookingAt()) {
      return null;
    }
    at = found.end();
    return found.group();
  }

  int next() {
    int c = text.codePointAt(at);
    at += Character.charCount(c);
    return c;
  }

  /// Skips the next occurrence of a character, or the rest of the pattern.
  void skipPast(char c) {
    int found = text.indexOf(c, at);
    at = found < 0 ? text.length() : found + 1;
  }

  /// Reads a number, which saturates.
  int number(int radix, int minDigits, int maxDigits) {
    long value = 0;
    int digits = 0;
    for (; digits < maxDigits && peek(0) < 128 && Character.digit(peek(0), radix) >= 0; digits++) {
      value = Math.min(Integer.MAX_VALUE, value * radix + Character.digit(next(), radix));
    }
    if (digits < minDigits) {
      throw new Malformed(BAD_ESCAPE);
    }
    return (int) value;
  }

  /// Reads what follows a backslash as one character.
  int escapedCharacter() {
    if (atEnd()) {
      throw new Malformed(BAD_ESCAPE);
    }
    if (CharSet.isDigit(peek(0))) {
      return number(8, 1, peek(0) > '3' ? 2 : 3);
    }
    int c = next();
    int simple = "abBefnrtv".indexOf(c);
    if (simple >= 0) {
      return "\007\b\\\033\f\n\r\t\013".charAt(simple);
    }
    int code =
        switch (c) {
          case 'c' -> atEnd() ? -1 : next() & 0x1f;
          case 'u' -> surrogatePair(number(16, 4, 4));
          case 'U' -> number(16, 8, 8);
          case 'x' -> number(16, 1, 255);
          default -> c < 128 && Character.isLetter(c) ? -1 : c;
        };
    if (code < 0) {
      throw new Malformed(BAD_ESCAPE);
    }
    if (code == Integer.MAX_VALUE) {
      throw invalid(BAD_ESCAPE);
    }
    return code;
  }

  private int surrogatePair(int first) {
    return Character.isHighSurrogate((char) first) && accept("\\u")
        ? Character.toCodePoint((char) first, (char) number(16, 4, 4))
        : first;
  }

  /// Reads a bracket expression after its `[`.
  CharSet bracket(Flags flags) {
    boolean negated = accept("^");
    boolean escapes = flags.syntax() == Flags.Syntax.ADVANCED;
    List<IntPredicate> parts = new ArrayList<>();
    do {
      IntPredicate named = namedClass(escapes);
      int low = named == null ? member(escapes) : -1;
      int high = low;
      if (atRange()) {
        at++;
        high = named == null && namedClass(escapes) == null ? member(escapes) : -1;
        if (high < 0 || high < low || atRange()) {
          throw new Malformed("invalid character range");
        }
      }
      int last = high;
      parts.add(named != null ? named : c -> c >= low && c <= last);
    } while (!accept("]"));
    IntPredicate any = c -> anyHas(parts, c);
    IntPredicate listed = flags.ignoreCase() ? CharSet.ignoringCase(any) : any;
    boolean stops = flags.stopsAtNewline();
    return new CharSet(negated ? c -> !listed.test(c) && !(stops && c == '\n') : listed);
  }

  private static boolean anyHas(List<IntPredicate> parts, int c) {
    for (IntPredicate part : parts) {
      if (part.test(c)) {
        return true;
      }
    }
    return false;
  }

  private boolean atRange() {
    return peek(0) == '-' && peek(1) != ']' && peek(1) >= 0;
  }

  private @Nullable IntPredicate namedClass(boolean escapes) {
    if (accept("[:")) {
      IntPredicate named = CharSet.named(until(":]"));
      if (named == null) {
        throw invalid("invalid character class");
      }
      return named;
    }
    IntPredicate property = escapes ? Properties.read(this) : null;
    if (property != null) {
      return property;
    }
    IntPredicate shorthand = escapes && peek(0) == '\\' ? CharSet.shorthand(peek(1)) : null;
    at += shorthand == null ? 0 : 2;
    return shorthand;
  }

  private int member(boolean escapes) {
    if (atEnd()) {
      throw new Malformed("brackets [] not balanced");
    }
    if (accept("[.")) {
      return collatingElement(until(".]"));
    }
    if (accept("[=")) {
      return collatingElement(until("=]"));
    }
    return escapes && accept("\\") ? escapedCharacter() : next();
  }

  private String until(String end) {
    int found = text.indexOf(end, at);
    if (found < 0) {
      throw new Malformed("brackets [] not balanced");
    }
    String inner = text.substring(at, found);
    at = found + end.length();
    return inner;
  }

  /// Accepts a character, or the name of an ASCII character such as `space` or `full-stop`.
  private static int collatingElement(String name) {
    if (name.codePointCount(0, name.length()) == 1) {
      return name.codePointAt(0);
    }
    for (int c = 0; c < 128; c++) {
      if (Character.getName(c).replace(' ', '-').equalsIgnoreCase(name)) {
        return c;
      }
    }
    return switch (name) {
      case "tab" -> '\t';
      case "newline" -> '\n';
      case "hyphen" -> '-';
      case "period" -> '.';
      case "slash" -> '/';
      case "backslash" -> '\\';
      case "underscore" -> '_';
      default -> throw invalid("invalid collating element");
    };
  }
}
