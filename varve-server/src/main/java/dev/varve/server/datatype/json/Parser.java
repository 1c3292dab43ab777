package dev.varve.server.datatype.json;

import static dev.varve.server.reply.CommandException.error;

import dev.varve.server.reply.CommandException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/// Turns a client's JSON into canonical text.
public final class Parser {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .build();

  /// The length of the longest integer that 64 bits hold.
  private static final int INTEGER_CHARS = 20;

  private final JsonParser in;
  private final Text out;
  private final @Nullable Precision precision;

  private Parser(JsonParser in, Text out, @Nullable Precision precision) {
    this.in = in;
    this.out = out;
    this.precision = precision;
  }

  /// @param charge receives the memory needed beyond the size of `json`
  /// @throws CommandException unless `json` is exactly one value
  public static Node parse(byte[] json, LongConsumer charge) {
    return parse(json, null, charge);
  }

  /// @param precision to which the fractions in arrays are rounded, or null to keep them
  public static Node parse(byte[] json, @Nullable Precision precision, LongConsumer charge) {
    Text out = new Text(json.length, charge);
    try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), Text.decode(json))) {
      if (in.nextToken() != null) {
        new Parser(in, out, precision).value(0, false);
      }
      if (out.size() == 0 || in.nextToken() != null) {
        throw error("invalid JSON: expected exactly one value");
      }
      return Node.root(out.bytes());
    } catch (JacksonException e) {
      String reason = String.valueOf(e.getOriginalMessage()).split(" \\(for | \\(start |: ", 2)[0];
      throw error(
          "invalid JSON: "
              + reason.replaceAll("[^ -~]", "?")
              + (e.getLocation() == null ? "" : " at offset " + e.getLocation().getCharOffset()));
    }
  }

  static void checkDepth(int depth) {
    if (depth > Node.DEPTH_MAX) {
      throw error(
          "recursion limit exceeded: JSON may be nested " + Node.DEPTH_MAX + " levels deep");
    }
  }

  private void value(int depth, boolean inArray) {
    switch (in.currentToken()) {
      case START_ARRAY -> {
        checkDepth(depth + 1);
        out.add('[');
        while (in.nextToken() != JsonToken.END_ARRAY) {
          out.separate();
          value(depth + 1, true);
        }
        out.add(']');
      }
      case START_OBJECT -> object(depth + 1);
      case VALUE_STRING -> out.string(in.getString());
      case VALUE_NUMBER_INT -> integer(in.getString());
      case VALUE_NUMBER_FLOAT -> {
        double value = Double.parseDouble(in.getString());
        out.number(inArray && precision != null ? precision.round(value) : value);
      }
      default -> out.ascii(in.getString());
    }
  }

  /// As in Redis, an integer outside the signed and unsigned 64-bit ranges becomes a double.
  private void integer(String digits) {
    boolean fits =
        digits.length() < INTEGER_CHARS - 1
            || (digits.length() <= INTEGER_CHARS
                && new BigInteger(digits).bitLength() <= (digits.startsWith("-") ? 63 : 64));
    if (fits && !digits.equals("-0")) {
      out.ascii(digits);
    } else {
      out.number(Double.parseDouble(digits));
    }
  }

  private void object(int depth) {
    checkDepth(depth);
    int start = out.size();
    Set<String> names = new HashSet<>();
    boolean repeats = false;
    out.add('{');
    while (in.nextValue() != JsonToken.END_OBJECT) {
      repeats |= !names.add(in.currentName());
      out.separate().string(in.currentName()).add(':');
      value(depth, false);
    }
    out.add('}');
    if (repeats) {
      keepLastValues(Node.root(out.cut(start)));
    }
  }

  /// A repeated name keeps its first position and its last value.
  private void keepLastValues(Node object) {
    Map<ByteBuffer, Node> members = new LinkedHashMap<>();
    for (Node each = object.first(); each != null; each = each.next()) {
      members.put(each.quotedName(), each);
    }
    out.add('{');
    members.values().forEach(each -> out.separate().add(each.text, each.memberStart, each.end()));
    out.add('}');
  }
}
