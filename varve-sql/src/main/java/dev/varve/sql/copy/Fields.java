package dev.varve.sql.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The fields of one line of text or CSV. Quotes and escapes are removed within the line's bytes.
final class Fields {
  final int[] starts;
  final int[] ends;

  /// Whether a field had quotes in CSV, or has backslashes in the text format.
  final boolean[] escaped;

  int count;
  private final CopyOptions options;
  private final boolean csv;
  private final byte delimiter;
  private final byte special;
  private byte[] bytes = {};

  Fields(CopyOptions options, int columns) {
    this.options = options;
    starts = new int[columns];
    ends = new int[columns];
    escaped = new boolean[columns];
    csv = options.format() == CopyOptions.Format.CSV;
    delimiter = options.delimiter();
    special = csv ? options.quote() : (byte) '\\';
  }

  /// Finds the fields of a line whose quotes are balanced. Throws if there are too many.
  void split(byte[] buffer, int from, int to) {
    if (bytes != buffer) {
      bytes = buffer;
    }
    count = 0;
    for (int at = from; at <= to && (starts.length > 0 || from < to); at++) {
      if (count == starts.length) {
        throw wrongCount("more");
      }
      starts[count] = at;
      at = nextStop(buffer, at, to);
      ends[count] = at;
      escaped[count] = at < to && buffer[at] == special;
      if (escaped[count]) {
        at = csv ? unquote(at, to) : skipEscapes(at, to);
      }
      count++;
    }
  }

  private int nextStop(byte[] buffer, int from, int to) {
    for (int at = from; at < to; at += Long.BYTES) {
      long word = Words.at(buffer, at);
      long found = Words.find(word, delimiter) | Words.find(word, special);
      if (found != 0) {
        return Math.min(to, at + Words.first(found));
      }
    }
    return to;
  }

  SqlException wrongCount(String found) {
    return new SqlException(
        SqlState.BAD_COPY_FILE_FORMAT, "expected " + starts.length + " columns, found " + found);
  }

  /// The escapes stay for now, because the null marker is compared before they are resolved.
  private int skipEscapes(int from, int to) {
    int at = from;
    while (at < to && bytes[at] != delimiter) {
      at = nextStop(bytes, at + 2, to);
    }
    ends[count] = at;
    return at;
  }

  /// Returns the offset of the byte that ends the field.
  private int unquote(int from, int to) {
    byte[] buffer = bytes;
    byte escape = options.escape();
    boolean quoted = false;
    int end = from;
    int at = from;
    for (; at < to && (quoted || buffer[at] != delimiter); at++) {
      byte next = buffer[at];
      if (next == escape
          && quoted
          && at + 1 < to
          && (buffer[at + 1] == special || buffer[at + 1] == escape)) {
        buffer[end++] = buffer[++at];
      } else if (next == special) {
        quoted = !quoted;
      } else {
        buffer[end++] = next;
      }
    }
    ends[count] = end;
    return at;
  }

  boolean isNull(int field) {
    return is(field, options.nullText())
        && (isQuoted(field) ? options.forceNull().get(field) : !options.forceNotNull().get(field));
  }

  boolean isDefault(int field) {
    return is(field, options.defaultText()) && !isQuoted(field);
  }

  private boolean isQuoted(int field) {
    return csv && escaped[field];
  }

  private boolean is(int field, byte @Nullable [] marker) {
    int start = starts[field];
    return marker != null
        && marker.length == ends[field] - start
        && (marker.length == 0
            || (marker[0] == bytes[start]
                && Arrays.equals(bytes, start, ends[field], marker, 0, marker.length)));
  }

  /// Returns the array in which a field's text is UTF-8, and moves the field's bounds there. It may
  /// be called once for each field.
  byte[] resolve(int field) {
    if (!csv && escaped[field]) {
      unescape(field);
    }
    return options.encoding() == UTF_8 ? bytes : recode(field);
  }

  private byte[] recode(int field) {
    byte[] text = Arrays.copyOfRange(bytes, starts[field], ends[field]);
    text = CopyOptions.recode(text, text.length, options.encoding(), UTF_8);
    starts[field] = 0;
    ends[field] = text.length;
    return text;
  }

  private void unescape(int field) {
    int limit = ends[field];
    int end = nextStop(bytes, starts[field], limit);
    for (int from = end; from < limit; ) {
      int value = bytes[from++];
      if (from < limit) {
        boolean hex =
            bytes[from] == 'x' && from + 1 < limit && Character.digit(bytes[from + 1], 16) >= 0;
        if (hex || Character.digit(bytes[from], 8) >= 0) {
          int radix = hex ? 16 : 8;
          int last = Math.min(limit, from + 3);
          value = 0;
          for (from += hex ? 1 : 0;
              from < last && Character.digit(bytes[from], radix) >= 0;
              from++) {
            value = radix * value + Character.digit(bytes[from], radix);
          }
        } else {
          int known = "bfnrtv".indexOf(bytes[from]);
          value = known < 0 ? bytes[from] : "\b\f\n\r\t\013".charAt(known);
          from++;
        }
      }
      bytes[end++] = (byte) value;
      // A delimiter within the field follows a backslash, so the next stop is an escape.
      int plain = nextStop(bytes, from, limit) - from;
      System.arraycopy(bytes, from, bytes, end, plain);
      from += plain;
      end += plain;
    }
    ends[field] = end;
  }
}
