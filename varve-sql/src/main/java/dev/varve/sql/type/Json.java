package dev.varve.sql.type;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A JSON document, held and compared as compact text with members in their original order.
///
/// @param text valid, compact JSON; use [#parse] for any other text
public record Json(String text) {
  /// Validates a document and removes its insignificant whitespace.
  public static Json parse(String text) {
    return new Json(JsonText.compact(text));
  }

  /// Converts a SQL value to JSON.
  public static Json of(@Nullable Object value) {
    return switch (value) {
      case null -> new Json("null");
      case Json json -> json;
      case Double d when !Double.isFinite(d) -> of(d.toString());
      case Boolean _, Number _, float[] _ -> new Json(Values.toText(value));
      default -> new Json(JsonText.quote(Values.toText(value)));
    };
  }

  /// Returns an object's member, or null if there is none.
  public @Nullable Json member(String name) {
    List<Json> found = text.startsWith("{") ? JsonText.children(text, name) : List.of();
    return found.isEmpty() ? null : found.getLast();
  }

  /// Returns a new map of an object's members, in order; it is empty for any other document.
  public Map<String, Json> members() {
    return JsonText.members(text.startsWith("{") ? text : "{}");
  }

  /// Returns an array's elements, or an empty list for any other document.
  public List<Json> elements() {
    return text.startsWith("[") ? JsonText.children(text, null) : List.of();
  }

  /// Returns a string without its quotes, null for JSON null, and anything else as JSON text.
  public @Nullable String unquoted() {
    return text.equals("null") ? null : text.startsWith("\"") ? JsonText.unquote(text) : text;
  }

  @Override
  public String toString() {
    return text;
  }
}
