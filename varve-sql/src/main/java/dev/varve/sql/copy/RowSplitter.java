package dev.varve.sql.copy;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.memory.SpooledBytes;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the rows of an input, a buffer at a time. It looks only at line breaks, quotes and
/// lengths, so that other threads can parse the fields.
final class RowSplitter {
  private static final int FIRST_BYTES = 8 << 10;
  private static final int ROW_ENTRY_BYTES = 2 * Integer.BYTES + Long.BYTES;

  /// The buffer, and for each of its `count` rows the bounds and the first line.
  byte[] bytes = new byte[FIRST_BYTES];

  int[] starts = {};
  int[] ends = {};
  long[] lines = {};
  int count;

  /// The fields of the first row that wait on disk. Their length in the buffer is 0.
  final Map<Integer, SpooledBytes> spooled = new HashMap<>();

  /// The error that follows the last row, and its line.
  @Nullable SqlException failure;

  long line = 1;

  private final CopyInput input;
  private final StatementContext context;
  private final CopyOptions options;
  private final int columns;
  private final List<Column> definitions;
  private final boolean csv;

  /// The bytes besides line breaks that need a decision.
  private final int quote;

  private final int escape;

  /// The offsets of the incomplete row, of the next byte to look at and of the input's end.
  private int rowStart;

  private int at;
  private int limit;
  private boolean quoted;
  private int quotedBreaks;
  private long spooledBytes;
  private boolean started;

  /// Whether lines end in a lone carriage return. The first line decides.
  private boolean endsInReturn;

  private boolean inputEnded;
  private boolean rowsEnded;

  RowSplitter(
      CopyInput input, StatementContext context, CopyOptions options, List<Column> definitions) {
    this.input = input;
    this.context = context;
    this.options = options;
    this.definitions = definitions;
    columns = definitions.size();
    csv = options.format() == CopyOptions.Format.CSV;
    quote = csv ? options.quote() : '\\';
    escape = csv ? options.escape() : '\\';
  }

  /// Replaces the rows by those that have arrived, and waits only if there are none. Returns false
  /// at the end of the data or at a [#failure].
  ///
  /// @param bytesMax the size of the rows together, which one large row may exceed
  boolean next(int rowsMax, int bytesMax) {
    dropSpooled();
    count = 0;
    if (limit == bytes.length && limit < bytesMax) {
      resize(Math.min(bytesMax, 4 * limit));
    }
    for (boolean waits = false; count == 0 && !rowsEnded; waits = true) {
      compact();
      if (waits && limit == bytes.length) {
        resize(limit + limit / 2);
      }
      read(Math.min(bytes.length, waits ? limit + bytesMax : bytesMax), waits);
      if (options.format() == CopyOptions.Format.BINARY) {
        splitBinary(rowsMax);
      } else {
        splitLines(rowsMax);
      }
      if (count == 0 && !rowsEnded) {
        var _ = fits(limit - 1L);
      }
    }
    if (count == 0 && failure == null) {
      skipRest();
    }
    return count > 0;
  }

  private void resize(int length) {
    context.charge((long) length - bytes.length);
    bytes = Arrays.copyOf(bytes, length);
  }

  private void compact() {
    if (rowStart > 0) {
      System.arraycopy(bytes, rowStart, bytes, 0, limit - rowStart);
      at -= rowStart;
      limit -= rowStart;
      rowStart = 0;
    }
  }

  private void read(int end, boolean waits) {
    for (boolean first = waits; !inputEnded && limit < end && (first || input.isReady()); ) {
      int read = input.read(bytes, limit, end - limit);
      inputEnded = read < 0;
      limit += Math.max(0, read);
      first = false;
    }
  }

  /// Only the text format ignores data after its end marker.
  private void skipRest() {
    while (rowStart < limit || !inputEnded) {
      if (rowStart < limit && options.format() != CopyOptions.Format.TEXT) {
        fail("data follows the end marker");
        return;
      }
      rowStart = limit = 0;
      read(bytes.length, true);
    }
  }

  private void splitLines(int rowsMax) {
    while (count < rowsMax && !rowsEnded) {
      at = nextStop(at);
      if (at == limit) {
        if (inputEnded) {
          endLastLine();
        }
        return;
      }
      byte stop = bytes[at];
      if (stop != '\n' && at + 1 == limit && !inputEnded) {
        return; // The next byte decides.
      }
      int following = at + 1 < limit ? bytes[at + 1] : 0;
      if (stop == '\n' || stop == '\r') {
        int end = at;
        at += stop == '\r' && following == '\n' ? 2 : 1;
        endLine(end, bytes[at - 1] == '\r');
      } else if (!csv
          || (quoted
              && stop == options.escape()
              && (following == options.quote() || following == stop))) {
        at = Math.min(limit, at + 2);
      } else {
        quoted ^= stop == options.quote();
        at++;
      }
    }
  }

  private int nextStop(int from) {
    for (int next = from; next < limit; next += Long.BYTES) {
      long word = Words.at(bytes, next);
      long found =
          Words.find(word, '\n')
              | Words.find(word, '\r')
              | Words.find(word, quote)
              | Words.find(word, escape);
      if (found != 0) {
        return Math.min(limit, next + Words.first(found));
      }
    }
    return limit;
  }

