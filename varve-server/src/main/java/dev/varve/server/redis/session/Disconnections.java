package dev.varve.server.redis.session;

import dev.varve.server.command.Texts;
import java.net.InetSocketAddress;

/// Logs the connections that the server closes for a limit. Beyond a rate, they are only counted in
/// a later line.
///
/// @threads safe
final class Disconnections {
  private static final System.Logger LOG = System.getLogger(Disconnections.class.getName());
  private static final int LINES_PER_SECOND = 50;

  private int lines;
  private long skipped;

  /// @param reason names the limit, and holds nothing that the client sent
  synchronized void report(InetSocketAddress client, String reason) {
    if (lines++ < LINES_PER_SECOND) {
      LOG.log(System.Logger.Level.WARNING, "Disconnected " + Texts.address(client) + ": " + reason);
    } else {
      skipped++;
    }
  }

  /// Starts the next second.
  synchronized void tick() {
    if (skipped > 0) {
      LOG.log(System.Logger.Level.WARNING, "Disconnected " + skipped + " more clients for limits");
    }
    lines = 0;
    skipped = 0;
  }
}
