package dev.varve.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cli.text.Amounts;
import dev.varve.kv.UsageException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Decodes a stream and splits it at LF, CRLF or CR, in bounded memory.
final class TextLines {
  /// Stands in for invalid bytes. Valid text never contains an unpaired surrogate.
  static final char INVALID = (char) 0xDFFF;

  private final Charset charset;
  private final boolean isAssumed;
  private final Reader reader;
  private final int limit;
  private final char[] buffer = new char[1 << 15];
  private final Deque<Pending> unread = new ArrayDeque<>();
  private int position;
  private int end;
  private long number;
  private boolean overflowed;

  /// A line and its terminator.
  record Line(long number, String text, String ending) {}

  TextLines(InputStream in, ReadOptions options) throws IOException {
    BufferedInputStream bytes = new BufferedInputStream(in);
    String head = HexFormat.of().formatHex(Inputs.peek(bytes, 4));
    charset = detect(head, options.encoding());
    isAssumed = options.encoding() == null && charset.equals(UTF_8) && !head.startsWith("efbbbf");
    reader =
        new InputStreamReader(
            bytes,
            charset
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .onUnmappableCharacter(CodingErrorAction.REPLACE)
                .replaceWith(String.valueOf(INVALID)));
    limit = options.limit();
    int skip = Objects.requireNonNullElse(options.skip(), 0);
    while (number < skip) {
      if (next() == null) {
        throw new UsageException("--skip " + skip + " is past the end of the input");
      }
      if (overflowed) {
        throw new UsageException("line " + number + ": " + tooLong());
      }
    }
  }

  private static Charset detect(String head, @Nullable Charset given) {
    if (head.equals("fffe0000") || head.equals("0000feff")) {
      return StandardCharsets.UTF_32;
    }
    if (head.startsWith("fffe") || head.startsWith("feff")) {
      return StandardCharsets.UTF_16;
    }
    if (head.equals("504b0304") || head.equals("d0cf11e0")) {
      throw new UsageException(
          "the input is a spreadsheet or zip file; save it as CSV or unzip it first");
    }
    if (given == null && head.matches("(..)?00.*")) {
      throw new UsageException(
          "the input is binary, or UTF-16 without a byte order mark; try --encoding UTF-16LE or"
              + " UTF-16BE");
    }
    return given == null || head.startsWith("efbbbf") ? UTF_8 : given;
  }

  /// Returns the next line, or null at the end. A line over the limit is returned cut off, still
  /// over the limit, and ends the input.
  @Nullable Line next() throws IOException {
    if (!unread.isEmpty()) {
      Line line = unread.element().next();
      if (unread.element().isDone()) {
        unread.remove();
      }
      return line;
    }
    if (overflowed || !startLine()) {
      return null;
    }
    String text = readText();
    overflowed = text.length() > limit;
    String ending = consume('\r') ? (consume('\n') ? "\r\n" : "\r") : consume('\n') ? "\n" : "";
    return new Line(++number, text, ending);
  }

  /// Drops the byte order mark and returns whether text remains.
  private boolean startLine() throws IOException {
    if (number == 0) {
      consume('\uFEFF');
    }
    return fill();
  }

  private String readText() throws IOException {
    String first = readBuffered();
    if (position < end) {
      return first;
    }
    StringJoiner text = new StringJoiner("").add(first);
    while (position == end && text.length() <= limit && fill()) {
      text.add(readBuffered());
    }
    return text.toString();
  }

  private String readBuffered() {
    int start = position;
    int stop = start;
    while (stop < end && buffer[stop] != '\n' && buffer[stop] != '\r') {
      stop++;
    }
    position = stop;
    return new String(buffer, start, stop - start);
  }

  private boolean consume(char expected) throws IOException {
    boolean found = fill() && buffer[position] == expected;
    position += found ? 1 : 0;
    return found;
  }

  private boolean fill() throws IOException {
    if (position == end) {
      position = 0;
      end = Math.max(0, reader.read(buffer));
    }
    return position < end;
  }

  /// Makes `lines` the next to be returned. Joined lines are split again.
  void unread(List<Line> lines) {
    lines.reversed().forEach(line -> unread.addFirst(new Pending(line)));
  }

  /// Unread text, split on demand because an object per line could exhaust the heap.
  private static final class Pending {
    private final Line joined;
    private long number;
    private int offset;

    Pending(Line joined) {
      this.joined = joined;
      this.number = joined.number();
    }

    Line next() {
      String text = joined.text();
      int start = offset;
      int stop = start;
      while (stop < text.length() && text.charAt(stop) != '\n' && text.charAt(stop) != '\r') {
        stop++;
      }
      offset = stop + (text.startsWith("\r\n", stop) ? 2 : 1);
      return new Line(
          number++,
          text.substring(start, stop),
          isDone() ? joined.ending() : text.substring(stop, offset));
    }

    boolean isDone() {
      return offset > joined.text().length();
    }
  }

  /// Returns whether the remaining text starts with a match, without consuming it.
  @SuppressWarnings("JdkObsolete") // hitEnd is meant for streaming input.
  boolean startsWith(Pattern pattern) throws IOException {
    startLine();
    System.arraycopy(buffer, position, buffer, 0, end - position);
    end -= position;
    position = 0;
    while (true) {
      Matcher matcher = pattern.matcher(new String(buffer, 0, end));
      if (matcher.lookingAt()) {
        return true;
      }
      int count = matcher.hitEnd() ? reader.read(buffer, end, buffer.length - end) : 0;
      if (count <= 0) {
        return false;
      }
      end += count;
    }
  }

  /// Reads characters without splitting them into lines; returns -1 at the end.
  int read(char[] target, int offset, int length) throws IOException {
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, end - position);
    System.arraycopy(buffer, position, target, offset, count);
    position += count;
    return count;
  }

  long linesRead() {
    return number;
  }

  int limit() {
    return limit;
  }

  String tooLong() {
    return "the record exceeds the limit of "
        + Amounts.count(limit)
        + " characters; check for an unclosed quote, or raise --max-record-size";
  }

  InputRecord.Malformed invalidText(long line) {
    return new InputRecord.Malformed(
        line,
        "the text is not valid "
            + charset
            + "; set --encoding, for example --encoding windows-1252",
        false,
        isAssumed);
  }
}
