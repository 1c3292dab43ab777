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

  private static final int LINE_BYTES_MAX = 64 << 10;
  private static final int BULK_BYTES_MAX = 512 << 20;
  private static final int ANONYMOUS_ARGUMENTS_MAX = 10;
  private static final int ANONYMOUS_BYTES_MAX = 16 << 10;
  private static final byte[] EMPTY = {};
  private static final byte[][] NONE = {};

  private enum State {
    START,
    INLINE,
    COUNT,
    MARKER,
    LENGTH,
    BULK,
    BULK_CR,
    BULK_LF
  }

  private final long bytesMax;
  private boolean oversized;
  private State state = State.START;
  private boolean anonymous;
  private int cursor;

  private long number;
  private int digits;
  private boolean negative;
  private boolean sawReturn;

  private byte[][] arguments = NONE;
  private int declaredCount;
  private int count;
  private long completedBytes;

  private byte[] content = EMPTY;
  private int declaredLength;
  private int length;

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
    return completedBytes + content.length;
  }

  /// Returns the next request, or null after consuming all input.
  ///
  /// @param loggedIn if false, only small requests are accepted
  public @Nullable Args next(ByteBuffer input, boolean loggedIn) {
    anonymous = !loggedIn;
    if (state == State.START && loggedIn && input.hasArray() && input.arrayOffset() == 0) {
      Args whole = readWhole(input, input.array());
      if (whole != null) {
        return whole;
      }
    }
    while (input.hasRemaining()) {
      switch (state) {
        case START -> readStart(input);
        case INLINE -> readInline(input);
        case COUNT -> readCount(input);
        case MARKER -> readMarker(input.get());
        case LENGTH -> readLength(input);
        case BULK -> readBulk(input);
        case BULK_CR -> expect(input.get(), '\r', State.BULK_LF);
        case BULK_LF ->
            expect(input.get(), '\n', count == declaredCount ? State.START : State.MARKER);
      }
      if (state == State.START && count > 0) {
        Args request = new Args(arguments);
        arguments = NONE;
        count = 0;
        completedBytes = 0;
        return request;
      }
    }
    return null;
  }

  /// Reads an ordinary request that has arrived completely. Returns null, and consumes nothing, for
  /// any other input, which the state machine then reads or rejects.
  private @Nullable Args readWhole(ByteBuffer input, byte[] bytes) {
    int limit = input.limit();
    cursor = input.position();
    int declared = readHeader(bytes, limit, '*');
    // An argument takes at least six bytes.
    if (declared <= 0 || declared > (limit - cursor) / 6) {
      return null;
    }
    byte[][] values = new byte[declared][];
    long total = 0;
    for (int i = 0; i < declared; i++) {
      int size = readHeader(bytes, limit, '$');
      int end = cursor + size;
      if (size < 0 || end + 2 > limit || bytes[end] != '\r' || bytes[end + 1] != '\n') {
        return null;
      }
      values[i] = Arrays.copyOfRange(bytes, cursor, end);
      total += size + ARGUMENT_OVERHEAD;
      cursor = end + 2;
    }
    if (total > bytesMax) {
      return null;
    }
    input.position(cursor);
    return new Args(values);
  }

  /// Reads a line with a marker and a short number at [#cursor], or returns -1.
  private int readHeader(byte[] bytes, int limit, char marker) {
    int at = cursor;
    if (at >= limit || bytes[at++] != marker) {
      return -1;
    }
    int first = at;
    int value = 0;
    for (; at < limit && at - first < 7 && bytes[at] >= '0' && bytes[at] <= '9'; at++) {
      value = 10 * value + (bytes[at] - '0');
    }
    cursor = at + 2;
    return at > first && cursor <= limit && bytes[at] == '\r' && bytes[at + 1] == '\n' ? value : -1;
  }

  private void readStart(ByteBuffer input) {
    if (input.get(input.position()) == '*') {
      input.get();
      startNumber(State.COUNT);
    } else {
      state = State.INLINE;
    }
  }

  private void readInline(ByteBuffer input) {
    int end = input.position();
    while (end < input.limit() && input.get(end) != '\n') {
      end++;
    }
    int limit = (int) Math.min(bytesMax, anonymous ? ANONYMOUS_BYTES_MAX : LINE_BYTES_MAX);
    if (end - input.position() > limit - length) {
      throw malformed("too big inline request");
    }
    append(input, end - input.position(), limit);
    if (input.hasRemaining()) {
      input.get();
      arguments = InlineWords.split(Arrays.copyOf(content, length)).toArray(NONE);
      count = arguments.length;
      content = EMPTY;
      length = 0;
      state = State.START;
    }
  }

  private void readCount(ByteBuffer input) {
    if (!readNumber(input, "invalid multibulk length")) {
      return;
    }
    declaredCount = negative ? 0 : (int) number;
    if (anonymous && declaredCount > ANONYMOUS_ARGUMENTS_MAX) {
      throw malformed("unauthenticated multibulk length");
    }
    requireFits((long) declaredCount * ARGUMENT_OVERHEAD, "invalid multibulk length");
    arguments = new byte[Math.min(declaredCount, 8)][];
    state = declaredCount == 0 ? State.START : State.MARKER;
  }

  private void readMarker(byte marker) {
    if (marker != '$') {
      throw malformed("expected '$', got '" + (char) (marker & 0xff) + "'");
    }
    startNumber(State.LENGTH);
  }

  private void readLength(ByteBuffer input) {
    if (!readNumber(input, "invalid bulk length")) {
      return;
    }
    if (negative || number > BULK_BYTES_MAX) {
      throw malformed("invalid bulk length");
    }
    if (anonymous && completedBytes + number > ANONYMOUS_BYTES_MAX) {
      throw malformed("unauthenticated bulk length");
    }
    requireFits(completedBytes + number + ARGUMENT_OVERHEAD, "invalid bulk length");
    declaredLength = (int) number;
    state = State.BULK;
  }

  /// Returns whether a request was rejected only for its size.
  public boolean isOversized() {
    return oversized;
  }

  private void requireFits(long bytes, String problem) {
    if (bytes > bytesMax) {
      oversized = true;
      throw malformed(problem + ": the request exceeds max-request, " + bytesMax + " bytes");
    }
  }

  private void readBulk(ByteBuffer input) {
    append(input, Math.min(input.remaining(), declaredLength - length), declaredLength);
    if (length == declaredLength) {
      if (count == arguments.length) {
        arguments = Arrays.copyOf(arguments, (int) Math.min(declaredCount, 2L * count));
      }
      arguments[count++] = content;
      completedBytes += length + ARGUMENT_OVERHEAD;
      content = EMPTY;
      length = 0;
      state = State.BULK_CR;
    }
  }

  private void append(ByteBuffer input, int bytes, int capacityMax) {
    if (length + bytes > content.length) {
      content = Arrays.copyOf(content, Math.min(capacityMax, Math.max(length + bytes, 2 * length)));
    }
    input.get(content, length, bytes);
    length += bytes;
  }

  private void expect(byte actual, char expected, State next) {
    if (actual != expected) {
      throw malformed("expected CRLF after a bulk string");
    }
    state = next;
  }

  private void startNumber(State next) {
    state = next;
    number = 0;
    digits = 0;
    negative = false;
    sawReturn = false;
  }

  /// Continues reading a line with a 32-bit integer and returns whether it is complete.
  private boolean readNumber(ByteBuffer input, String problem) {
    while (input.hasRemaining()) {
      byte next = input.get();
      if (sawReturn) {
        if (next != '\n') {
          throw malformed(problem);
        }
        return true;
      } else if (next >= '0' && next <= '9' && digits++ < 10) {
        number = number * 10 + (next - '0');
      } else if (next == '\r' && digits > 0 && number <= Integer.MAX_VALUE) {
        sawReturn = true;
      } else if (next == '-' && digits == 0 && !negative) {
        negative = true;
      } else {
        throw malformed(problem);
      }
    }
    return false;
  }

  static CommandException malformed(String problem) {
    return CommandException.error("Protocol error: " + problem);
  }
}
