package dev.varve.server.pg.arrow;

import dev.varve.sql.copy.CopySource;
import dev.varve.sql.memory.SpooledBytes;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.MetadataVersion;
import org.jspecify.annotations.Nullable;

/// Splits Arrow's IPC format into messages, and the body of each into buffers.
@SuppressWarnings("ByteBufferBackingArray") // Each buffer wraps an array of its own.
final class IpcInput {
  static final int CONTINUATION = -1;
  private static final int METADATA_BYTES_MAX = 4 << 20;
  private static final int BODY_BYTES_MAX = 1 << 30;

  /// The two halves of `ARROW1` and its padding, with which the file format starts.
  private static final int FILE_MAGIC_LOW = 0x4f525241;

  private static final int FILE_MAGIC_HIGH = 0x3157;

  private final CopySource source;
  private final StatementContext context;
  private final byte[] skipped = new byte[1024];
  private final List<SpooledBytes> spooled = new ArrayList<>();
  private boolean started;
  private boolean isFile;
  private long charged;
  private long bodyLength;
  private long bodyPosition;

  IpcInput(CopySource source, StatementContext context) {
    this.source = source;
    this.context = context;
  }

  static SqlException invalid(String problem) {
    return new SqlException(SqlState.BAD_COPY_FILE_FORMAT, "invalid Arrow data: " + problem);
  }

  static void require(boolean condition, String problem) {
    if (!condition) {
      throw invalid(problem);
    }
  }

  static SqlException unsupported(String feature) {
    return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "COPY does not support " + feature);
  }

  /// Returns the next message, or null at the end. The caller must have dropped the last one's
  /// buffers.
  @Nullable Message next() {
    skipTo(bodyLength);
    context.charge(-charged);
    charged = 0;
    dropSpooled();
    int length = metadataLength();
    if (length == 0) {
      while (source.bytes(skipped, 0, skipped.length) >= 0) {
        require(isFile, "data follows the end of the stream");
      }
      return null;
    }
    require(length > 0 && length <= METADATA_BYTES_MAX, "the metadata of a message exceeds 4 MiB");
    // The objects that describe the buffers are larger than their entries.
    charge(8L * length);
    Message message = Message.getRootAsMessage(read(length));
    if (message.version() != MetadataVersion.V4 && message.version() != MetadataVersion.V5) {
      throw unsupported("version " + (message.version() + 1) + " of Arrow's metadata");
    }
    bodyPosition = 0;
    bodyLength = message.bodyLength();
    require(bodyLength >= 0 && bodyLength <= BODY_BYTES_MAX, "a record batch exceeds 1 GiB");
    return message;
  }

  /// A stream may end without its marker.
  private int metadataLength() {
    ByteBuffer prefix = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    if (source.bytes(prefix.array(), 0, 1) < 0) {
      require(!isFile, "the file is cut off");
      return 0;
    }
    fill(prefix.array(), 1, Long.BYTES);
    if (!started && prefix.getInt(0) == FILE_MAGIC_LOW && prefix.getInt(4) == FILE_MAGIC_HIGH) {
      isFile = true;
      do {
        fill(prefix.array(), 0, Long.BYTES);
      } while (prefix.getLong(0) == 0);
    }
    started = true;
    require(prefix.getInt(0) == CONTINUATION, "expected a message of the IPC stream format");
    return prefix.getInt(4);
  }

  private void charge(long bytes) {
    try {
      context.charge(bytes);
      charged += bytes;
    } catch (SqlException e) {
      throw e.state() == SqlState.OUT_OF_MEMORY ? e.withHint("Send smaller record batches.") : e;
    }
  }

  /// Reads the next buffer of the body into an array of its own, which a large value can take over.
  ByteBuffer buffer(long offset, long length) {
    enter(offset, length);
    charge(length);
    return read((int) length);
  }

  /// Reads a buffer of binary values into an array, or into a file if it is large.
  Object binary(long offset, long length) {
    if (length < SpooledBytes.bytesMin(context.store()) || !context.streamsValues()) {
      return buffer(offset, length).array();
    }
    enter(offset, length);
    spooled.add(
        SpooledBytes.receive(context.store(), (int) length, (into, count) -> fill(into, 0, count)));
    return spooled.getLast();
  }

  /// Deletes the files of the last message.
  void dropSpooled() {
    spooled.forEach(SpooledBytes::close);
    spooled.clear();
  }

  private void enter(long offset, long length) {
    if (length != 0) {
      require(
          offset >= bodyPosition && length > 0 && length <= bodyLength - offset,
          "a buffer overlaps another or lies outside its message");
      skipTo(offset);
      bodyPosition += length;
    }
  }

  private void skipTo(long offset) {
    while (bodyPosition < offset) {
      int count = (int) Math.min(skipped.length, offset - bodyPosition);
      fill(skipped, 0, count);
      bodyPosition += count;
    }
  }

  private ByteBuffer read(int length) {
    byte[] bytes = new byte[length];
    fill(bytes, 0, length);
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private void fill(byte[] bytes, int start, int end) {
    for (int at = start; at < end; ) {
      int count = source.bytes(bytes, at, end - at);
      require(count >= 0, "the data ends within a message");
      at += count;
    }
  }
}
