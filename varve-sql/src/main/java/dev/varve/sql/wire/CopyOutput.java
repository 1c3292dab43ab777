package dev.varve.sql.wire;

import java.io.IOException;
import java.io.OutputStream;

/// Cuts a stream into `CopyData` messages, for a format that has no message for each row.
final class CopyOutput extends OutputStream {
  private static final int PIECE_BYTES = (64 << 10) - CopyStreams.HEADER_BYTES;

  private final MessageWriter out;

  /// The bytes in the open message.
  private int filled;

  CopyOutput(MessageWriter out) {
    this.out = out;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      if (filled == 0) {
        out.begin('d');
      }
      int count = Math.min(length - done, PIECE_BYTES - filled);
      out.reserve(count).put(bytes, offset + done, count);
      done += count;
      filled += count;
      if (filled == PIECE_BYTES) {
        out.end();
        out.flush();
        filled = 0;
      }
    }
  }

  /// Ends the data with `CopyDone`.
  void finish() {
    if (filled > 0) {
      out.end();
    }
    out.begin('c').end();
  }
}
