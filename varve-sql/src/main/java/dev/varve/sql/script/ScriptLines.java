package dev.varve.sql.script;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.UsageException;
import dev.varve.sql.function.Encodings;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.Locale;

/// Reads a script line by line, in an encoding that the script can change as it goes.
public final class ScriptLines {
  /// A character has at most three bytes in UTF-8.
  private static final int LINE_BYTES_MAX = 3 * Parser.MAX_LENGTH;

  private final InputStream in;
  private final byte[] buffer = new byte[16 << 10];
  private int position;
  private int limit;
  private Charset encoding = UTF_8;
  private long number;
  private boolean atEnd;

  /// Starts in UTF-8.
  public ScriptLines(InputStream in) {
    this.in = in;
  }

  /// Returns the next line with its ending, which may be part of a string, or else the empty
  /// string.
  public String next() throws IOException {
    String text = decode(nextBytes());
    return number == 1 && text.length() > 1 && text.charAt(0) == 0xFEFF ? text.substring(1) : text;
  }

  String decode(byte[] line) throws IOException {
    return encoding.newDecoder().decode(ByteBuffer.wrap(line)).toString();
  }

  /// Like [#next], without decoding the line.
  byte[] nextBytes() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (boolean complete = false; !complete && fill(); ) {
      int start = position;
      while (!complete && position < limit) {
        complete = buffer[position++] == '\n';
      }
      line.write(buffer, start, position - start);
      if (line.size() > LINE_BYTES_MAX) {
        throw tooLong(number + 1);
      }
    }
    atEnd = line.size() == 0;
    number += atEnd ? 0 : 1;
    return line.toByteArray();
  }

  /// Returns the error for a statement that is too long.
  public static UsageException tooLong(long line) {
    return new UsageException(
        "the statement at line "
            + line
            + " exceeds "
            + String.format(Locale.ROOT, "%,d characters", Parser.MAX_LENGTH));
  }

  private boolean fill() throws IOException {
    if (position == limit) {
      position = 0;
      limit = Math.max(0, in.read(buffer));
    }
    return position < limit;
  }

  /// Returns the number of the last line, from 1.
  public long number() {
    return number;
  }

  /// Returns whether [#next] found no further line.
  public boolean isAtEnd() {
    return atEnd;
  }

  Charset encoding() {
    return encoding;
  }

  /// Reads the following lines in the encoding of `SET client_encoding`.
  public void clientEncoding(String name) {
    encoding = name.equalsIgnoreCase("sql_ascii") ? UTF_8 : Encodings.charset(name);
  }

  /// Returns whether a statement can end with this line.
  public static boolean mayEnd(String line) {
    return line.stripTrailing().endsWith(";")
        || (line.contains(";") && (line.contains("--") || line.contains("*/")));
  }

  /// Returns whether the text has only white space and complete comments.
  public static boolean isBlank(String text) {
    try {
      return Parser.split(text).isEmpty();
    } catch (SqlException _) {
      return false;
    }
  }
}
