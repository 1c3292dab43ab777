package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Collects a message whose size is not known in advance, without copying it as it grows.
final class Frame {
  /// The collector frees an array of this size as soon as it is unused.
  private static final int BLOCK_BYTES = 1023 << 10;

  private final List<ByteBuffer> blocks = new ArrayList<>();
  private final int limit;
  private long size;

  /// A frame that grows beyond the limit is only measured.
  Frame(int limit) {
    this.limit = limit;
  }

  long size() {
    return size;
  }

  boolean fits() {
    return size <= limit;
  }

  Frame add(ByteBuffer part) {
    size += part.remaining();
    if (!fits()) {
      blocks.clear();
    }
    while (fits() && part.hasRemaining()) {
      if (blocks.isEmpty() || !blocks.getLast().hasRemaining()) {
        blocks.add(ByteBuffer.allocate((int) Math.min(size, BLOCK_BYTES)));
      }
      int length = Math.min(part.remaining(), blocks.getLast().remaining());
      blocks.getLast().put(part.slice(part.position(), length));
      part.position(part.position() + length);
    }
    return this;
  }

  InputStream input() {
    return new SequenceInputStream(
        Collections.enumeration(
            blocks.stream()
                .map(block -> new ByteArrayInputStream(block.array(), 0, block.position()))
                .toList()));
  }

  /// Returns a range, and releases the frame.
  byte[] take(long from, long to) throws IOException {
    byte[] bytes = new byte[(int) (to - from)];
    try (DataInputStream in = new DataInputStream(input())) {
      in.skipNBytes(from);
      in.readFully(bytes);
    }
    blocks.clear();
    return bytes;
  }

  String takeText() throws IOException {
    return new String(take(0, size), UTF_8);
  }
}