  private void endLine(int end, boolean loneReturn) {
    if (quoted) {
      quotedBreaks += loneReturn == endsInReturn ? 1 : 0;
    } else if (started && loneReturn != endsInReturn) {
      fail((loneReturn ? "a carriage return" : "a line feed") + " is inside a line of the data")
          .withHint("Quote the field in CSV, or write \\r and \\n in the text format.");
    } else {
      started = true;
      endsInReturn = loneReturn;
      addLine(end);
    }
  }

  private void endLastLine() {
    if (quoted) {
      fail("a quoted field does not end");
    } else if (rowStart < limit) {
      addLine(limit);
    }
    rowsEnded = true;
  }

  /// In CSV the marker is a value. Where it cannot be a row, it still ends the data, because psql
  /// before version 18 sends it.
  private void addLine(int end) {
    if (end - rowStart == 2
        && bytes[rowStart] == '\\'
        && bytes[rowStart + 1] == '.'
        && !(csv && (columns == 1 || options.delimiter() == '.' || options.delimiter() == '\\'))) {
      rowsEnded = true;
      rowStart = at;
    } else {
      add(end);
    }
  }

  private void splitBinary(int rowsMax) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    while (count < rowsMax && !rowsEnded) {
      long end = started ? binaryRowEnd(buffer) : binaryHeaderEnd(buffer);
      if (rowsEnded) {
        return;
      }
      if (end > limit) {
        if (inputEnded && (rowStart < limit || !started)) {
          fail("the data ends within a row");
        }
        rowsEnded = inputEnded;
        return;
      }
      at = (int) end;
      if (started) {
        add(at);
      } else {
        started = true;
        rowStart = at;
      }
    }
  }

  /// Returns the offset after the header, or one beyond the limit if the header is incomplete.
  private long binaryHeaderEnd(ByteBuffer buffer) {
    int flags = CopyOptions.SIGNATURE.length;
    int end = flags + 2 * Integer.BYTES;
    if (end > limit) {
      return end;
    }
    int extension = buffer.getInt(flags + Integer.BYTES);
    if (!Arrays.equals(bytes, 0, flags, CopyOptions.SIGNATURE, 0, flags)
        || buffer.getInt(flags) >>> 16 != 0
        || extension < 0) {
      fail("the binary header is invalid");
    }
    return (long) end + extension;
  }

  private long binaryRowEnd(ByteBuffer buffer) {
    long end = rowStart + (long) Short.BYTES;
    if (end > limit) {
      return end;
    }
    int fields = buffer.getShort(rowStart);
    if (fields == -1) {
      rowsEnded = true;
      rowStart = at = (int) end;
    } else if (fields != columns) {
      fail("expected " + columns + " columns, found " + fields);
    }
    for (int i = 0; i < fields && !rowsEnded; i++) {
      if (end + Integer.BYTES > limit) {
        return end + Integer.BYTES;
      }
      int length = buffer.getInt((int) end);
      if (length < -1) {
        fail("a length is negative");
      } else if (count == 0 && end + Integer.BYTES + length > limit && maySpool(i, length)) {
        spool(i, (int) end + Integer.BYTES, length);
        buffer.putInt((int) end, 0);
        length = 0;
      }
      end += (long) Integer.BYTES + Math.max(0, length);
    }
    return end;
  }

  private boolean maySpool(int field, int length) {
    return length >= SpooledBytes.bytesMin(context.store())
        && definitions.get(field).type().kind() == SqlType.Kind.BYTES
        && context.streamsValues();
  }

  /// Moves a field that has partly arrived, and its rest, to a file.
  private void spool(int field, int start, int length) {
    if (!fits((long) start + length)) {
      return;
    }
    ByteBuffer arrived = ByteBuffer.wrap(bytes, start, limit - start);
    limit = start;
    spooled.put(
        field,
        SpooledBytes.receive(
            context.store(),
            length,
            (into, wanted) -> {
              int filled = Math.min(wanted, arrived.remaining());
              arrived.get(into, 0, filled);
              for (int read; filled < wanted; filled += read) {
                read = input.read(into, filled, wanted - filled);
                if (read < 0) {
                  throw fail("the data ends within a row");
                }
              }
            }));
    spooledBytes += length;
  }

  /// Deletes the files of [#spooled].
  void dropSpooled() {
    spooled.values().forEach(SpooledBytes::close);
    spooled.clear();
    spooledBytes = 0;
  }

  private void add(int end) {
    if (!fits(end)) {
      return;
    }
    if (count == starts.length) {
      int capacity = Math.max(16, 2 * count);
      context.charge((long) ROW_ENTRY_BYTES * (capacity - count));
      starts = Arrays.copyOf(starts, capacity);
      ends = Arrays.copyOf(ends, capacity);
      lines = Arrays.copyOf(lines, capacity);
    }
    starts[count] = rowStart;
    ends[count] = end;
    lines[count++] = line;
    line += 1 + quotedBreaks;
    quotedBreaks = 0;
    rowStart = at;
  }

  private boolean fits(long end) {
    if (end - rowStart + (count == 0 ? spooledBytes : 0) > input.rowBytesMax) {
      rowsEnded = true;
      failure =
          new SqlException(
              SqlState.PROGRAM_LIMIT_EXCEEDED,
              "a row exceeds the limit of "
                  + input.rowBytesMax
                  + " bytes (max-request on a server)");
    }
    return failure == null;
  }

  private SqlException fail(String problem) {
    rowsEnded = true;
    failure = new SqlException(SqlState.BAD_COPY_FILE_FORMAT, problem);
    return failure;
  }
}
