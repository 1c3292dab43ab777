package dev.varve.mcap.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Decodes JSON by its values, because recordings often have no schema or an incomplete one.
public final class JsonDecoder implements Decoder {
  private static final JsonFactory FACTORY = new JsonFactory();

  @Override
  public Map<Field, Object> decode(byte[] message) throws DecodeException {
    String text = new String(message, UTF_8);
    Map<Field, Object> fields = new LinkedHashMap<>();
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      if (parser.nextToken() == null) {
        throw new DecodeException("the JSON is empty");
      }
      flatten(parser, text, fields);
      if (parser.nextToken() != null) {
        throw new DecodeException("the JSON has more than one value");
      }
      return fields;
    } catch (JacksonException e) {
      throw new DecodeException("invalid JSON: " + e.getOriginalMessage());
    } catch (NumberFormatException | SqlException e) {
      throw new DecodeException("invalid JSON: " + e.getMessage());
    }
  }

  private static void flatten(JsonParser parser, String text, Map<Field, Object> fields)
      throws DecodeException {
    String path = parser.streamReadContext().pathAsPointer().toString();
    if (parser.streamReadContext().getNestingDepth() > DEPTH_MAX
        || path.length() > PATH_LENGTH_MAX
        || fields.size() == FIELDS_MAX) {
      throw new DecodeException("the JSON exceeds the limit on nesting, fields or name length");
    }
    switch (parser.currentToken()) {
      case START_OBJECT -> {
        while (parser.nextValue() != JsonToken.END_OBJECT) {
          flatten(parser, text, fields);
        }
      }
      case START_ARRAY -> {
        int start = (int) parser.currentTokenLocation().getCharOffset();
        parser.skipChildren();
        int end = (int) parser.currentLocation().getCharOffset();
        fields.put(new Field(path, SqlType.JSON), Json.parse(text.substring(start, end)));
      }
      case VALUE_STRING -> fields.put(new Field(path, SqlType.TEXT), parser.getString());
      case VALUE_TRUE, VALUE_FALSE ->
          fields.put(new Field(path, SqlType.BOOLEAN), parser.getBooleanValue());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT ->
          fields.put(new Field(path, SqlType.DECIMAL), parser.getDecimalValue());
      default -> {}
    }
  }

  /// Returns the members of an object of strings.
  public static Map<String, String> strings(Json object) {
    Map<String, String> members = new LinkedHashMap<>();
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), object.text())) {
      parser.nextToken();
      while (parser.nextValue() == JsonToken.VALUE_STRING) {
        members.put(parser.currentName(), parser.getString());
      }
    }
    return members;
  }
}
