package dev.varve.sql.wire;

import dev.varve.sql.txn.Notification;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/// Sends notifications to a connection between its transactions. While the connection's thread
/// waits for the client, another thread does that.
final class Notifier {
  private static final System.Logger LOG = System.getLogger(Notifier.class.getName());
  private static final int BATCH = 256;

  private final Client client;
  private final MessageWriter out;
  private final Executor workers;
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /// Whether the connection's thread leaves the output alone. That thread changes it under this
  /// object's monitor.
  private boolean idle;

  Notifier(Client client, MessageWriter out, Executor workers) {
    this.client = client;
    this.out = out;
    this.workers = workers;
  }

  /// Adds the messages that have arrived to the output.
  void send() throws IOException {
    List<Notification> batch;
    do {
      batch = client.takeNotifications(BATCH);
      for (Notification each : batch) {
        out.begin('A').int32(each.sender()).string(each.channel()).string(each.payload()).end();
        out.flushIfFull();
      }
    } while (batch.size() == BATCH);
  }

  /// Has a worker send the notifications that arrive before [#stopIdling].
  void startIdling() throws IOException {
    client.onNotification(this::wake);
    synchronized (this) {
      idle = true;
      send();
      out.flush();
    }
  }

  /// Gives the output back to the connection's thread.
  void stopIdling() {
    if (idle) {
      synchronized (this) {
        idle = false;
      }
    }
  }

  private void wake() {
    if (scheduled.compareAndSet(false, true)) {
      try {
        workers.execute(this::push);
      } catch (RejectedExecutionException _) {
        // The server is stopping.
      }
    }
  }

  private synchronized void push() {
    scheduled.set(false);
    try {
      if (idle) {
        send();
        out.flush();
      }
    } catch (IOException | RuntimeException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot send a notification", e);
      client
          .activity()
          .terminate(new SqlException(SqlState.ADMIN_SHUTDOWN, "a notification could not be sent"));
    }
  }
}
