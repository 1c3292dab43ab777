package dev.varve.sql.wire;

import dev.varve.sql.memory.LargeValues;
import java.util.function.LongConsumer;

/// Charges a connection's messages and portals to its buffers, or to its SQL session if they hold
/// [LargeValues].
final class RequestMemory implements LongConsumer {
  private final Host host;
  private final Client client;
  private long large;

  /// What the SQL session holds. It lags behind `large`, so that no other client can take the
  /// memory while a message becomes a portal.
  private long held;

  RequestMemory(Host host, Client client) {
    this.host = host;
    this.client = client;
  }

  @Override
  public void accept(long bytes) {
    long part =
        bytes >= LargeValues.BYTES_MIN && LargeValues.BYTES_MAX > 0 && !client.mayMove()
            ? bytes
            : Math.clamp(bytes, -large, 0);
    if (large + part > held) {
      client.hold(large + part - held);
      held = large + part;
    }
    large += part;
    host.charge(bytes - part);
  }

  /// Releases what the last message has freed.
  void settle() {
    if (held > large) {
      client.hold(large - held);
      held = large;
    }
  }
}
