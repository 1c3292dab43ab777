package dev.varve.sql.jdbc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.sql.Blob;
import java.sql.SQLException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A copy of a binary value. Only the changes of a large object are stored.
final class BytesBlob implements Blob {
  private byte @Nullable [] content;

  /// The array has spare capacity after a write.
  private int size;

  private final LargeObjects.@Nullable Origin origin;

  BytesBlob(byte[] content) {
    this(content, null);
  }

  BytesBlob(byte[] content, LargeObjects.@Nullable Origin origin) {
    this.origin = origin;
    this.content = content.clone();
    size = content.length;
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

  static void requireFits(long length) throws SQLException {
    if (length > SqlType.VALUE_BYTES_MAX) {
      throw Errors.of(SqlState.PROGRAM_LIMIT_EXCEEDED, "the value exceeds the limit of 64 MiB");
    }
  }

  /// Writes a part of an array at a position, and returns its length.
  @FunctionalInterface
  interface Sink {
    int write(long position, byte[] bytes, int from, int length) throws SQLException;
  }

  /// Returns a stream that writes at consecutive positions.
  static OutputStream stream(long start, Sink sink) {
    return new OutputStream() {
      private long position = start;

      @Override
      public void write(int b) throws IOException {
        write(new byte[] {(byte) b});
      }

      @Override
      public void write(byte[] bytes, int from, int length) throws IOException {
        try {
          position += sink.write(position, bytes, from, length);
        } catch (SQLException e) {
          throw new IOException(e);
        }
      }
    };
  }

  /// Returns the first position of a pattern from `start` on, or -1.
  static long find(String text, String pattern, long start) throws SQLException {
    int index = start > text.length() ? -1 : text.indexOf(pattern, offset(start, text.length()));
    return index < 0 ? -1 : index + 1;
  }

  @Override
  public long length() throws SQLException {
    var _ = content();
    return size;
  }

  @Override
  public byte[] getBytes(long position, int length) throws SQLException {
    Errors.requireNotNegative("the length", length);
    byte[] bytes = content();
    int offset = offset(position, size);
    return Arrays.copyOfRange(bytes, offset, offset + Math.min(length, size - offset));
  }

  @Override
  public InputStream getBinaryStream() throws SQLException {
    return new ByteArrayInputStream(content(), 0, size);
  }

  @Override
  public InputStream getBinaryStream(long position, long length) throws SQLException {
    return new ByteArrayInputStream(content(), offset(position, length, size), (int) length);
  }

  @Override
  public long position(byte[] pattern, long start) throws SQLException {
    return find(new String(content(), 0, size, ISO_8859_1), new String(pattern, ISO_8859_1), start);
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
    int offset = offset(position, (int) length());
    requireFits((long) offset + length);
    if (origin != null) {
      origin.write(offset, Arrays.copyOfRange(bytes, source, source + length));
    }
    size = Math.max(size, offset + length);
    if (size > content().length) {
      content = Arrays.copyOf(content(), size + size / 2);
    }
    System.arraycopy(bytes, source, content(), offset, length);
    return length;
  }

  @Override
  public OutputStream setBinaryStream(long position) throws SQLException {
    offset(position, (int) length());
    return stream(position, this::setBytes);
  }

  @Override
  public void truncate(long length) throws SQLException {
    offset(1, length, (int) length());
    if (origin != null) {
      origin.truncate(length);
    }
    size = (int) length;
  }

  @Override
  public void free() {
    content = null;
  }
}
