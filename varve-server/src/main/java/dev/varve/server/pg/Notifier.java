package dev.varve.server.pg;

import dev.varve.server.sql.SqlClient;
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

  private final SqlClient client;
  private final MessageWriter out;
  private final Executor workers;
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /// Whether the connection's thread leaves the output alone. This object's monitor guards it.
  private boolean idle;

  Notifier(SqlClient client, MessageWriter out, Executor workers) {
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

  /// Waits for the client's next message, and sends notifications meanwhile.
  void awaitClient(MessageReader in) throws IOException {
    in.release();
    client.onNotification(this::wake);
    synchronized (this) {
      idle = true;
      send();
      out.flush();
    }
    try {
      var _ = in.peek();
    } finally {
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
