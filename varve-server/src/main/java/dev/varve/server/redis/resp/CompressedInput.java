package dev.varve.server.redis.resp;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/// Input that arrived while the client was not reading its replies. It is compressed, since a long
/// pipeline repeats itself.
///
/// @threads the channel's event loop
final class CompressedInput {
  private static final int BLOCK_BYTES = 64 << 10;

  /// Full blocks, oldest first.
  private final Queue<byte[]> blocks = new ArrayDeque<>(0);

  private @Nullable ByteBuf open;
  private long compressedBytes;

  boolean isEmpty() {
    return open == null && blocks.isEmpty();
  }

  long heapBytes() {
    return compressedBytes + (open == null ? 0 : open.capacity());
  }

  /// Appends and releases `bytes`.
  void add(ByteBuf bytes) {
    try {
      while (bytes.isReadable()) {
        ByteBuf block = open == null ? Unpooled.buffer(0, BLOCK_BYTES) : open;
        block.writeBytes(bytes, Math.min(bytes.readableBytes(), block.maxWritableBytes()));
        open = block;
        if (block.maxWritableBytes() == 0) {
          byte[] compressed = compress(block.nioBuffer());
          blocks.add(compressed);
          compressedBytes += compressed.length;
          open = null;
        }
      }
    } finally {
      bytes.release();
    }
  }

  /// Removes the oldest bytes.
  ByteBuf remove() {
    byte[] compressed = blocks.poll();
    if (compressed == null) {
      ByteBuf rest = requireNonNull(open);
      open = null;
      return rest;
    }
    compressedBytes -= compressed.length;
    byte[] block = new byte[BLOCK_BYTES];
    try (Inflater inflater = new Inflater()) {
      inflater.setInput(compressed);
      return Unpooled.wrappedBuffer(block, 0, inflater.inflate(block));
    } catch (DataFormatException e) {
      throw new IllegalStateException("a block of input is corrupt", e);
    }
  }

  private static byte[] compress(ByteBuffer block) {
    // Data that does not compress grows by a few bytes.
    byte[] out = new byte[BLOCK_BYTES + 1024];
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED)) {
      deflater.setInput(block);
      deflater.finish();
      return Arrays.copyOf(out, deflater.deflate(out));
    }
  }

  void clear() {
    blocks.clear();
    open = null;
    compressedBytes = 0;
  }
}
