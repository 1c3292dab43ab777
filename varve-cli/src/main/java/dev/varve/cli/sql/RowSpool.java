package dev.varve.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.cli.input.InputRecord.Kind;
import dev.varve.cli.sql.SpooledRow.Field;
import dev.varve.kv.SpillFile;
import dev.varve.sql.type.ValueCodec;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Keeps the rows of a load in a temporary file. It has a buffer of its own, because a stream's
/// checks for each number would cost more than parsing the input.
///
/// @threads one at a time
@NullMarked
final class RowSpool {
  private static final int BUFFER_BYTES = 32 << 10;
  private static final int ROW_HEADER_BYTES = 2 * Long.BYTES + Integer.BYTES;
  private static final int FIELD_HEADER_BYTES = 2 * Integer.BYTES;
  private static final int NULL = -1;
  private static final Kind[] KINDS = Kind.values();

  private final SpillFile file;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

  /// Null while rows are being added.
  private @Nullable InputStream in;

  RowSpool(SpillFile file) {
    this.file = file;
  }

  /// Adds a row, before the first [#rewind].
  @SuppressWarnings("EnumOrdinal") // The file ends with the process.
  void add(SpooledRow row) throws IOException {
    makeSpace(ROW_HEADER_BYTES);
    buffer.putLong(row.line()).putLong(row.position()).putInt(row.fields().size());
    for (Field field : row.fields()) {
      byte[] text = field.text() == null ? null : ValueCodec.utf8(field.text());
      makeSpace(FIELD_HEADER_BYTES);
      buffer.putInt(field.column() << Byte.SIZE | field.kind().ordinal());
      buffer.putInt(text == null ? NULL : text.length);
      if (text != null) {
        put(text);
      }
    }
  }

  private void put(byte[] text) throws IOException {
    makeSpace(text.length);
    if (text.length <= BUFFER_BYTES) {
      buffer.put(text);
    } else {
      file.output().write(text);
    }
  }

  private void makeSpace(int bytes) throws IOException {
    if (buffer.remaining() < bytes) {
      flush();
    }
  }

  private void flush() throws IOException {
    file.output().write(buffer.array(), 0, buffer.position());
    buffer.clear();
  }

  /// Moves before the first row.
  void rewind() throws IOException {
    if (in == null) {
      flush();
    }
    in = file.input();
    buffer.limit(0);
  }

  /// Returns the next row, which must exist.
  SpooledRow next() throws IOException {
    require(ROW_HEADER_BYTES);
    long line = buffer.getLong();
    long position = buffer.getLong();
    int count = buffer.getInt();
    List<Field> fields = new ArrayList<>(count);
    while (fields.size() < count) {
      require(FIELD_HEADER_BYTES);
      int header = buffer.getInt();
      int length = buffer.getInt();
      fields.add(
          new Field(
              header >>> Byte.SIZE, KINDS[header & 0xFF], length == NULL ? null : text(length)));
    }
    return new SpooledRow(line, position, fields);
  }

  private String text(int length) throws IOException {
    if (length > BUFFER_BYTES) {
      byte[] bytes = new byte[length];
      int buffered = buffer.remaining();
      buffer.get(bytes, 0, buffered);
      var _ = read(bytes, buffered, length);
      return new String(bytes, UTF_8);
    }
    require(length);
    int start = buffer.position();
    buffer.position(start + length);
    return new String(buffer.array(), start, length, UTF_8);
  }

  private void require(int bytes) throws IOException {
    if (buffer.remaining() < bytes) {
      buffer.compact();
      buffer.position(read(buffer.array(), buffer.position(), bytes)).flip();
    }
  }

  /// Fills the rest of an array as far as the file goes, and returns the end of its content.
  private int read(byte[] target, int from, int endMin) throws IOException {
    int end = from + requireNonNull(in).readNBytes(target, from, target.length - from);
    if (end < endMin) {
      throw new EOFException("the temporary file of the load is incomplete");
    }
    return end;
  }
}
