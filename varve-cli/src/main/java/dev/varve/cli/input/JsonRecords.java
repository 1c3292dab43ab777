package dev.varve.cli.input;

import dev.varve.cli.input.InputRecord.Kind;
import dev.varve.cli.input.InputRecord.Malformed;
import dev.varve.cli.input.TextLines.Line;
import dev.varve.cli.text.Escapes;
import dev.varve.kv.LimitException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/// Reads JSON objects: one per line, or from a document that spans lines.
final class JsonRecords implements RecordReader {
  private static final Pattern DOCUMENT =
      Pattern.compile("\\s*+(\\[\\s*+[{\\]]|\\{[ \\t]*+[\\r\\n]\\s*+\")");
  private static final JsonFactory STRICT =
      JsonDocument.FACTORY.rebuild().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  private final TextLines lines;
  private final @Nullable JsonDocument document;
  private boolean failed;

  /// With `features`, the objects are the elements of each GeoJSON collection.
  JsonRecords(TextLines lines, boolean features) throws IOException {
    this.lines = lines;
    this.document =
        features || lines.startsWith(DOCUMENT) ? new JsonDocument(lines, features) : null;
  }

  @Override
  public List<String> columns() {
    return List.of();
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    if (failed) {
      return null;
    }
    if (document != null) {
      return nextElement(document);
    }
    Line line = lines.next();
    while (line != null && line.text().length() <= lines.limit() && line.text().isBlank()) {
      line = lines.next();
    }
    return line == null ? null : parse(line.number(), line.text());
  }

  private @Nullable InputRecord nextElement(JsonDocument from) throws IOException {
    try {
      String text = from.next();
      return text == null ? null : parse(from.line(), text);
    } catch (LimitException e) {
      return fail(from.line(), lines.tooLong());
    } catch (JacksonException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      return fail(from.currentLine(), describe(e));
    }
  }

  private Malformed fail(long line, String reason) {
    failed = true;
    return new Malformed(line, reason, true);
  }

  InputRecord parse(long line, String raw) {
    if (raw.length() > lines.limit()) {
      return fail(line, lines.tooLong());
    }
    if (!Escapes.isWellFormed(raw)) {
      return lines.invalidText(line);
    }
    String text = raw.strip();
    if (!text.startsWith("{")) {
      return new Malformed(line, "expected a JSON object; --skip ignores leading lines", false);
    }
    try (JsonParser parser = STRICT.createParser(ObjectReadContext.empty(), text)) {
      return readObject(line, text, parser);
    } catch (JacksonException e) {
      return new Malformed(line, describe(e), false);
    }
  }

  private static InputRecord readObject(long line, String text, JsonParser parser) {
    List<String> names = new ArrayList<>();
    List<@Nullable String> values = new ArrayList<>();
    List<Kind> kinds = new ArrayList<>();
    parser.nextToken();
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      names.add(parser.currentName());
      Kind kind = kind(parser.nextToken());
      kinds.add(kind);
      if (kind == Kind.NESTED) {
        int start = (int) parser.currentLocation().getCharOffset() - 1;
        parser.skipChildren();
        values.add(text.substring(start, (int) parser.currentLocation().getCharOffset()));
      } else {
        values.add(kind == Kind.NULL ? null : parser.getString());
      }
    }
    if (parser.nextToken() != null) {
      return new Malformed(line, "unexpected text after the JSON object", false);
    }
    return names.isEmpty()
        ? new Malformed(line, "the JSON object is empty", false)
        : new InputRecord.Values(line, names, values, kinds, text);
  }

  private static Kind kind(JsonToken token) {
    return switch (token) {
      case VALUE_STRING -> Kind.TEXT;
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> Kind.NUMBER;
      case VALUE_TRUE, VALUE_FALSE -> Kind.BOOLEAN;
      case VALUE_NULL -> Kind.NULL;
      default -> Kind.NESTED;
    };
  }

  /// Leaves out Jackson's advice about its own configuration.
  private static String describe(JacksonException failure) {
    return "invalid JSON: "
        + failure
            .getOriginalMessage()
            .replaceAll(
                ": enable `.*| \\((start marker|for \\w+ starting|not recognized).*|, from `[^`]*`",
                "");
  }
}
