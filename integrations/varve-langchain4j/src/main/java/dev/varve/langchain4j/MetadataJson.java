package dev.varve.langchain4j;

import dev.langchain4j.data.document.Metadata;
import dev.varve.sql.type.Json;
import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Stores metadata as two JSON objects: the values, which SQL can query, and their Java types.
final class MetadataJson {
  private static final JsonFactory JSON = new JsonFactory();

  private MetadataJson() {}

  static Json values(Metadata metadata) {
    return object(metadata, MetadataJson::plain);
  }

  static Json types(Metadata metadata) {
    return object(metadata, value -> value.getClass().getSimpleName());
  }

  /// Returns the form that is stored and compared. A float keeps its decimal digits, since
  /// LangChain4j compares numbers by their text.
  static Object plain(Object value) {
    return switch (value) {
      case Float f -> Double.valueOf(f.toString());
      case Integer i -> i.longValue();
      case UUID id -> id.toString();
      default -> value;
    };
  }

  private static Json object(Metadata metadata, Function<Object, Object> member) {
    StringJoiner text = new StringJoiner(",", "{", "}");
    new TreeMap<>(metadata.toMap())
        .forEach((key, value) -> text.add(Json.of(key) + ":" + Json.of(member.apply(value))));
    return new Json(text.toString());
  }

  /// Rows written with SQL may lack the types, or hold values that metadata cannot; those are text.
  static Metadata read(@Nullable Json values, @Nullable Json types) {
    Map<String, String> typeNames = new HashMap<>();
    members(types).forEach((key, type) -> typeNames.put(key, String.valueOf(type)));
    Map<String, Object> members = members(values);
    members.replaceAll((key, value) -> restore(value, typeNames.getOrDefault(key, "")));
    return Metadata.from(members);
  }

  private static Object restore(Object value, String type) {
    try {
      return switch (type) {
        case "Integer" -> Integer.valueOf(value.toString());
        case "Float" -> Float.valueOf(value.toString());
        case "Double" -> Double.valueOf(value.toString());
        case "UUID" -> UUID.fromString(value.toString());
        default -> value;
      };
    } catch (IllegalArgumentException _) {
      // An UPDATE has changed the value but not its type.
      return value;
    }
  }

  private static Map<String, Object> members(@Nullable Json object) {
    Map<String, Object> members = new HashMap<>();
    if (object == null || !object.text().startsWith("{")) {
      return members;
    }
    try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), object.text())) {
      in.nextToken();
      for (String key = in.nextName(); key != null; key = in.nextName()) {
        JsonToken token = in.nextToken();
        if (token.isStructStart()) {
          in.skipChildren();
          members.put(key, String.valueOf(object.member(key)));
        } else if (token.isNumeric()) {
          members.put(key, number(in));
        } else if (token != JsonToken.VALUE_NULL) {
          members.put(key, in.getString());
        }
      }
    }
    return members;
  }

  private static Object number(JsonParser in) {
    return switch (in.getNumberType()) {
      case INT, LONG -> Long.valueOf(in.getLongValue());
      default -> Double.valueOf(in.getDoubleValue());
    };
  }
}
