package dev.varve.server.pg.arrow;

import dev.varve.sql.type.StreamedBytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// A buffer of a record batch that is being built. Large values are kept by reference.
@SuppressWarnings("ByteBufferBackingArray") // It allocates its own buffers.
final class OutputBuffer {
  private static final int COPIED_BYTES_MAX = 16 << 10;

  /// A value that belongs before this position of the copied bytes.
  private record Large(int position, Object value) {}

  private final List<Large> large = new ArrayList<>();
  private ByteBuffer copied = ByteBuffer.allocate(0);
  private int largeBytes;

  /// Returns the buffer, with space for this many more bytes.
  ByteBuffer reserve(int bytes) {
    if (copied.remaining() < bytes) {
      copied =
          ByteBuffer.allocate(copied.position() + Math.max(bytes, copied.position() / 2))
              .order(ByteOrder.LITTLE_ENDIAN)
              .put(copied.flip());
    }
    return copied;
  }

  /// Adds an array or [StreamedBytes]. Only those that end their batch stay on disk.
  void add(Object value) {
    int length = StreamedBytes.length(value);
    if (length <= COPIED_BYTES_MAX) {
      reserve(length).put(StreamedBytes.whole(value));
    } else {
      large.add(
          new Large(
              copied.position(),
              length < ArrowWriter.BATCH_BYTES ? StreamedBytes.whole(value) : value));
      largeBytes += length;
    }
  }

  int size() {
    return copied.position() + largeBytes;
  }

  /// Writes the contents and removes them.
  void drain(OutputStream out) throws IOException {
    int at = 0;
    for (Large each : large) {
      out.write(copied.array(), at, each.position - at);
      if (each.value instanceof byte[] bytes) {
        out.write(bytes);
      } else {
        for (int i = 0; i < StreamedBytes.pieces(each.value); i++) {
          out.write(StreamedBytes.piece(each.value, i));
        }
      }
      at = each.position;
    }
    out.write(copied.array(), at, copied.position() - at);
    copied.clear();
    large.clear();
    largeBytes = 0;
  }
}
