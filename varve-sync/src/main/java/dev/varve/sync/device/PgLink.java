package dev.varve.sync.device;

import dev.varve.sql.monitor.PeriodicTask;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reaches a server, or the leader of a cluster, through the PostgreSQL protocol.
public final class PgLink implements Link {
  /// A base may be building an index, so the wait for a reply grows up to this.
  private static final int REPLY_MILLIS_MAX = 3_600_000;

  private final String url;
  private final Properties properties;
  private final String id = UUID.randomUUID().toString();
  private final PacedSockets.Pace pace;
  private final int timeoutMillis;
  private final ScheduledExecutorService watchdog =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("varve-sync-watchdog").factory());
  private @Nullable Connection connection;
  private int replyMillis;

  @SuppressWarnings("FutureReturnValueIgnored")
  public PgLink(String url, Properties login, PacedSockets.Pace pace, Duration timeout) {
    this.url = url;
    properties = login;
    timeoutMillis = (int) Math.min(timeout.toMillis(), REPLY_MILLIS_MAX);
    replyMillis = timeoutMillis;
    this.pace = pace;
    PacedSockets.OPEN.put(id, pace);
    String seconds = Long.toString(Math.clamp(timeout.toSeconds(), 1, 10));
    properties.setProperty("connectTimeout", seconds);
    properties.setProperty("socketTimeout", Long.toString(Math.max(1, timeoutMillis / 1000)));
    properties.setProperty("sslResponseTimeout", Integer.toString(timeoutMillis));
    properties.setProperty("socketFactory", PacedSockets.class.getName());
    properties.setProperty("socketFactoryArg", id);
    properties.setProperty("ApplicationName", "varve sync");
    properties.setProperty("assumeMinServerVersion", "15");
    // The first replies would otherwise come as text, at twice the size.
    properties.setProperty("prepareThreshold", "-1");
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("hostRecheckSeconds", "0");
    properties.setProperty("targetServerType", url.contains(",") ? "primary" : "any");
    watchdog.scheduleWithFixedDelay(
        new PeriodicTask(() -> pace.abortIfStalled(timeout.toNanos())), 1, 1, TimeUnit.SECONDS);
  }

  @Override
  public byte[] call(byte[] message) throws SQLException {
    if (connection == null) {
      connection = DriverManager.getConnection(url, properties);
    }
    connection.setNetworkTimeout(Runnable::run, replyMillis);
    long start = System.nanoTime();
    try (PreparedStatement statement = connection.prepareStatement("SELECT sync_receive(?)")) {
      statement.setBytes(1, message);
      try (ResultSet reply = statement.executeQuery()) {
        if (!reply.next()) {
          throw new SQLException("the base sent no reply", "08P01");
        }
        replyMillis = Math.max(timeoutMillis, replyMillis - replyMillis / 8);
        return reply.getBytes(1);
      }
    } catch (SQLException e) {
      if (System.nanoTime() - start >= replyMillis * 1_000_000L) {
        replyMillis = Math.min(REPLY_MILLIS_MAX, 2 * replyMillis);
      }
      throw e;
    }
  }

  @Override
  public void disconnect() {
    Connection old = connection;
    connection = null;
    try {
      if (old != null) {
        old.close();
      }
    } catch (SQLException _) {
      pace.abort();
    }
  }

  @Override
  public void close() {
    pace.close();
    watchdog.shutdown();
    PacedSockets.OPEN.remove(id);
  }
}
