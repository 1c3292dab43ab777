package dev.varve.sync;

import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.RejectedRows;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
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
  private Outbox outbox;
  private long batchBytes;
  private long batchBytesMax = BATCH_BYTES_MAX;
  private @Nullable Greeting greeting;
  private long reported;
  private long reportedPending = -1;
  private long sent;
  private long bytes;

  /// The id of the rejected row that is tried next, and when the last ones were.
  private long retryFrom = Long.MIN_VALUE;

  private long retried = System.nanoTime();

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
    return !outbox.isReplaced() && outbox.isCompleteSince(nanos);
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
    Greeting current = takeGreeting(link);
    Outbox.Batch batch = locked(() -> outbox.next(scope, batchBytes));
    if (batch.table() != current.source().table()) {
      return true;
    }
    boolean drained = batch.progress().pending() == 0 && reportedPending != 0 && !batch.more();
    if (batch.token() != 0 || drained || System.nanoTime() - reported > REPORT_NANOS) {
      send(link, current, batch);
    } else {
      synchronized (this) {
        outbox.delivered();
      }
    }
    if (scope == Outbox.Scope.ALL && !batch.more() && System.nanoTime() - retried > REPORT_NANOS) {
      retry(link, current);
    }
    greeting = current;
    return batch.more();
  }

  /// Returns a valid greeting, which the caller puts back once it has succeeded. Until then the
  /// outcome of a batch may be unknown, and only another greeting reveals it.
  @SuppressWarnings("ReferenceEquality") // An unchanged table keeps its instance.
  private Greeting takeGreeting(Link link) throws SQLException {
    Greeting current = greeting;
    greeting = null;
    synchronized (this) {
      if (outbox.isReplaced()) {
        flush();
        outbox = outbox.successor();
        current = null;
      }
    }
    return current == null || current.source().table() != locked(outbox::table)
        ? greet(link)
        : current;
  }

  private Greeting greet(Link link) throws SQLException {
    Outbox.Source source = locked(outbox::source);
    Greeting fresh = Greeting.exchange(link, device, source, source.generation());
    if (fresh.welcome().sweep()) {
      var _ = compare(link, fresh, Comparison.Mode.SWEEP);
      fresh = Greeting.exchange(link, device, source, source.generation().settled());
    }
    synchronized (this) {
      outbox.connected(fresh.welcome().position());
      outbox.rejected(fresh.welcome().rejected());
    }
    reported = System.nanoTime() - 2 * REPORT_NANOS;
    return fresh;
  }

  /// Compares the table with the base's. After a repair, rows may be waiting to be sent.
  TableCheck compare(Link link, Comparison.Mode mode) throws SQLException {
    // The base's column types and its history may have changed since the last greeting.
    greeting = null;
    return compare(link, takeGreeting(link), mode);
  }

  private TableCheck compare(Link link, Greeting current, Comparison.Mode mode)
      throws SQLException {
    Outbox.Source source = current.source();
    return new Comparison(link, current, outbox.rows(source), mode, keys -> resend(source, keys))
        .run(name);
  }

  private synchronized void resend(Outbox.Source source, List<byte[]> keys) {
    outbox.resend(source, keys);
  }

  /// Has the base try each rejected row again.
  void retryRejected(Link link) throws SQLException {
    if (rejected() > 0) {
      Greeting current = takeGreeting(link);
      retryFrom = Long.MIN_VALUE;
      do {
        retry(link, current);
      } while (retryFrom != Long.MIN_VALUE);
      greeting = current;
    }
  }

  synchronized long rejected() {
    return outbox.rejected().count();
  }

  private void retry(Link link, Greeting current) throws SQLException {
    retried = System.nanoTime();
    if (rejected() == 0) {
      retryFrom = Long.MIN_VALUE;
      return;
    }
    Bytes.Out body = Messages.request(current.shape(), current.welcome().session());
    body.number(current.source().origin()).number(retryFrom);
    Bytes.In reply = Messages.openReply(link.call(Messages.seal(Messages.RETRY, body)));
    synchronized (this) {
      outbox.rejected(Messages.readRejected(reply));
    }
    retryFrom = reply.number();
  }

  private void send(Link link, Greeting current, Outbox.Batch batch) throws SQLException {
    byte[] message = Messages.batch(current.shape(), current.welcome().session(), batch);
    long start = System.nanoTime();
    byte[] reply;
    try {
      reply = link.call(message);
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
      outbox.delivered();
      outbox.rejected(Messages.readRejected(Messages.openReply(reply)));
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
      RejectedRows rejected = outbox.rejected();
      return new TableStatus(
          name,
          sent,
          bytes,
          progress.pending(),
          progress.lost(),
          progress.lag(),
          problem,
          rejected.count(),
          rejected.count() == 0 ? null : rejected.reason());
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
