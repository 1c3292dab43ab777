package dev.varve.server.session;

import dev.varve.server.reply.Reply;
import java.util.LinkedHashMap;
import java.util.Map;

/// Named values in order, rendered as a map reply or as text.
final class Fields {
  private final Map<String, Object> values = new LinkedHashMap<>();

  /// @param value a string, an integer or a reply
  Fields put(String name, Object value) {
    values.put(name, value);
    return this;
  }

  Reply toMap() {
    return new Reply.MapOf(
        values.entrySet().stream()
            .flatMap(entry -> Texts.items(entry.getKey(), entry.getValue()).stream())
            .toList());
  }

  /// Writes each field as its name, `assign`, its value and `end`.
  String toText(String assign, String end) {
    StringBuilder text = new StringBuilder();
    values.forEach((name, value) -> text.append(name).append(assign).append(value).append(end));
    return text.toString();
  }
}
