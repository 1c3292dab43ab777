package dev.varve.sql.wire;

import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/// The limits that a session's settings put on its pauses and transactions.
///
/// @threads [#startWaiting] and [#stopWaiting] on the connection's; the rest is safe
public final class Timeouts {
  private static final long WORKING = Long.MIN_VALUE;

  /// Since when the connection has been waiting for a request. A statement that waits for its
  /// client, to send data or to read rows, is working.
  private volatile long waitingSince = WORKING;

  /// The session's limit on that wait, and whether a transaction is open.
  private volatile long limitMillis;

  private volatile boolean inTransaction;

  /// Creates the state of a connection that is working.
  public Timeouts() {}

  /// Returns whether [#check] has anything to look for.
  public static boolean applyTo(Client client) {
    Settings settings = client.settings();
    return settings.get(SettingTable.IDLE_IN_TRANSACTION_TIMEOUT) > 0
        || settings.get(SettingTable.IDLE_SESSION_TIMEOUT) > 0
        || settings.get(SettingTable.TRANSACTION_TIMEOUT) > 0
        || client.hasListened();
  }

  /// Notes that the connection waits for input, which is a new request if it is `ready`.
  public void startWaiting(Client client, boolean ready) {
    if (!client.activity().isActive()) {
      inTransaction = client.activity().inTransaction();
      limitMillis =
          ready
              ? client
                  .settings()
                  .get(
                      inTransaction
                          ? SettingTable.IDLE_IN_TRANSACTION_TIMEOUT
                          : SettingTable.IDLE_SESSION_TIMEOUT)
              : 0;
      waitingSince = System.nanoTime();
    }
  }

  /// Notes that input has arrived.
  public void stopWaiting() {
    waitingSince = WORKING;
  }

  /// Returns how long the connection has waited at this `System.nanoTime`.
  public long idleNanos(long now) {
    long since = waitingSince;
    return since == WORKING ? 0 : now - since;
  }

  /// Terminates a session that has exceeded a limit. So it does with a broken one whose client only
  /// listens, and would not otherwise learn of that.
  public void check(Client client, long now) {
    Activity activity = client.activity();
    long idleMillis = TimeUnit.NANOSECONDS.toMillis(idleNanos(now));
    long idleMax = limitMillis;
    Instant start = activity.transactionStart();
    long transactionMax = client.settings().get(SettingTable.TRANSACTION_TIMEOUT);
    if (idleMax > 0 && idleMillis > idleMax) {
      activity.terminate(
          new SqlException(
              inTransaction
                  ? SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT
                  : SqlState.IDLE_SESSION_TIMEOUT,
              "the connection was idle for too long"));
    } else if (transactionMax > 0
        && start != null
        && start.plusMillis(transactionMax).isBefore(Instant.now())) {
      activity.terminate(
          new SqlException(
              SqlState.TRANSACTION_TIMEOUT, "the transaction exceeded transaction_timeout"));
    } else if (client.hasListened() && client.isBroken()) {
      activity.terminate(client.brokenReason());
    }
  }
}
