package dev.varve.sql.type;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Reads and writes JSON text. Jackson is loaded only when this class is.
final class JsonText {
  private static final JsonFactory FACTORY = new JsonFactory();

  private JsonText() {}

  static String compact(String text) {
    try (JsonParser parser = parser(text)) {
      String compact = parser.nextToken() == null ? null : copy(parser);
      if (compact == null || parser.nextToken() != null) {
        throw new SqlException(
            SqlState.INVALID_TEXT_REPRESENTATION, "invalid JSON: expected exactly one value");
      }
      return compact;
    } catch (JacksonException e) {
      throw new SqlException(
          SqlState.INVALID_TEXT_REPRESENTATION, "invalid JSON: " + e.getOriginalMessage(), e);
    }
  }

  /// Returns the members with this name, or all elements if the name is null.
  static List<Json> children(String text, @Nullable String name) {
    List<Json> children = new ArrayList<>();
    try (JsonParser parser = parser(text)) {
      parser.nextToken();
      while (!parser.nextValue().isStructEnd()) {
        if (name == null || name.equals(parser.currentName())) {
          children.add(new Json(copy(parser)));
        } else {
          parser.skipChildren();
        }
      }
    }
    return children;
  }

  static Map<String, Json> members(String text) {
    Map<String, Json> members = new LinkedHashMap<>();
    try (JsonParser parser = parser(text)) {
      parser.nextToken();
      while (!parser.nextValue().isStructEnd()) {
        members.put(parser.currentName(), new Json(copy(parser)));
      }
    }
    return members;
  }

  static String quote(String value) {
    StringWriter out = new StringWriter();
    try (JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
      generator.writeString(value);
    }
    return out.toString();
  }

  static String unquote(String text) {
    try (JsonParser parser = parser(text)) {
      parser.nextToken();
      return parser.getString();
    }
  }

  private static JsonParser parser(String text) {
    return FACTORY.createParser(ObjectReadContext.empty(), text);
  }

  /// Copies the current value. Numbers keep their digits.
  private static String copy(JsonParser parser) {
    StringWriter out = new StringWriter();
    try (JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
      int depth = 0;
      do {
        JsonToken token = parser.currentToken();
        if (token.isNumeric()) {
          generator.writeNumber(parser.getString());
        } else {
          generator.copyCurrentEvent(parser);
        }
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
      } while (depth > 0 && parser.nextToken() != null);
    }
    return out.toString();
  }
}
