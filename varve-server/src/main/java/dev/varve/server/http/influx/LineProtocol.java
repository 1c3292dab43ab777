package dev.varve.server.http.influx;

import dev.varve.sql.ingest.Reading;
import java.time.Instant;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// The valid lines of a request, parsed on each iteration so that only the text stays in memory.
///
/// @threads one at a time
public final class LineProtocol implements Iterable<Reading> {
  /// The unit of InfluxDB 3's precision `auto`, which depends on the size of each timestamp.
  static final long AUTOMATIC = -1;

  private static final byte[] MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

  private final byte[] text;
  private final long unitNanos;
  private final ArrivalTimes untimed;
  private long invalid;
  private @Nullable String reason;

  /// Wraps a request's body.
  ///
  /// @param unitNanos the unit of the timestamps
  /// @param now the time of lines without a timestamp
  public LineProtocol(byte[] text, long unitNanos, Instant now) {
    this.text = text;
    this.unitNanos = unitNanos;
    untimed = new ArrivalTimes(now);
  }

  /// Returns the nanoseconds of a `precision` parameter of any API version, or 0 if it is unknown.
  public static long unitNanos(String precision) {
    return switch (precision) {
      case "auto" -> AUTOMATIC;
      case "", "n", "ns", "nanosecond" -> 1;
      case "u", "us", "µ", "µs", "microsecond" -> 1_000;
      case "ms", "millisecond" -> 1_000_000;
      case "s", "second" -> 1_000_000_000;
      case "m" -> 60_000_000_000L;
      case "h" -> 3_600_000_000_000L;
      default -> 0;
    };
  }

  /// Returns the number of lines that the last iteration skipped as invalid.
  public long invalid() {
    return invalid;
  }

  /// Returns the number and fault of the first invalid line, or null.
  public @Nullable String reason() {
    return reason;
  }

  @Override
  public Iterator<Reading> iterator() {
    invalid = 0;
    reason = null;
    untimed.rewind();
    return new Lines();
  }

  private final class Lines implements Iterator<Reading> {
    /// Editors on Windows start a file with a byte order mark.
    private int position = Arrays.equals(text, 0, Math.min(3, text.length), MARK, 0, 3) ? 3 : 0;

    private int lineNumber = 1;
    private @Nullable Reading next;

    @Override
    public boolean hasNext() {
      while (next == null && position < text.length) {
        byte first = text[position];
        if (first == '\n' || first == '\r' || Line.isBlank(first)) {
          lineNumber += first == '\n' ? 1 : 0;
          position++;
        } else if (first == '#') {
          while (position < text.length && text[position] != '\n') {
            position++;
          }
        } else {
          parseLine();
        }
      }
      return next != null;
    }

    private void parseLine() {
      int start = position;
      int number = lineNumber;
      skipLine();
      try {
        next = Line.parse(text, start, position, unitNanos, untimed);
      } catch (Line.Invalid e) {
        // A stray quote joins lines, which are all lost.
        invalid += lineNumber - number + (text[position - 1] == '\n' ? 0 : 1);
        if (reason == null) {
          reason = "line " + number + ": " + e.getMessage();
        }
      }
    }

    /// Moves to the first line feed outside a field's string, so that the text of a string in an
    /// invalid line is never read as a line.
    private void skipLine() {
      boolean inFields = false;
      boolean inString = false;
      boolean afterEquals = false;
      for (; position < text.length && (inString || text[position] != '\n'); position++) {
        byte c = text[position];
        if (c == '\\' && position + 1 < text.length) {
          lineNumber += text[++position] == '\n' ? 1 : 0;
        } else if (c == '"') {
          inString = !inString && afterEquals;
        }
        lineNumber += c == '\n' ? 1 : 0;
        inFields |= c == ' ';
        afterEquals = inFields && c == '=';
      }
    }

    @Override
    public Reading next() {
      Reading found = hasNext() ? next : null;
      if (found == null) {
        throw new NoSuchElementException();
      }
      next = null;
      return found;
    }
  }
}
