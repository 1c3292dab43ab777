package dev.varve.mcap.file;

import dev.varve.zstd.ZstdFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import net.jpountz.xxhash.XXHashFactory;

/// Decompresses chunks, including the complete blocks of one that is cut off.
final class Chunks {
  private static final int SKIPPABLE_FRAME = 0x184D2A50;

  private Chunks() {}

  /// Returns the records of a whole chunk, verified against its size and checksum.
  static ByteBuffer whole(McapRecord chunk) throws IOException {
    long size = chunk.number("uncompressed_size");
    if (size < 0 || size > McapReader.RECORD_BYTES_MAX) {
      throw new IOException(McapReader.TOO_LARGE);
    }
    byte[] source = chunk.bytes("records");
    if (source.length != chunk.number("compressed_size")) {
      source = Wire.take(ByteBuffer.wrap(source), chunk.number("compressed_size"));
    }
    ByteBuffer records = decompress(chunk.text("compression"), source, (int) size, false);
    long crc = chunk.number("uncompressed_crc");
    if (records.remaining() != size || (crc != 0 && crc != Wire.crc(records))) {
      throw new IOException("its size or checksum does not match");
    }
    return records;
  }

  /// Returns the readable start of a chunk that is cut off.
  static ByteBuffer prefix(McapRecord chunk) throws IOException {
    byte[] source = chunk.bytes("records");
    long size = chunk.number("uncompressed_size");
    if (size <= 0 || size > McapReader.RECORD_BYTES_MAX) {
      // A streaming writer fills in the size only when it finishes the chunk.
      size = Math.clamp(16L * source.length, 8 << 20, McapReader.RECORD_BYTES_MAX);
    }
    return decompress(chunk.text("compression"), source, (int) size, true);
  }

  private static ByteBuffer decompress(String compression, byte[] source, int size, boolean cutOff)
      throws IOException {
    return switch (compression) {
      case "" -> ByteBuffer.wrap(source);
      case "zstd" -> zstd(source, new byte[size]);
      case "lz4" -> Lz4Frames.decode(source, new byte[size], cutOff);
      default -> throw new IOException("compression '" + compression + "' is not supported");
    };
  }

  private static ByteBuffer zstd(byte[] source, byte[] target) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(source).order(ByteOrder.LITTLE_ENDIAN);
    int done = 0;
    while (hasFrame(in)) {
      int start = done;
      ZstdFrame frame = ZstdFrame.decode(source, in.position(), target, start);
      done = frame.targetEnd();
      if (frame.sourceEnd() < 0) {
        break;
      }
      in.position(frame.sourceEnd());
      if (frame.hasChecksum()
          && in.remaining() >= 4
          && in.getInt()
              != (int) XXHashFactory.safeInstance().hash64().hash(target, start, done - start, 0)) {
        throw new IOException("its Zstandard checksum does not match");
      }
    }
    return ByteBuffer.wrap(target, 0, done);
  }

  private static boolean hasFrame(ByteBuffer in) {
    while (in.remaining() >= 8 && (in.getInt(in.position()) & ~15) == SKIPPABLE_FRAME) {
      in.position(in.position() + 4);
      Wire.slice(in, Wire.U32.number(in));
    }
    return in.hasRemaining();
  }
}
