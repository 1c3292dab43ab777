package dev.varve.sql.jdbc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.varve.sql.type.SqlState;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.io.StringReader;
import java.io.Writer;
import java.sql.Clob;
import java.sql.NClob;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// A copy of a text value. Changing it does not change the row.
final class TextClob implements NClob {
  private @Nullable String content;

  TextClob(String content) {
    this.content = content;
  }

  private String content() throws SQLException {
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
    String text = content();
    int offset = BytesBlob.offset(position, text.length());
    return text.substring(offset, offset + Math.min(length, text.length() - offset));
  }

  @Override
  public Reader getCharacterStream() throws SQLException {
    return new StringReader(content());
  }

  @Override
  public Reader getCharacterStream(long position, long length) throws SQLException {
    BytesBlob.offset(position, length, content().length());
    return new StringReader(getSubString(position, (int) length));
  }

  @Override
  public InputStream getAsciiStream() throws SQLException {
    return new ByteArrayInputStream(content().getBytes(US_ASCII));
  }

  @Override
  public long position(String pattern, long start) throws SQLException {
    return BytesBlob.find(content(), pattern, start);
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
    content =
        new StringBuilder(content())
            .replace(offset, offset + length, text.substring(source, source + length))
            .toString();
    return length;
  }

  @Override
  public OutputStream setAsciiStream(long position) throws SQLException {
    throw Errors.unsupported("writing a Clob as a stream");
  }

  @Override
  public Writer setCharacterStream(long position) throws SQLException {
    throw Errors.unsupported("writing a Clob as a stream");
  }

  @Override
  public void truncate(long length) throws SQLException {
    BytesBlob.offset(1, length, content().length());
    content = content().substring(0, (int) length);
  }

  @Override
  public void free() {
    content = null;
  }
}
