package dev.varve.sql.script;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;

/// The lines that follow `COPY ... FROM stdin` in a script, up to the line `\.`.
public final class ScriptCopy extends InputStream {
  /// Runs the statement.
  @FunctionalInterface
  public interface Loader {
    /// Returns the number of rows.
    long load(InputStream data) throws IOException;
  }

  private static final int NONE = 256;

  private final ScriptLines script;
  private final boolean recodes;

  /// A quoted field of CSV may contain the end marker, so quotes are followed.
  private final int quote;

  private final int escape;
  private boolean quoted;
  private ByteBuffer line = ByteBuffer.allocate(0);
  private boolean ended;

  private ScriptCopy(ScriptLines script, Map<String, String> options) {
    this.script = script;
    recodes = !script.encoding().equals(UTF_8) && !options.containsKey("encoding");
    quote = hasFormat(options, "csv") ? character(options, "quote", '"') : NONE;
    escape = character(options, "escape", quote);
  }

  /// Loads all rows or none, and returns their number. After an error the rest of the data has been
  /// skipped.
  public static long load(Loader loader, Statement.Copy copy, ScriptLines script)
      throws IOException {
    ScriptCopy data = new ScriptCopy(script, copy.options());
    try {
      if (hasFormat(copy.options(), "binary")) {
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "COPY in a script takes the format text or csv; use \\copy for a binary file");
      }
      return loader.load(data);
    } catch (SqlException e) {
      while (!data.ended) {
        var _ = data.nextLine();
      }
      throw e;
    }
  }

  private static boolean hasFormat(Map<String, String> options, String format) {
    return format.equalsIgnoreCase(options.get("format"));
  }

  private static int character(Map<String, String> options, String name, int absent) {
    String text = options.get(name);
    return text == null || text.isEmpty() ? absent : text.charAt(0);
  }

  private byte[] nextLine() throws IOException {
    byte[] bytes = script.nextBytes();
    ended = bytes.length == 0 || (!quoted && isEndMarker(bytes));
    for (int i = 0; quote != NONE && i < bytes.length; i++) {
      if (bytes[i] == quote) {
        quoted = !quoted;
      } else if (quoted && bytes[i] == escape) {
        i++;
      }
    }
    return bytes;
  }

  private static boolean isEndMarker(byte[] bytes) {
    return bytes.length <= 4 && new String(bytes, UTF_8).matches("\\\\\\.(\\r?\\n)?");
  }

  private boolean fill() throws IOException {
    if (!line.hasRemaining() && !ended) {
      byte[] bytes = nextLine();
      if (bytes.length == 0) {
        throw new SqlException(
            SqlState.BAD_COPY_FILE_FORMAT,
            "the script ends before the line \\. that ends the data");
      }
      line = ByteBuffer.wrap(recodes ? script.decode(bytes).getBytes(UTF_8) : bytes);
    }
    return !ended;
  }

  @Override
  public int read() throws IOException {
    return fill() ? line.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    int count = 0;
    while (count < length && fill()) {
      int part = Math.min(length - count, line.remaining());
      line.get(target, offset + count, part);
      count += part;
    }
    return count == 0 && length > 0 ? -1 : count;
  }
}
