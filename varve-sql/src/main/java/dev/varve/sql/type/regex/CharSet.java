package dev.varve.sql.type.regex;

import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A set of code points, with the ASCII members as bits. As in the collation `C`, the named classes
/// have only ASCII members.
final class CharSet {
  static final CharSet ALL = new CharSet(_ -> true);
  static final CharSet NOT_NEWLINE = new CharSet(c -> c != '\n');

  private final long[] ascii = new long[2];
  private final IntPredicate members;

  CharSet(IntPredicate members) {
    this.members = members;
    for (int c = 0; c < 128; c++) {
      ascii[c >> 6] |= members.test(c) ? 1L << c : 0;
    }
  }

  boolean contains(int c) {
    return c < 128 ? (ascii[c >> 6] & 1L << c) != 0 : members.test(c);
  }

  static IntPredicate ignoringCase(IntPredicate set) {
    return c ->
        set.test(c) || set.test(Character.toLowerCase(c)) || set.test(Character.toUpperCase(c));
  }

  static boolean isWord(int c) {
    return c == '_' || isAlnum(c);
  }

  static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  static boolean isSpace(int c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }

  private static boolean isAlnum(int c) {
    return c < 128 && Character.isLetterOrDigit(c);
  }

  private static boolean isPrint(int c) {
    return c >= ' ' && c <= '~';
  }

  /// Returns the POSIX class of this name, or null.
  static @Nullable IntPredicate named(String name) {
    return switch (name) {
      case "alnum" -> CharSet::isAlnum;
      case "alpha" -> c -> isAlnum(c) && !isDigit(c);
      case "ascii" -> c -> c < 128;
      case "blank" -> c -> c == ' ' || c == '\t';
      case "cntrl" -> Character::isISOControl;
      case "digit" -> CharSet::isDigit;
      case "graph" -> c -> isPrint(c) && !isSpace(c);
      case "lower" -> c -> c >= 'a' && c <= 'z';
      case "print" -> CharSet::isPrint;
      case "punct" -> c -> isPrint(c) && !isSpace(c) && !isAlnum(c);
      case "space" -> CharSet::isSpace;
      case "upper" -> c -> c >= 'A' && c <= 'Z';
      case "word" -> CharSet::isWord;
      case "xdigit" -> c -> c < 128 && Character.digit(c, 16) >= 0;
      default -> null;
    };
  }

  /// Returns the class of an escape such as `\d`, or null.
  static @Nullable IntPredicate shorthand(int letter) {
    return switch (letter) {
      case 'd' -> CharSet::isDigit;
      case 'D' -> c -> !isDigit(c);
      case 's' -> CharSet::isSpace;
      case 'S' -> c -> !isSpace(c);
      case 'w' -> CharSet::isWord;
      case 'W' -> c -> !isWord(c);
      default -> null;
    };
  }
}
