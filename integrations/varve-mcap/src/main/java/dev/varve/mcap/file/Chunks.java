package dev.varve.mcap.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/// Decompresses chunks, including the complete blocks of one that is cut off.
final class Chunks {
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
      case "zstd" -> ChunkCompression.ZSTD.expand(source, new byte[size], cutOff);
      case "lz4" -> ChunkCompression.LZ4.expand(source, new byte[size], cutOff);
      default -> throw new IOException("compression '" + compression + "' is not supported");
    };
  }
}
