package dev.varve.zstd;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdIOException;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.IOException;
import java.io.InputStream;

/// Decompresses a `.zst` stream of any length, with a bounded window and messages for users.
/// Dictionaries are not supported.
///
/// @threads one at a time
/// @lifetime the window is native memory, which only [#close] frees
public final class ZstdStream extends InputStream {
  /// The window of `zstd --long`, unless the heap is small.
  private static final int WINDOW_BYTES_MAX =
      Integer.highestOneBit((int) Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 6));

  private final ZstdInputStreamNoFinalizer frames;

  /// Starts to decompress a stream, which [#close] closes.
  public ZstdStream(InputStream in) throws IOException {
    NativeLibrary.load();
    frames =
        new ZstdInputStreamNoFinalizer(in)
            .setLongMax(Integer.numberOfTrailingZeros(WINDOW_BYTES_MAX));
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    try {
      return frames.read(target, offset, length);
    } catch (ZstdIOException e) {
      throw new IOException("the Zstandard data " + reason(e.getErrorCode()), e);
    }
  }

  private static String reason(long code) {
    if (code == Zstd.errFrameParameterWindowTooLarge()) {
      return "needs a window of more than %d MiB; decompress it with zstd"
          .formatted(WINDOW_BYTES_MAX >> 20);
    }
    if (code == Zstd.errDictionaryWrong()) {
      return "needs a dictionary; decompress it with zstd -D";
    }
    return code == Zstd.errChecksumWrong()
        ? "is corrupt: its checksum does not match"
        : "is truncated or corrupt";
  }

  @Override
  public void close() throws IOException {
    frames.close();
  }
}
