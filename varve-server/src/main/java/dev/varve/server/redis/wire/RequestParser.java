package dev.varve.server.redis.wire;

import dev.varve.server.command.Args;
import dev.varve.server.command.InlineWords;
import dev.varve.server.reply.CommandException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Parses RESP arrays and inline commands from input that may be split at any byte. Memory grows
/// with the bytes received, never with a declared length.
///
/// Malformed or oversized input throws [CommandException], after which the parser is unusable.
public final class RequestParser {
  /// Heap bytes of an argument besides its content.
  private static final int ARGUMENT_OVERHEAD = 32;

  private static final int ARGUMENT_BYTES_MIN = "$0\r\n\r\n".length();
  private static final int LINE_BYTES_MAX = 64 << 10;
  private static final int BULK_BYTES_MAX = 512 << 20;
  private static final int ANONYMOUS_ARGUMENTS_MAX = 10;
  private static final int ANONYMOUS_BYTES_MAX = 16 << 10;
  private static final byte[] EMPTY = {};
  private static final byte[][] NONE = {};

  private final long bytesMax;
  private boolean oversized;

  // The request, once its number of arguments is known.
  private byte[][] arguments = NONE;
  private int declaredCount;
  private int count;
  private long completedBytes;

  // The line with a marker and a number that is being read.
  private boolean inLine;
  private long number;
  private int digits;
  private boolean negative;

  /// The length of the next argument, or -1 until its line has been read.
  private int declaredLength = -1;

  // The argument or inline command, as far as it has arrived.
  private byte[] content = EMPTY;
  private int length;

  /// Whether the end of a line or an argument lacks only its line feed.
  private boolean sawReturn;

  /// @param bytesMax the largest [#size] of a request
  public RequestParser(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Returns the approximate heap bytes of a request.
  public static long size(Args args) {
    long bytes = ARGUMENT_OVERHEAD;
    for (int i = 0; i < args.size(); i++) {
      bytes += ARGUMENT_OVERHEAD + args.get(i).length;
    }
    return bytes;
  }

  /// Returns the heap bytes of the incomplete request.
  public long bufferedBytes() {
    return completedBytes
        + (length == declaredLength ? length + ARGUMENT_OVERHEAD : content.length);
  }

  /// Returns whether a request was rejected only for its size.
  public boolean isOversized() {
    return oversized;
  }

  /// Returns the next request, or null after consuming all input.
  ///
  /// @param loggedIn if false, only small requests are accepted
  public @Nullable Args next(ByteBuffer input, boolean loggedIn) {
    while (input.hasRemaining()) {
      if (declaredCount > 0) {
        if (declaredLength >= 0 || readLength(input, loggedIn)) {
          readBulk(input);
        }
      } else if (inLine || (length == 0 && input.get(input.position()) == '*')) {
        readCount(input, loggedIn);
      } else {
        readInline(input, loggedIn);
      }
      if (count > 0 && count == declaredCount) {
        Args request = new Args(arguments);
        arguments = NONE;
        declaredCount = 0;
        count = 0;
        completedBytes = 0;
        return request;
      }
    }
    return null;
  }

  private void readInline(ByteBuffer input, boolean loggedIn) {
    int end = input.position();
    while (end < input.limit() && input.get(end) != '\n') {
      end++;
    }
    int limit = (int) Math.min(bytesMax, loggedIn ? LINE_BYTES_MAX : ANONYMOUS_BYTES_MAX);
    if (end - input.position() > limit - length) {
      throw malformed("too big inline request");
    }
    append(input, end - input.position(), limit);
    if (input.hasRemaining()) {
      input.get();
      arguments = InlineWords.split(Arrays.copyOf(content, length)).toArray(NONE);
      declaredCount = arguments.length;
      count = arguments.length;
      content = EMPTY;
      length = 0;
    }
  }

  private void readCount(ByteBuffer input, boolean loggedIn) {
    if (readLine(input, '*', "invalid multibulk length") && !negative) {
      if (!loggedIn && number > ANONYMOUS_ARGUMENTS_MAX) {
        throw malformed("unauthenticated multibulk length");
      }
      requireFits(number * ARGUMENT_OVERHEAD, "invalid multibulk length");
      declaredCount = (int) number;
      arguments = new byte[Math.min(declaredCount, 8 + input.remaining() / ARGUMENT_BYTES_MIN)][];
    }
  }

  /// Returns whether the length of the next argument is known now.
  private boolean readLength(ByteBuffer input, boolean loggedIn) {
    if (!readLine(input, '$', "invalid bulk length")) {
      return false;
    }
    if (negative || number > BULK_BYTES_MAX) {
      throw malformed("invalid bulk length");
    }
    if (!loggedIn && completedBytes + number > ANONYMOUS_BYTES_MAX) {
      throw malformed("unauthenticated bulk length");
    }
    requireFits(completedBytes + number + ARGUMENT_OVERHEAD, "invalid bulk length");
    declaredLength = (int) number;
    return true;
  }

  private void requireFits(long bytes, String problem) {
    if (bytes > bytesMax) {
      oversized = true;
      throw malformed(problem + ": the request exceeds max-request, " + bytesMax + " bytes");
    }
  }

  private void readBulk(ByteBuffer input) {
    if (count == arguments.length) {
      arguments = Arrays.copyOf(arguments, (int) Math.min(declaredCount, 2L * count));
    }
    if (length == 0 && input.remaining() >= declaredLength) {
      arguments[count] = new byte[declaredLength];
      input.get(arguments[count]);
      length = declaredLength;
    } else if (length < declaredLength) {
      append(input, Math.min(input.remaining(), declaredLength - length), declaredLength);
      arguments[count] = content;
    }
    if (length == declaredLength && readEnd(input, "expected CRLF after a bulk string")) {
      count++;
      completedBytes += length + ARGUMENT_OVERHEAD;
      content = EMPTY;
      length = 0;
      declaredLength = -1;
    }
  }

  private void append(ByteBuffer input, int bytes, int capacityMax) {
    if (length + bytes > content.length) {
      content = Arrays.copyOf(content, Math.min(capacityMax, Math.max(length + bytes, 2 * length)));
    }
    input.get(content, length, bytes);
    length += bytes;
  }

  /// Continues reading a line with a 32-bit integer, and returns whether it is complete.
  private boolean readLine(ByteBuffer input, char marker, String problem) {
    int at = input.position();
    if (!inLine) {
      byte first = input.get(at++);
      if (first != marker) {
        throw malformed("expected '" + marker + "', got '" + (char) (first & 0xff) + "'");
      }
      number = 0;
      digits = 0;
      negative = false;
    }
    for (byte next; !sawReturn && at < input.limit() && (next = input.get(at)) != '\r'; at++) {
      if (next >= '0' && next <= '9' && digits++ < 10) {
        number = number * 10 + (next - '0');
      } else if (next == '-' && digits == 0 && !negative) {
        negative = true;
      } else {
        throw malformed(problem);
      }
    }
    if (input.position(at).hasRemaining() && (digits == 0 || number > Integer.MAX_VALUE)) {
      throw malformed(problem);
    }
    inLine = !readEnd(input, problem);
    return !inLine;
  }

  /// Continues reading CRLF, and returns whether it is complete.
  private boolean readEnd(ByteBuffer input, String problem) {
    while (input.hasRemaining()) {
      if (input.get() != (sawReturn ? '\n' : '\r')) {
        throw malformed(problem);
      }
      sawReturn = !sawReturn;
      if (!sawReturn) {
        return true;
      }
    }
    return false;
  }

  static CommandException malformed(String problem) {
    return CommandException.error("Protocol error: " + problem);
  }
}
