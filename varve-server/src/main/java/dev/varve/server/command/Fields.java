package dev.varve.server.command;

import dev.varve.server.reply.Reply;
import java.util.LinkedHashMap;
import java.util.Map;

/// Named values in order, rendered as a map reply or as text.
public final class Fields {
  private final Map<String, Object> values = new LinkedHashMap<>();

  /// @param value a string, an integer or a reply
  public Fields put(String name, Object value) {
    values.put(name, value);
    return this;
  }

  public Reply toMap() {
    return new Reply.MapOf(
        values.entrySet().stream()
            .flatMap(entry -> Texts.items(entry.getKey(), entry.getValue()).stream())
            .toList());
  }

  /// Writes each field as its name, `assign`, its value and `end`.
  public String toText(String assign, String end) {
    StringBuilder text = new StringBuilder();
    values.forEach((name, value) -> text.append(name).append(assign).append(value).append(end));
    return text.toString();
  }
}
