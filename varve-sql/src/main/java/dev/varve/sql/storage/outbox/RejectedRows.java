package dev.varve.sql.storage.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.storage.row.Records;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A base's report of the changes of a synced table that it has set aside.
///
/// @param reason the error of one of them, or the empty string if there are none
public record RejectedRows(long count, String reason) {
  public static final RejectedRows NONE = new RejectedRows(0, "");
  private static final byte VERSION = 1;

  /// Returns null if there is nothing to store.
  byte @Nullable [] encode() {
    byte[] text = reason.getBytes(UTF_8);
    return count == 0
        ? null
        : ByteBuffer.allocate(9 + text.length).put(VERSION).putLong(count).put(text).array();
  }

  static RejectedRows decode(byte @Nullable [] stored) {
    if (stored == null) {
      return NONE;
    }
    ByteBuffer in = Records.open(stored, VERSION);
    return new RejectedRows(in.getLong(), UTF_8.decode(in).toString());
  }
}
