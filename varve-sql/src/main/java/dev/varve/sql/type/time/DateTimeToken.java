package dev.varve.sql.type.time;

import dev.varve.sql.type.TextCase;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// One piece of a date or time, in lower case, classified by its shape alone.
record DateTimeToken(Shape shape, String text) {
  private static final int TOKENS_MAX = 25;
  private static final int LENGTH_MAX = 256;

  /// What a token looks like.
  enum Shape {
    /// Digits with at most one point: a field, or several run together.
    NUMBER,
    /// Letters, perhaps after a sign.
    WORD,
    /// Parts joined by punctuation: a date, a zone's name, or a time and an offset run together.
    COMPOUND,
    /// Digits with a colon.
    CLOCK,
    /// A sign and digits.
    OFFSET
  }

  /// Splits text, or throws `IllegalArgumentException`. A digit or a plus sign ends a word only if
  /// the word is a keyword; otherwise it continues a zone's name.
  static List<DateTimeToken> split(String input, Predicate<String> isKeyword) {
    String text = TextCase.lower(input.strip());
    List<DateTimeToken> tokens = new ArrayList<>(4);
    Cursor in = new Cursor(text);
    while (in.position < text.length()) {
      int start = in.position;
      int c = in.peek();
      if (isDigit(c) || c == '.') {
        Shape shape = in.numeric();
        tokens.add(new DateTimeToken(shape, in.from(start)));
      } else if (isLetter(c)) {
        in.skip(DateTimeToken::isLetter);
        int next = in.peek();
        boolean joined =
            isOneOf(next, "-/.")
                || ((next == '+' || isDigit(next)) && !isKeyword.test(in.from(start)));
        if (joined) {
          in.skip(x -> isDigit(x) || isLetter(x) || isOneOf(x, "+-/_.:"));
        }
        tokens.add(new DateTimeToken(joined ? Shape.COMPOUND : Shape.WORD, in.from(start)));
      } else if (c == '+' || c == '-') {
        tokens.add(in.signed());
      } else if (c < 0x7f && (c >= ' ' || Character.isWhitespace(c))) {
        in.position++;
      } else {
        throw new IllegalArgumentException();
      }
      if (tokens.size() > TOKENS_MAX || in.position > LENGTH_MAX) {
        throw new IllegalArgumentException();
      }
    }
    return tokens;
  }

  static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  static boolean isLetter(int c) {
    return c >= 'a' && c <= 'z';
  }

  private static boolean isOneOf(int c, String characters) {
    return c >= 0 && characters.indexOf(c) >= 0;
  }

  private static final class Cursor {
    final String text;
    int position;

    Cursor(String text) {
      this.text = text;
    }

    int peek() {
      return position < text.length() ? text.charAt(position) : -1;
    }

    void skip(IntPredicate wanted) {
      while (wanted.test(peek())) {
        position++;
      }
    }

    void skipDigits() {
      while (isDigit(peek())) {
        position++;
      }
    }

    String from(int start) {
      return text.substring(start, position);
    }

    Shape numeric() {
      if (peek() == '.') {
        position++;
        skipDigits();
        return Shape.NUMBER;
      }
      skipDigits();
      int gap = peek();
      if (gap == ':') {
        skip(c -> isDigit(c) || c == ':' || c == '.');
        return Shape.CLOCK;
      }
      if (!isOneOf(gap, "-/.")) {
        return Shape.NUMBER;
      }
      position++;
      if (!isDigit(peek())) {
        skip(c -> isDigit(c) || isLetter(c) || c == gap);
        return Shape.COMPOUND;
      }
      skipDigits();
      if (peek() != gap) {
        return gap == '.' ? Shape.NUMBER : Shape.COMPOUND;
      }
      skip(c -> isDigit(c) || c == gap);
      return Shape.COMPOUND;
    }

    DateTimeToken signed() {
      char sign = text.charAt(position++);
      skip(Character::isWhitespace);
      int start = position;
      if (isDigit(peek())) {
        skip(c -> isDigit(c) || isOneOf(c, ":.-"));
        return new DateTimeToken(Shape.OFFSET, sign + from(start));
      }
      skip(DateTimeToken::isLetter);
      return new DateTimeToken(Shape.WORD, sign + from(start));
    }
  }
}
