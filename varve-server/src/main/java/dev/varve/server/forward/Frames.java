package dev.varve.server.forward;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/// Sends requests and replies through a tunnel, each after its length.
public final class Frames {
  private Frames() {}

  /// Writes one frame.
  public static void write(OutputStream out, byte[] frame) throws IOException {
    out.write(
        ByteBuffer.allocate(Integer.BYTES + frame.length).putInt(frame.length).put(frame).array());
  }

  /// Reads one frame, or throws [EOFException].
  public static byte[] read(InputStream in) throws IOException {
    return exactly(in, ByteBuffer.wrap(exactly(in, Integer.BYTES)).getInt());
  }

  private static byte[] exactly(InputStream in, int length) throws IOException {
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException("the tunnel has ended");
    }
    return bytes;
  }
}
