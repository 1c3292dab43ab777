package dev.varve.sql.jdbc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.sql.type.SqlState;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.sql.Blob;
import java.sql.SQLException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A copy of a binary value. Changing it does not change the row.
final class BytesBlob implements Blob {
  private byte @Nullable [] content;

  BytesBlob(byte[] content) {
    this.content = content.clone();
  }

  private byte[] content() throws SQLException {
    if (content == null) {
      throw Errors.of(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "the Blob was freed");
    }
    return content;
  }

  /// Converts a position, which counts from 1 and may be just after the end, to an offset.
  static int offset(long position, int length) throws SQLException {
    if (position < 1 || position > length + 1L) {
      throw Errors.invalid("position " + position + " is outside a value of length " + length);
    }
    return (int) position - 1;
  }

  /// Checks that a part lies within a value, and returns its offset.
  static int offset(long position, long part, int length) throws SQLException {
    int offset = offset(position, length);
    if (part < 0 || part > length - offset) {
      throw Errors.invalid("the part is outside a value of length " + length);
    }
    return offset;
  }

  /// Returns the first position of a pattern from `start` on, or -1.
  static long find(String text, String pattern, long start) throws SQLException {
    int index = start > text.length() ? -1 : text.indexOf(pattern, offset(start, text.length()));
    return index < 0 ? -1 : index + 1;
  }

  @Override
  public long length() throws SQLException {
    return content().length;
  }

  @Override
  public byte[] getBytes(long position, int length) throws SQLException {
    Errors.requireNotNegative("the length", length);
    byte[] bytes = content();
    int offset = offset(position, bytes.length);
    return Arrays.copyOfRange(bytes, offset, offset + Math.min(length, bytes.length - offset));
  }

  @Override
  public InputStream getBinaryStream() throws SQLException {
    return new ByteArrayInputStream(content());
  }

  @Override
  public InputStream getBinaryStream(long position, long length) throws SQLException {
    return new ByteArrayInputStream(
        content(), offset(position, length, content().length), (int) length);
  }

  @Override
  public long position(byte[] pattern, long start) throws SQLException {
    return find(new String(content(), ISO_8859_1), new String(pattern, ISO_8859_1), start);
  }

  @Override
  public long position(Blob pattern, long start) throws SQLException {
    long length = pattern.length();
    return length > length() ? -1 : position(pattern.getBytes(1, (int) length), start);
  }

  @Override
  public int setBytes(long position, byte[] bytes) throws SQLException {
    return setBytes(position, bytes, 0, bytes.length);
  }

  @Override
  public int setBytes(long position, byte[] bytes, int from, int length) throws SQLException {
    int source = offset(from + 1L, length, bytes.length);
    int offset = offset(position, content().length);
    if (offset + length > content().length) {
      content = Arrays.copyOf(content(), offset + length);
    }
    System.arraycopy(bytes, source, content(), offset, length);
    return length;
  }

  @Override
  public OutputStream setBinaryStream(long position) throws SQLException {
    throw Errors.unsupported("writing a Blob as a stream");
  }

  @Override
  public void truncate(long length) throws SQLException {
    offset(1, length, content().length);
    content = Arrays.copyOf(content(), (int) length);
  }

  @Override
  public void free() {
    content = null;
  }
}
