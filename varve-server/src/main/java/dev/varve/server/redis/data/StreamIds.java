package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;

import dev.varve.server.command.Args;
import dev.varve.server.datatype.StreamId;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Parses stream ids and the bounds of ranges.
public final class StreamIds {
  private static final int LENGTH_MAX = 127;

  private StreamIds() {}

  /// Parses `millis` or `millis-sequence`, returning null if the text is neither.
  static @Nullable StreamId tryParse(String text, long defaultSequence) {
    if (text.length() > LENGTH_MAX) {
      return null;
    }
    String[] parts = text.split("-", 2);
    try {
      return new StreamId(
          Long.parseUnsignedLong(parts[0]),
          parts.length == 1 ? defaultSequence : Long.parseUnsignedLong(parts[1]));
    } catch (NumberFormatException e) {
      return null;
    }
  }

  static StreamId parse(String text, long defaultSequence) {
    StreamId id = tryParse(text, defaultSequence);
    if (id == null) {
      throw error("Invalid stream ID specified as stream command argument");
    }
    return id;
  }

  static StreamId exact(Args args, int at) {
    return parse(args.text(at), 0);
  }

  static List<StreamId> from(Args args, int start) {
    return IntStream.range(start, args.size()).mapToObj(i -> exact(args, i)).toList();
  }

  /// Also accepts `-` and `+` for the lowest and highest id.
  static StreamId inclusive(String text, long defaultSequence) {
    return switch (text) {
      case "-" -> StreamId.MIN;
      case "+" -> StreamId.MAX;
      default -> parse(text, defaultSequence);
    };
  }

  /// Parses a bound, which `(` makes exclusive, and returns the inclusive equivalent.
  public static StreamId bound(Args args, int at, boolean upper) {
    String text = args.text(at);
    if (!text.startsWith("(")) {
      return inclusive(text, upper ? -1 : 0);
    }
    StreamId id = parse(text.substring(1), upper ? -1 : 0);
    if (id.equals(upper ? StreamId.MIN : StreamId.MAX)) {
      throw error("invalid " + (upper ? "end" : "start") + " ID for the interval");
    }
    return upper ? id.previous() : id.next();
  }
}
