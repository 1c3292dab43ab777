package dev.varve.zstd;

import java.util.Objects;

/// The result of decoding a frame that another program wrote. Dictionaries are not supported.
///
/// @param sourceEnd the offset after the last block, or -1 if the frame is cut off or corrupt
/// @param targetEnd the offset after the output of the last complete block
/// @param hasChecksum whether four bytes of checksum follow, which the caller verifies
public record ZstdFrame(int sourceEnd, int targetEnd, boolean hasChecksum) {
  /// Decodes the complete blocks of one frame, whose size need not be known.
  public static ZstdFrame decode(byte[] source, int offset, byte[] target, int targetOffset) {
    Objects.checkFromToIndex(offset, source.length, source.length);
    Objects.checkFromToIndex(targetOffset, target.length, target.length);
    try (DecoderTables tables = DecoderTables.take()) {
      return new FrameDecoder(
              tables,
              source,
              offset,
              source.length - offset,
              target,
              targetOffset,
              target.length - targetOffset)
          .decodePrefix();
    }
  }
}
