package dev.varve.sql.type;

import dev.varve.sql.type.json.JsonScanner;
import dev.varve.sql.type.json.JsonText;
import java.math.BigDecimal;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A JSON document held as text. SQL compares documents by their [compact][#compact] text.
///
/// @param text valid JSON; use [#parse] or [#verbatim] for any other text
public record Json(String text) implements JsonValue {
  /// Validates a document and removes its insignificant whitespace.
  public static Json parse(String text) {
    return new Json(JsonText.compact(text));
  }

  /// Validates a document and keeps its text, as a cast to `json` does.
  public static Json verbatim(String text) {
    return new Json(JsonText.validate(text));
  }

  /// Converts a SQL value to compact JSON.
  public static Json of(@Nullable Object value) {
    return switch (value) {
      case null -> new Json("null");
      case JsonValue json -> new Json(new Json(json.toString()).compact());
      case Double d when !Double.isFinite(d) -> of(d.toString());
      case BigDecimal d when !Decimals.isFinite(d) -> of(Decimals.toText(d));
      case Boolean _, Number _, float[] _ -> new Json(Values.toText(value));
      default -> new Json(appendQuoted(new StringBuilder(), Values.toText(value)).toString());
    };
  }

  /// Appends a JSON string, and returns `out`.
  public static StringBuilder appendQuoted(StringBuilder out, String value) {
    out.append('"');
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (c >= ' ' && c != '"' && c != '\\') {
        out.append(c);
      } else if ("\"\\\b\f\n\r\t".indexOf(c) >= 0) {
        out.append('\\').append("\"\\bfnrt".charAt("\"\\\b\f\n\r\t".indexOf(c)));
      } else {
        out.append("\\u").append(HexFormat.of().toHexDigits(c));
      }
    }
    return out.append('"');
  }

  /// Returns the text without insignificant whitespace and needless escapes.
  public String compact() {
    return JsonScanner.isCompact(text) ? text : JsonText.compact(text);
  }

  @Override
  public Shape shape() {
    return switch (text.charAt(JsonScanner.skipSeparators(text, 0))) {
      case '{' -> Shape.OBJECT;
      case '[' -> Shape.ARRAY;
      case '"' -> Shape.STRING;
      case 't', 'f' -> Shape.BOOLEAN;
      case 'n' -> Shape.NULL;
      default -> Shape.NUMBER;
    };
  }

  /// Returns an object's last member of this name, or null if there is none.
  @Override
  public @Nullable Json member(String name) {
    String found = shape() == Shape.OBJECT ? JsonScanner.member(text, name) : null;
    return found == null ? null : new Json(found);
  }

  /// Returns a new map of an object's members, in order; it is empty for any other document.
  public Map<String, Json> members() {
    Map<String, Json> members = new LinkedHashMap<>();
    entries().forEach(member -> members.put(member.key(), (Json) member.value()));
    return members;
  }

  @Override
  public List<Member> entries() {
    List<Json> children = children(Shape.OBJECT);
    List<Member> entries = new ArrayList<>();
    for (int i = 0; i < children.size(); i += 2) {
      entries.add(new Member(children.get(i).string(), children.get(i + 1)));
    }
    return entries;
  }

  @Override
  public List<Json> elements() {
    return children(Shape.ARRAY);
  }

  private List<Json> children(Shape container) {
    int[] bounds = shape() == container ? JsonScanner.children(text) : new int[0];
    return new AbstractList<>() {
      @Override
      public Json get(int index) {
        return new Json(text.substring(bounds[2 * index], bounds[2 * index + 1]));
      }

      @Override
      public int size() {
        return bounds.length / 2;
      }
    };
  }

  @Override
  public @Nullable String unquoted() {
    return shape() == Shape.NULL ? null : shape() == Shape.STRING ? string() : text.strip();
  }

  private String string() {
    return text.indexOf('\\') >= 0
        ? JsonText.unquote(text)
        : text.substring(text.indexOf('"') + 1, text.lastIndexOf('"'));
  }

  @Override
  public String toString() {
    return text;
  }
}
