package dev.varve.lua.compile;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.lua.value.Buffer;
import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.Meter;
import dev.varve.lua.value.Numerals;
import java.util.List;
import java.util.Set;

/// Splits source text into tokens.
final class Lexer {
  static final String NAME = "<name>";
  static final String NUMBER = "<number>";
  static final String STRING = "<string>";
  static final String END = "<eof>";

  /// The memory of a token's share of the syntax tree and the instructions.
  private static final int TOKEN_BYTES = 96;

  private static final int QUOTED_MAX = 80;
  private static final Set<String> KEYWORDS =
      Set.of(
          ("and break do else elseif end false for function if in local nil not or repeat return"
                  + " then true until while")
              .split(" ", -1));
  private static final List<String> LONG_SYMBOLS = List.of("...", "..", "==", "~=", "<=", ">=");

  /// @param kind a keyword, a symbol or one of the constants
  /// @param value the `String` of a name, or the value of a literal
  /// @param line the line on which the token ends
  record Token(String kind, Object value, int start, int end, int line) {}

  private final Meter meter;
  private final String chunk;
  private final byte[] source;
  private int at;
  private int start;
  private int line = 1;

  Lexer(Meter meter, String chunk, byte[] source) {
    this.meter = meter;
    this.chunk = chunk;
    this.source = source;
  }

  static LuaError error(String chunk, int line, String message) {
    return LuaError.withValue(LuaString.of(chunk + ":" + line + ": " + message));
  }

  LuaError error(String message, Token near) {
    boolean symbol = near.end - near.start <= 1 || near.kind.equals(END);
    String text = symbol && !near.kind.startsWith("<n") ? near.kind : quote(near.start, near.end);
    return error(chunk, near.line, message + " near '" + text + "'");
  }

  private LuaError malformed(String message, boolean atEnd) {
    return error(chunk, line, message + " near '" + (atEnd ? END : quote(start, at)) + "'");
  }

  private String quote(int from, int to) {
    return new String(source, from, Math.min(to - from, QUOTED_MAX), ISO_8859_1);
  }

  private int peek(int ahead) {
    return at + ahead < source.length ? source[at + ahead] & 0xFF : -1;
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isWordPart(int c) {
    return isDigit(c) || c == '_' || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z');
  }

  private static boolean isBreak(int c) {
    return c == '\n' || c == '\r';
  }

  /// Skips one line break, which may have two characters.
  private void skipBreak() {
    at += isBreak(peek(1)) && peek(1) != peek(0) ? 2 : 1;
    line++;
  }

  Token next() {
    int before = at;
    skipBlanks();
    meter.allocate(TOKEN_BYTES);
    meter.step(at - before + 10L);
    start = at;
    int c = peek(0);
    if (c < 0) {
      return token(END, END);
    } else if (isDigit(c) || (c == '.' && isDigit(peek(1)))) {
      return number();
    } else if (isWordPart(c)) {
      while (isWordPart(peek(0))) {
        at++;
      }
      meter.allocate(2L * (at - start));
      String word = new String(source, start, at - start, ISO_8859_1);
      return token(KEYWORDS.contains(word) ? word : NAME, word);
    } else if (c == '"' || c == '\'') {
      return token(STRING, quoted(c));
    } else if (bracketLevel('[') >= 0) {
      return token(STRING, bracketed("string"));
    } else if (c == '[' && peek(1) == '=') {
      do {
        at++;
      } while (peek(0) == '=');
      throw malformed("invalid long string delimiter", false);
    }
    for (String symbol : LONG_SYMBOLS) {
      if (c == symbol.charAt(0)
          && peek(1) == symbol.charAt(1)
          && (symbol.length() == 2 || peek(2) == '.')) {
        at += symbol.length();
        return token(symbol, symbol);
      }
    }
    at++;
    String symbol = c < ' ' || c == 127 ? "char(" + c + ")" : String.valueOf((char) c);
    return token(symbol, symbol);
  }

  private Token token(String kind, Object value) {
    return new Token(kind, value, start, at, line);
  }

  private void skipBlanks() {
    while (true) {
      if (isBreak(peek(0))) {
        skipBreak();
      } else if (Numerals.isSpace(peek(0))) {
        at++;
      } else if (peek(0) == '-' && peek(1) == '-') {
        at += 2;
        start = at;
        if (bracketLevel('[') >= 0) {
          var _ = bracketed("comment");
        } else {
          while (peek(0) >= 0 && !isBreak(peek(0))) {
            at++;
          }
        }
      } else {
        return;
      }
    }
  }

  private Token number() {
    while (isDigit(peek(0)) || peek(0) == '.') {
      at++;
    }
    if ((peek(0) | 0x20) == 'e' && (peek(1) == '+' || peek(1) == '-')) {
      at += 2;
    }
    while (isWordPart(peek(0))) {
      at++;
    }
    Double value = Numerals.parse(source, start, at);
    if (value == null) {
      throw malformed("malformed number", false);
    }
    return token(NUMBER, value);
  }

  /// Returns the number of equals signs between two brackets at the current position, or -1.
  private int bracketLevel(char bracket) {
    if (peek(0) != bracket) {
      return -1;
    }
    int level = 0;
    while (peek(level + 1) == '=') {
      level++;
    }
    return peek(level + 1) == bracket ? level : -1;
  }

  private LuaString bracketed(String what) {
    int level = bracketLevel('[');
    at += level + 2;
    if (isBreak(peek(0))) {
      skipBreak();
    }
    Buffer text = new Buffer(meter);
    while (bracketLevel(']') != level) {
      if (peek(0) < 0) {
        throw malformed("unfinished long " + what, true);
      } else if (level == 0 && bracketLevel('[') == 0) {
        throw error(chunk, line, "nesting of [[...]] is deprecated near '['");
      } else if (isBreak(peek(0))) {
        skipBreak();
        text.add('\n');
      } else {
        text.add(source[at++]);
      }
    }
    at += level + 2;
    return text.build();
  }

  private LuaString quoted(int quote) {
    Buffer text = new Buffer(meter);
    at++;
    while (peek(0) != quote) {
      if (peek(0) < 0 || isBreak(peek(0))) {
        throw malformed("unfinished string", peek(0) < 0);
      }
      int c = source[at++];
      text.add(c == '\\' && peek(0) >= 0 ? escape() : c);
    }
    at++;
    return text.build();
  }

  private int escape() {
    if (isBreak(peek(0))) {
      skipBreak();
      return '\n';
    } else if (!isDigit(peek(0))) {
      int c = source[at++];
      int known = "abtnvfr".indexOf(c);
      return known < 0 ? c : 7 + known;
    }
    int code = 0;
    for (int digits = 0; digits < 3 && isDigit(peek(0)); digits++) {
      code = 10 * code + (source[at++] - '0');
    }
    if (code > 255) {
      at -= 4;
      throw malformed("escape sequence too large", false);
    }
    return code;
  }
}
