package dev.varve.server.socket;

import java.io.IOException;
import java.net.SocketOption;
import java.util.Map;
import jdk.net.ExtendedSocketOptions;

/// When TCP probes a silent peer, and after how many probes it gives up.
///
/// @param idleSeconds 0 leaves a value to the operating system, like the others
public record KeepAlive(int idleSeconds, int intervalSeconds, int probes) {
  private static final int SECONDS_MAX = 32_767;
  private static final int PROBES_MAX = 127;

  /// Sets an option of a socket.
  public interface Options {
    void set(SocketOption<Integer> option, Integer value) throws IOException;
  }

  /// As in Redis, a dead peer is detected after twice the idle time.
  public static KeepAlive after(long idleMillis) {
    int idle = Math.clamp(Math.ceilDiv(idleMillis, 1000), 0, SECONDS_MAX);
    return new KeepAlive(idle, Math.ceilDiv(idle, 3), idle == 0 ? 0 : 3);
  }

  /// Replaces the values that are given as positive.
  public KeepAlive with(int idle, int interval, int count) {
    return new KeepAlive(
        idle > 0 ? idle : idleSeconds,
        interval > 0 ? interval : intervalSeconds,
        count > 0 ? count : probes);
  }

  /// Configures a TCP socket, as far as the platform allows.
  public void applyTo(Options socket) {
    Map.of(
            ExtendedSocketOptions.TCP_KEEPIDLE,
            Math.min(idleSeconds, SECONDS_MAX),
            ExtendedSocketOptions.TCP_KEEPINTERVAL,
            Math.min(intervalSeconds, SECONDS_MAX),
            ExtendedSocketOptions.TCP_KEEPCOUNT,
            Math.min(probes, PROBES_MAX))
        .forEach(
            (option, value) -> {
              try {
                if (value > 0) {
                  socket.set(option, value);
                }
              } catch (IOException | UnsupportedOperationException _) {
                // The socket has closed, or the platform's own times apply.
              }
            });
  }
}
