package dev.varve.mcap.file;

import dev.varve.zstd.ZstdStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// Reads the files and messages that ROS 2 compresses with Zstandard.
public final class Compressed {
  private static final int MAGIC = 0x28B52FFD;
  private static final int MESSAGE_BYTES_MAX = 64 << 20;

  private Compressed() {}

  /// Returns whether these bytes start a Zstandard frame. No CDR message does.
  public static boolean isZstd(byte[] start) {
    return start.length >= 4 && ByteBuffer.wrap(start).getInt() == MAGIC;
  }

  /// Returns a stream that decompresses another.
  public static InputStream expand(InputStream in) throws IOException {
    return new ZstdStream(in);
  }

  /// Decompresses one message.
  public static byte[] message(byte[] compressed) throws IOException {
    try (InputStream in = expand(new ByteArrayInputStream(compressed))) {
      byte[] message = in.readNBytes(MESSAGE_BYTES_MAX);
      if (in.read() >= 0) {
        throw new IOException("it expands to more than 64 MiB");
      }
      return message;
    }
  }
}
