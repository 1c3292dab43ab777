package dev.varve.mcap.file;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import net.jpountz.xxhash.XXHashFactory;

/// Decodes LZ4 frames. The stream of lz4-java rejects linked blocks, the default of the C library.
final class Lz4Frames {
  private static final int MAGIC = 0x184D2204;
  private static final int VERSION_AND_DICTIONARY = 0xC1;
  private static final int VERSION_1 = 0x40;
  private static final int BLOCK_CHECKSUM = 0x10;
  private static final int CONTENT_SIZE = 0x08;
  private static final int CONTENT_CHECKSUM = 0x04;

  private final ByteBuffer in;
  private final byte[] target;
  private int done;

  private Lz4Frames(byte[] source, byte[] target) {
    this.in = ByteBuffer.wrap(source).order(ByteOrder.LITTLE_ENDIAN);
    this.target = target;
  }

  static ByteBuffer decode(byte[] source, byte[] target, boolean cutOff) throws IOException {
    Lz4Frames frames = new Lz4Frames(source, target);
    try {
      while (frames.in.hasRemaining()) {
        frames.frame();
      }
    } catch (BufferUnderflowException e) {
      if (!cutOff) {
        throw e;
      }
    }
    return ByteBuffer.wrap(target, 0, frames.done);
  }

  private void frame() throws IOException {
    require(in.getInt() == MAGIC);
    int flags = in.get();
    require((flags & VERSION_AND_DICTIONARY) == VERSION_1);
    Wire.slice(in, (flags & CONTENT_SIZE) == 0 ? 2 : 10);
    int start = done;
    for (int header = in.getInt(); header != 0; header = in.getInt()) {
      ByteBuffer block = Wire.slice(in, Math.min(header & Integer.MAX_VALUE, in.remaining()));
      if (header < 0) {
        literals(block, block.remaining());
      } else {
        sequences(block);
      }
      if ((flags & BLOCK_CHECKSUM) != 0) {
        verify(block.rewind());
      }
    }
    if ((flags & CONTENT_CHECKSUM) != 0) {
      verify(ByteBuffer.wrap(target, start, done - start));
    }
  }

  private void sequences(ByteBuffer block) throws IOException {
    while (block.hasRemaining()) {
      int token = block.get() & 0xFF;
      literals(block, length(block, token >>> 4));
      if (block.hasRemaining()) {
        int distance = (int) Wire.U16.number(block);
        long end = done + length(block, token & 15) + 4;
        require(distance > 0 && distance <= done && end <= target.length);
        for (; done < end; done++) {
          target[done] = target[done - distance];
        }
      }
    }
  }

  private static long length(ByteBuffer block, int nibble) {
    long length = nibble;
    for (int more = nibble == 15 ? 255 : 0; more == 255; length += more) {
      more = block.get() & 0xFF;
    }
    return length;
  }

  private void literals(ByteBuffer block, long count) throws IOException {
    require(count <= target.length - done);
    block.get(target, done, (int) count);
    done += (int) count;
  }

  private void verify(ByteBuffer bytes) throws IOException {
    require(in.getInt() == XXHashFactory.safeInstance().hash32().hash(bytes, 0));
  }

  private static void require(boolean valid) throws IOException {
    if (!valid) {
      throw new IOException("its LZ4 data is corrupt");
    }
  }
}
