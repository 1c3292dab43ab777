package dev.varve.sync;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.Outbox;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends the batches of one table, and sizes them for the link.
///
/// @threads one at a time, except for [#status]
final class TableSender {
  private static final long BATCH_BYTES_MIN = 1 << 10;
  private static final long BATCH_BYTES_START = 64 << 10;

  /// A row counts as 32 bytes or more, so this also keeps a batch below [Messages#ROWS_MAX].
  private static final long BATCH_BYTES_MAX = 1 << 20;

  /// A batch should take less than this, so that a pinned or urgent row never waits for long.
  private static final long BATCH_NANOS = 2_000_000_000L;

  /// An idle or waiting table reports its progress to the base this often.
  private static final long REPORT_NANOS = 10_000_000_000L;

  final String name;
  final int priority;

  /// When the table is to be looked at next, as a [System#nanoTime].
  long due = System.nanoTime();

  /// Whether the last batch left more to send.
  boolean behind = true;

  int failures;
  volatile @Nullable Failure failure;

  private final String device;
  private final Outbox outbox;
  private long batchBytes;
  private long batchBytesMax = BATCH_BYTES_MAX;
  private @Nullable Greeting greeting;
  private long reported;
  private long reportedPending = -1;
  private long sent;
  private long bytes;

  private record Greeting(Table table, Shape shape, long session) {}

  TableSender(String device, String name, int priority, Outbox outbox, long bytesPerSecond) {
    this.device = device;
    this.name = name;
    this.priority = priority;
    this.outbox = outbox;
    batchBytes =
        bytesPerSecond == 0
            ? BATCH_BYTES_START
            : Math.clamp(bytesPerSecond, BATCH_BYTES_MIN, BATCH_BYTES_START);
  }

  private synchronized <T> T locked(Supplier<T> action) {
    return action.get();
  }

  synchronized boolean hasPins() {
    return outbox.hasPins();
  }

  synchronized boolean isCompleteSince(long nanos) {
    return outbox.isCompleteSince(nanos);
  }

  boolean isReportDue() {
    return greeting == null || System.nanoTime() - reported > REPORT_NANOS;
  }

  /// The next connection may reach a base that knows the session but has lost batches of it.
  void disconnected() {
    greeting = null;
  }

  /// Sends the next batch of a scope, if there is one, and returns whether more may follow.
  @SuppressWarnings("ReferenceEquality") // An unchanged table keeps its instance.
  boolean step(Link link, Outbox.Scope scope) throws SQLException {
    Greeting current = greeting;
    // Until this returns, the outcome of a batch may be unknown, and only a greeting reveals it.
    greeting = null;
    if (current == null || current.table != locked(outbox::table)) {
      current = greet(link);
    }
    Outbox.Batch batch = locked(() -> outbox.next(scope, batchBytes));
    if (batch.table() != current.table) {
      return true;
    }
    boolean drained = batch.progress().pending() == 0 && reportedPending != 0 && !batch.more();
    if (batch.token() != 0 || drained || System.nanoTime() - reported > REPORT_NANOS) {
      send(link, current, batch);
    }
    synchronized (this) {
      outbox.delivered();
    }
    greeting = current;
    return batch.more();
  }

  private Greeting greet(Link link) throws SQLException {
    Table table = locked(outbox::table);
    Shape shape = Shape.of(device, locked(outbox::schemaName), table);
    Messages.Welcome welcome = Messages.Welcome.decode(link.call(Messages.hello(shape, table)));
    synchronized (this) {
      outbox.connected(welcome.position());
    }
    reported = System.nanoTime() - 2 * REPORT_NANOS;
    return new Greeting(table, shape, welcome.session());
  }

  private void send(Link link, Greeting current, Outbox.Batch batch) throws SQLException {
    byte[] message = Messages.batch(current.shape, current.session, batch);
    long start = System.nanoTime();
    try {
      var _ = link.call(message);
    } catch (SQLException e) {
      batchBytes = Math.max(BATCH_BYTES_MIN, batchBytes / 2);
      throw e;
    }
    reported = System.nanoTime();
    reportedPending = batch.progress().pending();
    if (reported - start > 2 * BATCH_NANOS) {
      batchBytes = Math.max(BATCH_BYTES_MIN, batchBytes / 2);
    } else if (batch.more() && !batch.changes().isEmpty() && reported - start < BATCH_NANOS) {
      batchBytes = Math.min(batchBytesMax, 2 * batchBytes);
    }
    synchronized (this) {
      sent += batch.changes().size();
      bytes += message.length;
    }
  }

  /// Keeps later batches below the size that has failed. Returns false if they cannot shrink.
  boolean shrink() {
    boolean possible = batchBytesMax > BATCH_BYTES_MIN;
    batchBytesMax = Math.max(BATCH_BYTES_MIN, Math.min(batchBytes, batchBytesMax / 2));
    batchBytes = Math.min(batchBytes, batchBytesMax);
    return possible;
  }

  synchronized long delivered() {
    return sent;
  }

  synchronized TableStatus status(@Nullable Failure ofLink) {
    Failure known = ofLink != null ? ofLink : failure;
    String problem = known == null ? null : known.message();
    try {
      Outbox.Progress progress = outbox.progress();
      return new TableStatus(
          name, sent, bytes, progress.pending(), progress.lost(), progress.lag(), problem);
    } catch (RuntimeException e) {
      return new TableStatus(name, sent, bytes, 0, 0, Duration.ZERO, Failure.ofDevice(e).message());
    }
  }

  synchronized void flush() {
    try {
      outbox.flush();
    } catch (RuntimeException _) {
      // The next greeting learns from the base that the batch has arrived.
    }
  }

  synchronized void close() {
    flush();
    outbox.close();
  }
}
