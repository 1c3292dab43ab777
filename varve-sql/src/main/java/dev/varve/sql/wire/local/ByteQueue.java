package dev.varve.sql.wire.local;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Bytes in chunks, which are freed as they are read.
///
/// @threads one at a time
final class ByteQueue {
  private static final int CHUNK_BYTES = 8192;

  /// Never empty, so that short exchanges allocate nothing.
  private final Deque<byte[]> chunks = new ArrayDeque<>(List.of(new byte[CHUNK_BYTES]));

  /// The offsets at which the first chunk is read and the last is written.
  private int head;

  private int tail;
  private long size;

  long size() {
    return size;
  }

  void add(byte[] bytes, int offset, int length) {
    for (int done = 0; done < length; ) {
      if (tail == CHUNK_BYTES) {
        chunks.add(new byte[CHUNK_BYTES]);
        tail = 0;
      }
      int count = Math.min(length - done, CHUNK_BYTES - tail);
      System.arraycopy(bytes, offset + done, chunks.getLast(), tail, count);
      tail += count;
      size += count;
      done += count;
    }
  }

  /// Removes up to `length` bytes, and returns their number.
  int take(byte[] bytes, int offset, int length) {
    int wanted = (int) Math.min(length, size);
    for (int done = 0; done < wanted; ) {
      if (head == CHUNK_BYTES) {
        chunks.removeFirst();
        head = 0;
      }
      int count = Math.min(wanted - done, CHUNK_BYTES - head);
      System.arraycopy(chunks.getFirst(), head, bytes, offset + done, count);
      head += count;
      done += count;
    }
    size -= wanted;
    if (size == 0) {
      clear();
    }
    return wanted;
  }

  void clear() {
    while (chunks.size() > 1) {
      chunks.removeFirst();
    }
    head = 0;
    tail = 0;
    size = 0;
  }
}
