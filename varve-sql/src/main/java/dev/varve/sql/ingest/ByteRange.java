package dev.varve.sql.ingest;

import dev.varve.sql.type.StreamedBytes;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/// A part of a message, which is stored without a copy of it as a whole.
public final class ByteRange extends StreamedBytes {
  private final ByteBuffer bytes;

  private ByteRange(ByteBuffer bytes) {
    super(bytes.remaining());
    this.bytes = bytes;
  }

  /// Returns the remaining bytes as a value: an array if they are few, and otherwise a view.
  public static Object of(ByteBuffer bytes) {
    ByteRange range = new ByteRange(bytes.slice());
    return bytes.remaining() > PIECE_BYTES ? range : range.read(0, bytes.remaining());
  }

  static ByteBuffer view(Object value) {
    return value instanceof ByteRange range
        ? range.bytes.duplicate()
        : ByteBuffer.wrap(whole(value));
  }

  @Override
  protected byte[] read(int from, int count) {
    byte[] part = new byte[count];
    bytes.get(from, part);
    if (bytes.isDirect() && MemorySegment.ofBuffer(bytes).isMapped()) {
      // The pages of a large message would otherwise stay resident until all of it is stored.
      MemorySegment.ofBuffer(bytes).asSlice(from, count).unload();
    }
    return part;
  }
}
