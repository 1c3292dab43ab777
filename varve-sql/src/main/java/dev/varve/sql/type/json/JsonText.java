package dev.varve.sql.type.json;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/// Parses JSON text. Jackson is loaded only when this class is.
public final class JsonText {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(JsonValue.DEPTH_MAX + 1)
                  .maxNumberLength(JsonValue.NUMBER_LENGTH_MAX)
                  .maxNameLength(SqlType.VALUE_BYTES_MAX)
                  .maxStringLength(SqlType.VALUE_BYTES_MAX)
                  .build())
          .build();

  private JsonText() {}

  public static SqlException tooDeep() {
    return new SqlException(
        SqlState.STATEMENT_TOO_COMPLEX,
        "JSON is nested more than " + JsonValue.DEPTH_MAX + " levels deep");
  }

  static SqlException tooLarge() {
    return new SqlException(
        SqlState.PROGRAM_LIMIT_EXCEEDED, "JSON exceeds the limit of 64 MiB for one value");
  }

  private static SqlException invalid(String reason) {
    return new SqlException(
        SqlState.INVALID_TEXT_REPRESENTATION, "invalid input syntax for type json: " + reason);
  }

  /// Applies a reader to a text that must hold exactly one value.
  private static <T> T read(String text, Function<JsonParser, T> reader) {
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      T value = parser.nextToken() == null ? null : reader.apply(parser);
      if (value == null || parser.nextToken() != null) {
        throw invalid("expected exactly one value");
      }
      return value;
    } catch (JacksonException e) {
      throw invalid(e.getOriginalMessage());
    }
  }

  /// Returns the text if it is valid.
  public static String validate(String text) {
    return read(
        text,
        parser -> {
          int depth = nest(parser, 0);
          while (depth > 0) {
            parser.nextToken();
            depth = nest(parser, depth);
          }
          return text;
        });
  }

  /// Returns the depth after the current token.
  private static int nest(JsonParser parser, int depth) {
    JsonToken token = parser.currentToken();
    if (token.isStructStart() && depth == JsonValue.DEPTH_MAX) {
      throw tooDeep();
    }
    return depth + (token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0);
  }

  public static String compact(String text) {
    return read(text, JsonText::copy);
  }

  public static String unquote(String text) {
    return read(text, JsonParser::getString);
  }

  /// Copies the current value. Numbers keep their digits.
  private static String copy(JsonParser parser) {
    StringWriter out = new StringWriter();
    try (JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
      int depth = 0;
      do {
        depth = nest(parser, depth);
        if (parser.currentToken().isNumeric()) {
          generator.writeNumber(parser.getString());
        } else {
          generator.copyCurrentEvent(parser);
        }
      } while (depth > 0 && parser.nextToken() != null);
    }
    return out.toString();
  }

  public static Jsonb toJsonb(String text, TypeContext context) {
    return read(text, parser -> jsonb(parser, 0, 0, context));
  }

  /// @param held the memory of the enclosing containers
  private static Jsonb jsonb(JsonParser parser, int outer, long held, TypeContext context) {
    context.chargeScratch(held);
    int depth = nest(parser, outer);
    return switch (parser.currentToken()) {
      case START_ARRAY -> {
        JsonbBuilder array = JsonbBuilder.array();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          array.add(jsonb(parser, depth, held + array.memoryBytes(), context));
        }
        yield array.build();
      }
      case START_OBJECT -> {
        JsonbBuilder object = JsonbBuilder.object();
        while (parser.nextValue() != JsonToken.END_OBJECT) {
          object.put(
              string(parser.currentName()),
              jsonb(parser, depth, held + object.memoryBytes(), context));
        }
        yield object.build();
      }
      case VALUE_STRING -> string(parser.getString());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(parser.getString());
      case VALUE_TRUE -> Jsonb.TRUE;
      case VALUE_FALSE -> Jsonb.FALSE;
      default -> Jsonb.NULL;
    };
  }

  private static Jsonb string(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i)) && text.codePointAt(i++) <= Character.MAX_VALUE) {
        throw invalid("a Unicode surrogate is not part of a pair");
      }
    }
    return Jsonb.of(text);
  }

  private static Jsonb number(String digits) {
    try {
      return Jsonb.of(new BigDecimal(digits));
    } catch (NumberFormatException _) {
      throw Casts.outOfRange(SqlType.DECIMAL);
    }
  }
}
