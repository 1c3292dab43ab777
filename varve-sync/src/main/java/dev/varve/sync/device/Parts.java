package dev.varve.sync.device;

import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.Shape;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.sql.SQLException;

/// Sends a message that is too large for one request in parts. The base handles it with the last.
final class Parts {
  private static final int BYTES_MAX = 1280 << 10;

  private int partBytes = BYTES_MAX;

  /// The size of the last message, and of its last request.
  long sentBytes;

  private int requestBytes;

  /// Compresses and sends a message without holding it as a whole, and returns the reply.
  byte[] call(Link link, Shape shape, int kind, Bytes.Out body) throws SQLException {
    sentBytes = 0;
    try (InputStream message = Messages.sealing(kind, body)) {
      for (int number = 0; ; number++) {
        byte[] part = message.readNBytes(partBytes);
        boolean last = part.length < partBytes;
        byte[] request = part;
        if (number > 0 || !last) {
          Bytes.Out wrapped = Messages.request(shape, number).number(last ? 1 : 0);
          wrapped.attach(part);
          request = Messages.seal(Messages.PART, wrapped);
        }
        requestBytes = request.length;
        sentBytes += request.length;
        byte[] reply = link.call(request);
        if (last) {
          return reply;
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Keeps later requests below the size of the last one. Returns false if they cannot shrink.
  boolean shrink() {
    if (partBytes == Messages.PART_BYTES_MIN || requestBytes <= Messages.PART_BYTES_MIN) {
      return false;
    }
    partBytes = Math.max(Messages.PART_BYTES_MIN, Math.min(partBytes, requestBytes) / 2);
    return true;
  }
}
