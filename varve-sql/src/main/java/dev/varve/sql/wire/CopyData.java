package dev.varve.sql.wire;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.io.InputStream;

/// The contents of a client's `CopyData` messages, up to `CopyDone`.
final class CopyData extends InputStream {
  private static final int LONG_STREAM_BYTES = 1 << 20;

  private final MessageReader in;
  private long received;
  private boolean ended;

  CopyData(MessageReader in) {
    this.in = in;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  /// Many clients send a message for each row, so this takes all that are buffered.
  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    int count = 0;
    while (count < length && !ended) {
      int part = Math.min(in.remaining(), length - count);
      if (part > 0) {
        part = in.read(target, offset + count, part);
        count += part;
        received += part;
      } else if (count == 0 || in.hasBuffered()) {
        nextMessage();
      } else {
        break;
      }
    }
    return count == 0 && ended ? -1 : count;
  }

  @Override
  public int available() throws IOException {
    return ended || in.remaining() > 0 || in.hasBuffered() ? 1 : in.source().available();
  }

  private void nextMessage() throws IOException {
    if (received > LONG_STREAM_BYTES) {
      in.widen();
    }
    switch (in.next()) {
      case 'd' -> {}
      case 'c' -> {
        ended = true;
        in.narrow();
      }
      case 'f' ->
          throw new SqlException(
              SqlState.QUERY_CANCELED, "the client aborted the COPY: " + in.string());
      case 'H', 'S' -> in.finish();
      default ->
          throw new FatalException(SqlState.PROTOCOL_VIOLATION, "unexpected message during COPY");
    }
  }
}
