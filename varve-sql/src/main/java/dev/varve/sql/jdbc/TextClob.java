package dev.varve.sql.jdbc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.SqlState;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.io.StringReader;
import java.io.Writer;
import java.sql.Clob;
import java.sql.NClob;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// A copy of a text value. Only the changes of a large object are stored.
final class TextClob implements NClob {
  private @Nullable StringBuilder content;
  private LargeObjects.@Nullable Origin origin;
  private long storedBytes;

  TextClob(String content) {
    this.content = new StringBuilder(content);
  }

  TextClob(byte[] stored, LargeObjects.Origin origin) {
    this(new String(stored, UTF_8));
    this.origin = origin;
    storedBytes = stored.length;
  }

  /// Characters differ in their number of bytes, so the text after a change is stored again.
  private void replace(int from, int to, String text) throws SQLException {
    StringBuilder all = content();
    if (origin != null) {
      int start = from > 0 && Character.isHighSurrogate(all.charAt(from - 1)) ? from - 1 : from;
      long offset = storedBytes - all.substring(start).getBytes(UTF_8).length;
      byte[] rest =
          (all.substring(start, from) + text + all.substring(Math.min(to, all.length())))
              .getBytes(UTF_8);
      origin.write(offset, rest);
      if (offset + rest.length < storedBytes) {
        origin.truncate(offset + rest.length);
      }
      storedBytes = offset + rest.length;
    }
    all.replace(from, to, text);
  }

  private StringBuilder content() throws SQLException {
    if (content == null) {
      throw Errors.of(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "the Clob was freed");
    }
    return content;
  }

  @Override
  public long length() throws SQLException {
    return content().length();
  }

  @Override
  public String getSubString(long position, int length) throws SQLException {
    Errors.requireNotNegative("the length", length);
    StringBuilder text = content();
    int offset = BytesBlob.offset(position, text.length());
    return text.substring(offset, offset + Math.min(length, text.length() - offset));
  }

  @Override
  public Reader getCharacterStream() throws SQLException {
    return new StringReader(content().toString());
  }

  @Override
  public Reader getCharacterStream(long position, long length) throws SQLException {
    BytesBlob.offset(position, length, content().length());
    return new StringReader(getSubString(position, (int) length));
  }

  @Override
  public InputStream getAsciiStream() throws SQLException {
    return new ByteArrayInputStream(content().toString().getBytes(US_ASCII));
  }

  @Override
  public long position(String pattern, long start) throws SQLException {
    return BytesBlob.find(content().toString(), pattern, start);
  }

  @Override
  public long position(Clob pattern, long start) throws SQLException {
    long length = pattern.length();
    return length > length() ? -1 : position(pattern.getSubString(1, (int) length), start);
  }

  @Override
  public int setString(long position, String text) throws SQLException {
    return setString(position, text, 0, text.length());
  }

  @Override
  public int setString(long position, String text, int from, int length) throws SQLException {
    int source = BytesBlob.offset(from + 1L, length, text.length());
    int offset = BytesBlob.offset(position, content().length());
    BytesBlob.requireFits((long) offset + length);
    replace(offset, offset + length, text.substring(source, source + length));
    return length;
  }

  @Override
  public OutputStream setAsciiStream(long position) throws SQLException {
    BytesBlob.offset(position, content().length());
    return BytesBlob.stream(
        position,
        (at, bytes, from, length) -> setString(at, new String(bytes, from, length, US_ASCII)));
  }

  @Override
  public Writer setCharacterStream(long position) throws SQLException {
    BytesBlob.offset(position, content().length());
    return new Writer() {
      private long next = position;

      @Override
      public void write(char[] chars, int from, int length) throws IOException {
        try {
          next += setString(next, new String(chars, from, length));
        } catch (SQLException e) {
          throw new IOException(e);
        }
      }

      @Override
      public void flush() {}

      @Override
      public void close() {}
    };
  }

  @Override
  public void truncate(long length) throws SQLException {
    BytesBlob.offset(1, length, content().length());
    replace((int) length, content().length(), "");
  }

  @Override
  public void free() {
    content = null;
  }
}
