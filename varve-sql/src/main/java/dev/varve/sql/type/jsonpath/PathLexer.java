package dev.varve.sql.type.jsonpath;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits a path into tokens, one at a time.
final class PathLexer {
  enum Kind {
    SYMBOL,
    WORD,
    STRING,
    VARIABLE,
    NUMBER,
    END
  }

  private static final String SPECIAL = "?%$.[]{}()|&!=<>@#,*:-+/\" \t\n\r\f";
  private static final List<String> PAIRS = List.of("&&", "||", "**", "<=", ">=", "==", "<>", "!=");
  private static final String DIGITS = "\\d++(?:_\\d++)*+";
  private static final Pattern NUMBER =
      Pattern.compile(
          "0[xX]\\p{XDigit}(?:_?\\p{XDigit})*+|0[oO][0-7](?:_?[0-7])*+|0[bB][01](?:_?[01])*+"
              + "|(?:(?:0|D)(?:\\.(?:D)?)?|\\.D)(?:[eE][-+]?D)?".replace("D", DIGITS));

  private final String source;
  private int at;
  Kind kind = Kind.END;
  String text = "";

  PathLexer(String source) {
    this.source = source;
    advance();
  }

  SqlException error(String problem) {
    return new SqlException(
        SqlState.SYNTAX_ERROR,
        problem
            + (kind == Kind.END && at == source.length() ? " at end" : " at character " + at)
            + " of jsonpath input");
  }

  /// Moves to the next token, and returns the text of the current one.
  String advance() {
    String previous = text;
    skipBlanks();
    Matcher number = NUMBER.matcher(source).region(at, source.length());
    if (at == source.length()) {
      token(Kind.END, "");
    } else if (number.lookingAt()) {
      at = number.end();
      token(Kind.NUMBER, number.group());
      if (atWord()) {
        throw error("trailing junk after numeric literal");
      }
    } else if (atWord()) {
      token(Kind.WORD, word());
    } else if (accept("\"")) {
      token(Kind.STRING, quoted());
    } else if (accept("$\"")) {
      token(Kind.VARIABLE, quoted());
    } else if (accept("$")) {
      boolean named = atWord();
      token(named ? Kind.VARIABLE : Kind.SYMBOL, named ? word() : "$");
    } else {
      int length = PAIRS.stream().anyMatch(pair -> source.startsWith(pair, at)) ? 2 : 1;
      token(Kind.SYMBOL, source.substring(at, at + length).replace("<>", "!="));
      at += length;
    }
    return previous;
  }

  /// Returns the value of a token of the kind [Kind#NUMBER].
  static BigDecimal number(String token) {
    String digits = token.replace("_", "");
    int prefix = digits.length() < 2 ? -1 : "box".indexOf(Character.toLowerCase(digits.charAt(1)));
    try {
      if (digits.length() <= JsonValue.NUMBER_LENGTH_MAX) {
        return prefix < 0
            ? new BigDecimal(digits)
            : new BigDecimal(new BigInteger(digits.substring(2), Math.max(2, 8 * prefix)));
      }
    } catch (NumberFormatException _) {
      // The exponent is too large.
    }
    throw Casts.outOfRange(SqlType.DECIMAL);
  }

  private void token(Kind newKind, String newText) {
    kind = newKind;
    text = newText;
  }

  private boolean accept(String expected) {
    boolean seen = source.startsWith(expected, at);
    at += seen ? expected.length() : 0;
    return seen;
  }

  private void skipBlanks() {
    while (at < source.length()) {
      if (accept("/*")) {
        int end = source.indexOf("*/", at);
        if (end < 0) {
          throw error("unterminated comment");
        }
        at = end + 2;
      } else if (" \t\n\r\f".indexOf(source.charAt(at)) >= 0) {
        at++;
      } else {
        return;
      }
    }
  }

  private boolean atWord() {
    return at < source.length() && SPECIAL.indexOf(source.charAt(at)) < 0;
  }

  private String word() {
    StringBuilder word = new StringBuilder();
    while (atWord()) {
      character(word);
    }
    return word.toString();
  }

  private String quoted() {
    StringBuilder string = new StringBuilder();
    while (!accept("\"")) {
      character(string);
    }
    return string.toString();
  }

  private char next() {
    if (at == source.length()) {
      throw error("unterminated string");
    }
    return source.charAt(at++);
  }

  private void character(StringBuilder out) {
    if (accept("\\u")) {
      int point = unicode();
      int low = point >> 10 == 0xd800 >> 10 && accept("\\u") ? unicode() : -1;
      if (low >> 10 == 0xdc00 >> 10) {
        point = Character.toCodePoint((char) point, (char) low);
      }
      if (Character.getType(point) == Character.SURROGATE) {
        throw new SqlException(
            SqlState.INVALID_TEXT_REPRESENTATION,
            "invalid jsonpath: a Unicode surrogate is not part of a pair");
      }
      out.appendCodePoint(point);
    } else if (accept("\\x")) {
      out.append((char) hex(2, 2));
    } else if (accept("\\")) {
      char c = next();
      int known = "bfnrtv".indexOf(c);
      out.append(known < 0 ? c : "\b\f\n\r\t\013".charAt(known));
    } else {
      out.append(next());
    }
  }

  private int unicode() {
    boolean braced = accept("{");
    int point = braced ? hex(1, 6) : hex(4, 4);
    if ((braced && !accept("}")) || !Character.isValidCodePoint(point)) {
      throw error("invalid Unicode escape sequence");
    }
    return point;
  }

  private int hex(int min, int max) {
    int start = at;
    while (at < Math.min(source.length(), start + max) && HexFormat.isHexDigit(source.charAt(at))) {
      at++;
    }
    if (at - start < min) {
      throw error("invalid escape sequence");
    }
    return HexFormat.fromHexDigits(source, start, at);
  }
}
