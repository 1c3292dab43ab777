package dev.varve.parquet;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.lz4.LZ4SafeDecompressor;
import net.jpountz.xxhash.XXHashFactory;

/// Decompresses LZ4 pages. Each method returns the number of bytes, or -1 for another layout.
final class Lz4Pages {
  private static final int FRAME_MAGIC = 0x04224D18;
  private static final LZ4SafeDecompressor BLOCKS = LZ4Factory.safeInstance().safeDecompressor();

  private Lz4Pages() {}

  static int raw(byte[] source, byte[] target) {
    return BLOCKS.decompress(source, target);
  }

  /// Writers disagreed on the deprecated codec `LZ4`: it is Hadoop's blocks, a frame or one block.
  static int legacy(byte[] source, byte[] target) throws IOException {
    if (hadoop(source, target) == target.length) {
      return target.length;
    }
    if (source.length < Integer.BYTES || ByteBuffer.wrap(source).getInt() != FRAME_MAGIC) {
      return raw(source, target);
    }
    try (InputStream in =
        new LZ4FrameInputStream(
            new ByteArrayInputStream(source), BLOCKS, XXHashFactory.safeInstance().hash32())) {
      int length = in.readNBytes(target, 0, target.length);
      return in.read() < 0 ? length : -1;
    }
  }

  /// A group is its decompressed size and then blocks, each with its compressed size.
  private static int hadoop(byte[] source, byte[] target) {
    ByteBuffer in = ByteBuffer.wrap(source);
    int done = 0;
    while (in.remaining() >= Integer.BYTES) {
      int group = in.getInt();
      if (group < 0 || group > target.length - done) {
        return -1;
      }
      for (int end = done + group; done < end; ) {
        int size = in.remaining() < Integer.BYTES ? -1 : in.getInt();
        if (size <= 0 || size > in.remaining()) {
          return -1;
        }
        try {
          done += BLOCKS.decompress(source, in.position(), size, target, done, end - done);
        } catch (LZ4Exception _) {
          return -1;
        }
        in.position(in.position() + size);
      }
    }
    return in.hasRemaining() ? -1 : done;
  }
}
