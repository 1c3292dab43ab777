package dev.varve.cli.input;

import dev.varve.kv.LimitException;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/// Splits a JSON array, or a sequence of multi-line values, into compact elements.
final class JsonDocument {
  /// The record size limit replaces Jackson's limit on strings.
  static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .build();

  private final TextLines text;
  private final JsonParser parser;
  private long line;
  private long elementChars;

  JsonDocument(TextLines text) {
    this.text = text;
    this.parser = FACTORY.createParser(ObjectReadContext.empty(), new Limited());
  }

  /// Returns the next element, or null at the end.
  ///
  /// @throws LimitException as soon as an element exceeds the record size limit
  @Nullable String next() {
    JsonToken token;
    do {
      elementChars = 0;
      token = parser.nextToken();
    } while (token == JsonToken.END_ARRAY
        || (token == JsonToken.START_ARRAY && parser.streamReadContext().getParent().inRoot()));
    line = currentLine();
    return token == null ? null : copyElement();
  }

  private String copyElement() {
    StringWriter copy = new StringWriter();
    try (JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), copy)) {
      int depth = 0;
      do {
        JsonToken token = parser.currentToken();
        if (token.isNumeric()) {
          // Copied as text, so that no digit changes.
          generator.writeNumber(parser.getString());
        } else {
          generator.copyCurrentEvent(parser);
        }
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
      } while (depth > 0 && parser.nextToken() != null);
    }
    return copy.toString();
  }

  /// Returns the line on which the last element starts.
  long line() {
    return line;
  }

  long currentLine() {
    return text.linesRead() + parser.currentLocation().getLineNr();
  }

  /// Stops the parser from buffering an oversized element.
  private final class Limited extends Reader {
    @Override
    public int read(char[] target, int offset, int length) throws IOException {
      if (elementChars - length > text.limit()) {
        throw new LimitException(text.tooLong());
      }
      int count = text.read(target, offset, length);
      elementChars += count;
      return count;
    }

    @Override
    public void close() {}
  }
}
