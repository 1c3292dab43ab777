package dev.varve.server.pg;

import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.forward.ServedTunnel;
import dev.varve.server.socket.KeepAlive;
import dev.varve.server.socket.UnixSocket;
import dev.varve.server.sql.SqlClient;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Detects that the client of a connection is gone.
///
/// @threads [#toggleWriting] on the thread that writes, and [#isLost] on the listener's timer
final class Liveness {
  private final Socket socket;

  /// Odd during a write.
  private final AtomicLong writes = new AtomicLong();

  private long seenWrites;
  private long seenAt;
  private @Nullable KeepAlive applied;

  Liveness(Socket socket) {
    this.socket = socket;
  }

  /// Notes the start or the end of a write.
  void toggleWriting() {
    writes.incrementAndGet();
  }

  boolean isLost(SqlClient client, InterruptibleInput input, ServerConfig config, long now) {
    if (socket instanceof ServedTunnel) {
      return false; // The node with the client's connection watches it.
    }
    Settings settings = client.settings();
    KeepAlive wanted =
        KeepAlive.after(config.number(Setting.TCP_KEEPALIVE))
            .with(
                settings.get(SettingTable.KEEPALIVES_IDLE),
                settings.get(SettingTable.KEEPALIVES_INTERVAL),
                settings.get(SettingTable.KEEPALIVES_COUNT));
    if (!wanted.equals(applied) && !(socket instanceof UnixSocket)) {
      wanted.applyTo(socket::setOption);
      applied = wanted;
    }
    long count = writes.get();
    if (count != seenWrites) {
      seenWrites = count;
      seenAt = now;
    }
    if (count % 2 == 1 && exceeds(now - seenAt, settings.get(SettingTable.TCP_USER_TIMEOUT))) {
      return true;
    }
    return client.activity().isActive()
        && exceeds(now - seenAt, settings.get(SettingTable.CONNECTION_CHECK_INTERVAL))
        && input.hasEnded();
  }

  static boolean exceeds(long nanos, long limitMillis) {
    return limitMillis > 0 && TimeUnit.NANOSECONDS.toMillis(nanos) > limitMillis;
  }
}
