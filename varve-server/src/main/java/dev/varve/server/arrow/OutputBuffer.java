package dev.varve.server.arrow;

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
  private record Large(int position, byte[] value) {}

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

  void add(byte[] value) {
    if (value.length <= COPIED_BYTES_MAX) {
      reserve(value.length).put(value);
    } else {
      large.add(new Large(copied.position(), value));
      largeBytes += value.length;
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
      out.write(each.value);
      at = each.position;
    }
    out.write(copied.array(), at, copied.position() - at);
    copied.clear();
    large.clear();
    largeBytes = 0;
  }
}
