package dev.varve.zstd;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import dev.varve.codec.BlockCodec;
import dev.varve.codec.BlockCodecs;
import java.util.Objects;

/// Compresses each block into one Zstandard frame, without a checksum. It decompresses any series
/// of frames that needs no dictionary.
///
/// Each call creates and frees its native context, because a codec is never closed.
///
/// @threads safe
public final class ZstdCodec implements BlockCodec {
  private static final int LEVEL = 3;

  /// The most that a block within a frame expands to.
  private static final int BLOCK_BYTES_MAX = 128 << 10;

  /// The shortest such block: a header and one byte that is repeated.
  private static final int BLOCK_BYTES_MIN = 4;

  /// Loads the native library, so that a failure comes before any write.
  public ZstdCodec() {
    NativeLibrary.load();
  }

  @Override
  public int id() {
    return BlockCodecs.ZSTD;
  }

  @Override
  public String name() {
    return "zstd";
  }

  @Override
  public int compressedSizeMax(int length) {
    long size = Zstd.compressBound(length);
    if (size > Integer.MAX_VALUE - 16) {
      throw new IllegalArgumentException(length + " bytes are too many for one block");
    }
    return (int) size;
  }

  @Override
  public int compress(byte[] source, int offset, int length, byte[] target, int targetOffset) {
    int capacity = compressedSizeMax(length);
    Objects.checkFromIndexSize(offset, length, source.length);
    Objects.checkFromIndexSize(targetOffset, capacity, target.length);
    return (int)
        Zstd.compressByteArray(target, targetOffset, capacity, source, offset, length, LEVEL);
  }

  @Override
  public boolean canHold(int compressed, int length) {
    return length <= (compressed / BLOCK_BYTES_MIN + 1L) * BLOCK_BYTES_MAX;
  }

  @Override
  public boolean decompress(
      byte[] source, int offset, int length, byte[] target, int targetOffset, int targetLength) {
    Objects.checkFromIndexSize(offset, length, source.length);
    Objects.checkFromIndexSize(targetOffset, targetLength, target.length);
    try {
      return Zstd.decompressByteArray(target, targetOffset, targetLength, source, offset, length)
          == targetLength;
    } catch (ZstdException _) {
      return false;
    }
  }
}
