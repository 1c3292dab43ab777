package dev.varve.mcap.message;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.ingest.Cutter;
import dev.varve.sql.ingest.FieldTypes;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/// Decodes JSON by its values, because recordings often have no schema or an incomplete one.
public final class JsonDecoder implements Decoder {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
          .build();
  private static final long EXACT_MAX = 1L << 53;

  private final boolean floats;

  /// Creates a decoder whose numbers are `numeric`.
  public JsonDecoder() {
    this(false);
  }

  /// Creates a decoder that may prefer `double precision`.
  public JsonDecoder(boolean floats) {
    this.floats = floats;
  }

  @Override
  public Map<Field, Object> decode(Cutter holes) throws DecodeException {
    byte[] message = holes.bytes();
    Map<Field, Object> fields = new LinkedHashMap<>();
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), message)) {
      if (parser.nextToken() == null) {
        throw new DecodeException("the JSON is empty");
      }
      flatten(parser, message, holes, fields);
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

  private void flatten(JsonParser parser, byte[] message, Cutter holes, Map<Field, Object> fields)
      throws DecodeException {
    String path = parser.streamReadContext().pathAsPointer().toString();
    if (parser.streamReadContext().getNestingDepth() > DEPTH_MAX
        || path.length() > PATH_LENGTH_MAX
        || fields.size() == FIELDS_MAX) {
      throw new DecodeException("the JSON exceeds the limit on nesting, fields or name length");
    }
    JsonToken token = parser.currentToken();
    if (token == JsonToken.START_OBJECT) {
      while (parser.nextValue() != JsonToken.END_OBJECT) {
        flatten(parser, message, holes, fields);
      }
      return;
    }
    int start = (int) parser.currentTokenLocation().getByteOffset();
    Object value =
        switch (token) {
          case START_ARRAY -> {
            parser.skipChildren();
            int end = (int) parser.currentLocation().getByteOffset();
            yield new Json(
                checked(
                    Json.parse(ValueCodec.text(ByteBuffer.wrap(message, start, end - start)))
                        .text()));
          }
          case VALUE_STRING -> checked(parser.getString());
          case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
          case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(parser);
          default -> null;
        };
    if (value != null) {
      if (checked(path).indexOf(0) >= 0) {
        throw new DecodeException("a name has a zero byte");
      }
      fields.put(new Field(path, FieldTypes.of(value)), value);
      holes.field(path);
      holes.cutJson(
          start,
          token.isNumeric()
              ? parser.getStringLength()
              : (int) parser.currentLocation().getByteOffset() - start,
          value);
    }
  }

  /// Throws if an escape has left half of a surrogate pair, which no column can store.
  private static String checked(String text) {
    var _ = ValueCodec.utf8(text);
    return text;
  }

  /// JSON does not tell 21 from 21.0, so with `floats` a number is a float unless that would change
  /// an integer. Devices then agree on a column's type.
  private Object number(JsonParser parser) throws DecodeException {
    if (parser.isNaN()) {
      return parser.getDoubleValue();
    }
    BigDecimal number = parser.getDecimalValue();
    if (!floats) {
      return requireNonNull(Values.of(number));
    }
    double rounded = number.doubleValue();
    if (Double.isInfinite(rounded)) {
      throw new DecodeException("a number is out of range");
    }
    if (number.scale() != 0 || Math.abs(rounded) < EXACT_MAX) {
      return rounded;
    }
    return number.unscaledValue().bitLength() < Long.SIZE ? (Object) number.longValue() : number;
  }
}
