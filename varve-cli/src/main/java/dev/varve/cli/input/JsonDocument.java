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
  private final boolean features;
  private boolean inFeatures;
  private long line;
  private long elementChars;

  /// With `features`, an object that has an array `features` stands for that array's elements.
  JsonDocument(TextLines text, boolean features) {
    this.features = features;
    this.text = text;
    this.parser = FACTORY.createParser(ObjectReadContext.empty(), new Limited());
  }

  /// Returns the next element, or null at the end.
  ///
  /// @throws LimitException as soon as an element exceeds the record size limit
  @Nullable String next() {
    while (true) {
      elementChars = 0;
      JsonToken token = parser.nextToken();
      line = currentLine();
      if (token == null) {
        return null;
      }
      if (token == JsonToken.END_ARRAY) {
        skipRestOfCollection();
      } else if (token != JsonToken.START_ARRAY
          || !parser.streamReadContext().getParent().inRoot()) {
        String element = copyElement();
        if (element != null) {
          return element;
        }
      }
    }
  }

  private void skipRestOfCollection() {
    while (inFeatures && parser.nextToken() == JsonToken.PROPERTY_NAME) {
      parser.nextToken();
      parser.skipChildren();
    }
    inFeatures = false;
  }

  /// Returns null if the element is a collection, and stops before its first feature.
  private @Nullable String copyElement() {
    StringWriter copy = new StringWriter();
    try (JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), copy)) {
      int depth = 0;
      do {
        JsonToken token = parser.currentToken();
        if (features
            && !inFeatures
            && depth == 1
            && token == JsonToken.START_ARRAY
            && "features".equals(parser.currentName())) {
          inFeatures = true;
          generator.writeNull();
          return null;
        }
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
