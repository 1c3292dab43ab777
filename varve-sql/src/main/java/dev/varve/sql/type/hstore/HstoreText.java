package dev.varve.sql.type.hstore;

import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads and writes the text of an `hstore`, as in `a=>1, "b c"=>NULL`, and writes it as JSON.
public final class HstoreText {
  private static final Pattern JSON_NUMBER =
      Pattern.compile("-?(?:0|[1-9]\\d*+)(?:\\.\\d++)?(?:[eE][-+]?\\d++)?");

  private final String text;
  private int at;

  private HstoreText(String text) {
    this.text = text;
  }

  static Hstore parse(String text, TypeContext context) {
    return new HstoreText(text).pairs(new Hstore.Builder(context));
  }

  private Hstore pairs(Hstore.Builder pairs) {
    while (skipSpace()) {
      if (text.charAt(at) == '=') {
        throw expected("a key");
      }
      String key = word('=');
      skipSpace();
      require("=>");
      if (!skipSpace()) {
        throw expected("a value");
      }
      boolean quoted = text.charAt(at) == '"';
      String value = word(',');
      pairs.put(key, !quoted && value.equalsIgnoreCase("null") ? null : value);
      if (skipSpace()) {
        require(",");
      }
    }
    return pairs.build();
  }

  /// Reads quoted text, or at least one character and then all before a space or the delimiter.
  private String word(char delimiter) {
    boolean quoted = text.charAt(at) == '"';
    at += quoted ? 1 : 0;
    StringBuilder word = new StringBuilder();
    for (; at < text.length(); at++) {
      char c = text.charAt(at);
      if (quoted ? c == '"' : !word.isEmpty() && (c == delimiter || isSpace(c))) {
        break;
      }
      if (c == '\\' && ++at == text.length()) {
        throw expected("a character after the backslash");
      }
      word.append(text.charAt(at));
    }
    if (quoted) {
      require("\"");
    }
    return word.toString();
  }

  /// Returns whether any text is left.
  private boolean skipSpace() {
    while (at < text.length() && isSpace(text.charAt(at))) {
      at++;
    }
    return at < text.length();
  }

  private static boolean isSpace(char c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }

  private void require(String symbol) {
    if (!text.startsWith(symbol, at)) {
      throw expected(symbol);
    }
    at += symbol.length();
  }

  private SqlException expected(String what) {
    return new SqlException(
        SqlState.SYNTAX_ERROR,
        "syntax error in hstore %s: expected %s at character %d"
            .formatted(Values.describe(text), what, at + 1));
  }

  static String write(Hstore pairs) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < pairs.size(); i++) {
      quote(out.append(i == 0 ? "" : ", "), pairs.key(i));
      quote(out.append("=>"), pairs.value(i));
    }
    return out.toString();
  }

  private static void quote(StringBuilder out, @Nullable String word) {
    if (word == null) {
      out.append("NULL");
    } else {
      out.append('"').append(word.replace("\\", "\\\\").replace("\"", "\\\"")).append('"');
    }
  }

  /// Returns the text of a JSON object.
  ///
  /// @param loose whether `t`, `f` and numbers become booleans and numbers instead of strings
  public static String json(Hstore pairs, boolean loose, TypeContext context) {
    StringBuilder out = new StringBuilder("{");
    for (int i = 0; i < pairs.size(); i++) {
      Json.appendQuoted(out.append(i == 0 ? "" : ", "), pairs.key(i)).append(": ");
      String value = pairs.value(i);
      if (value == null) {
        out.append("null");
      } else if (loose && (value.equals("t") || value.equals("f"))) {
        out.append(value.equals("t"));
      } else if (loose && JSON_NUMBER.matcher(value).matches()) {
        out.append(value);
      } else {
        Json.appendQuoted(out, value);
      }
      context.chargeScratch(3L * out.length());
    }
    return out.append('}').toString();
  }
}
