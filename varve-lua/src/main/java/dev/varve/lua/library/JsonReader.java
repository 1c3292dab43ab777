package dev.varve.lua.library;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.lua.value.Buffer;
import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import dev.varve.lua.value.Numerals;
import dev.varve.lua.value.Userdata;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses one JSON text, with the error messages of `cjson`.
final class JsonReader {
  private static final String STRING = "T_STRING";
  private static final String END = "T_END";
  private static final String INVALID = "invalid token";
  private static final String PUNCTUATION = "{}[]:,";
  private static final List<String> PUNCTUATION_NAMES =
      List.of("T_OBJ_BEGIN", "T_OBJ_END", "T_ARR_BEGIN", "T_ARR_END", "T_COLON", "T_COMMA");

  /// What C's `strtod` reads.
  private static final Pattern NUMBER =
      Pattern.compile(
          "(?i)[+-]?(0x(\\p{XDigit}++\\.?+\\p{XDigit}*+|\\.\\p{XDigit}++)(p[+-]?\\d++)?"
              + "|(\\d++\\.?+\\d*+|\\.\\d++)(e[+-]?\\d++)?|infinity|inf|nan)");

  private static final Pattern NOT_STRICT = Pattern.compile("(?i)\\+|-?(0[x\\d]|inf|nan)");

  private final Meter meter;
  private final byte[] text;
  private final int depthMax;
  private final boolean lenient;
  private int at;

  /// The current token: its start, its name or problem, and its value if it is a scalar.
  private int start;

  private String token = END;
  private @Nullable Object scalar;

  /// @param lenient whether numbers may be hexadecimal, infinite or NaN
  JsonReader(Meter meter, byte[] text, int depthMax, boolean lenient) {
    this.meter = meter;
    this.text = text;
    this.depthMax = depthMax;
    this.lenient = lenient;
  }

  Object document() {
    if (text.length >= 2 && (text[0] == 0 || text[1] == 0)) {
      throw LuaError.of("JSON parser does not support UTF-16 or UTF-32");
    }
    advance();
    Object value = value(1);
    advance();
    if (!token.equals(END)) {
      throw expected("the end");
    }
    return value;
  }

  private LuaError expected(String what) {
    return LuaError.of("Expected " + what + " but found " + token + " at character " + (start + 1));
  }

  private int byteAt(int index) {
    return index < text.length ? text[index] & 0xFF : 0;
  }

  private boolean is(char punctuation) {
    return token.equals(PUNCTUATION_NAMES.get(PUNCTUATION.indexOf(punctuation)));
  }

  private Object value(int depth) {
    if (scalar != null) {
      return scalar;
    }
    boolean object = is('{');
    if (!object && !is('[')) {
      throw expected("value");
    } else if (depth > depthMax) {
      throw LuaError.of("Found too many nested data structures (" + depth + ") at character " + at);
    }
    char closer = object ? '}' : ']';
    LuaTable table = new LuaTable(meter);
    advance();
    for (boolean more = !is(closer); more; ) {
      if (object) {
        table.put(key(), value(depth + 1));
      } else {
        table.add(value(depth + 1));
      }
      advance();
      more = is(',');
      if (more) {
        advance();
      } else if (!is(closer)) {
        throw expected(object ? "comma or object end" : "comma or array end");
      }
    }
    return table;
  }

  private @Nullable Object key() {
    Object key = scalar;
    if (!token.equals(STRING)) {
      throw expected("object key string");
    }
    advance();
    if (!is(':')) {
      throw expected("colon");
    }
    advance();
    return key;
  }

  private void advance() {
    int before = at;
    while (" \t\n\r".indexOf(byteAt(at)) >= 0) {
      at++;
    }
    meter.step(at - before + 4L);
    start = at;
    scalar = null;
    int c = byteAt(at);
    if (c == 0) {
      token = END;
    } else if (PUNCTUATION.indexOf(c) >= 0) {
      token = PUNCTUATION_NAMES.get(PUNCTUATION.indexOf(c));
      at++;
    } else if (c == '"') {
      token = string();
    } else if (word("true", true) || word("false", false)) {
      token = "T_BOOLEAN";
    } else {
      token = word("null", Userdata.NULL) ? "T_NULL" : c == '.' ? INVALID : number();
    }
  }

  private boolean word(String word, Object value) {
    for (int i = 0; i < word.length(); i++) {
      if (byteAt(at + i) != word.charAt(i)) {
        return false;
      }
    }
    at += word.length();
    scalar = value;
    return true;
  }

  private String number() {
    boolean digits = true;
    int end = at;
    for (int c = byteAt(end); c > ' ' && PUNCTUATION.indexOf(c) < 0; c = byteAt(++end)) {
      digits &= c >= '0' && c <= '9';
    }
    meter.step((long) end - at);
    if (!digits || !lenient || end == at) {
      String word = new String(text, at, end - at, ISO_8859_1);
      Matcher number = NUMBER.matcher(word);
      if (!number.lookingAt() || (!lenient && NOT_STRICT.matcher(word).lookingAt())) {
        int c = byteAt(at);
        return c == '-' || (c >= '0' && c <= '9') || (lenient && c == '+')
            ? "invalid number"
            : INVALID;
      }
      end = at + number.end();
    }
    scalar = Numerals.parse(text, at, end);
    at = end;
    return "T_NUMBER";
  }

  private String string() {
    int first = ++at;
    while (byteAt(at) != '"' && byteAt(at) != '\\' && byteAt(at) != 0) {
      at++;
    }
    if (byteAt(at) == '"') {
      scalar = LuaString.copyOf(meter, text, first, at++);
      return STRING;
    }
    Buffer out = new Buffer(meter).add(text, first, at);
    while (byteAt(at) != '"') {
      String problem = byteAt(at) == 0 ? "unexpected end of string" : character(out);
      if (problem != null) {
        start = at;
        return problem;
      }
    }
    at++;
    scalar = out.build();
    return STRING;
  }

  /// Copies one character, or returns what is wrong with it.
  private @Nullable String character(Buffer out) {
    if (byteAt(at) != '\\') {
      out.add(text[at++]);
      return null;
    } else if (byteAt(at + 1) != 'u') {
      int known = "\"\\/btnfr".indexOf(byteAt(at + 1));
      if (known < 0) {
        return "invalid escape code";
      }
      out.add("\"\\/\b\t\n\f\r".charAt(known));
      at += 2;
      return null;
    }
    int unit = codeUnit(at);
    boolean pair = unit >= 0 && Character.isSurrogate((char) unit);
    int low = pair ? codeUnit(at + 6) : 0;
    if (unit < 0 || (pair && (low < 0 || !Character.isSurrogatePair((char) unit, (char) low)))) {
      return "invalid unicode escape code";
    }
    byte[] encoded =
        Character.toString(pair ? Character.toCodePoint((char) unit, (char) low) : unit)
            .getBytes(UTF_8);
    out.add(encoded, 0, encoded.length);
    at += pair ? 12 : 6;
    return null;
  }

  /// Returns the value of the escape with four hexadecimal digits at `index`, or -1.
  private int codeUnit(int index) {
    int unit = byteAt(index) == '\\' && byteAt(index + 1) == 'u' ? 0 : -1;
    for (int i = index + 2; unit >= 0 && i < index + 6; i++) {
      unit = HexFormat.isHexDigit(byteAt(i)) ? 16 * unit + HexFormat.fromHexDigit(byteAt(i)) : -1;
    }
    return unit;
  }
}
