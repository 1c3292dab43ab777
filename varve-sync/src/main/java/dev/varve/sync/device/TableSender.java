package dev.varve.sync.device;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.PinAccess;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.RejectedRows;
import dev.varve.sql.type.Values;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Messages;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends the batches of one table.
///
/// @threads one at a time, except for [#status]
public final class TableSender extends Flow {
  /// An idle or waiting table reports its progress to the base this often.
  private static final long REPORT_NANOS = 10_000_000_000L;

  private static final int TOO_LARGE_ATTEMPTS = 5;

  static final String NEEDS_REPAIR =
      "the base was restored from before deletes that the device no longer remembers; run sync with"
          + " --check, and then --repair";

  private final String device;
  private Outbox outbox;
  private final BatchSize size;
  private final Parts parts = new Parts();
  private String baseName;
  private boolean staleNote;

  /// How often in a row the base has lacked the memory for a batch that is mostly one row.
  private int tooLarge;

  /// Whether the last failure needs no smaller batch.
  private boolean adapted;

  private @Nullable Greeting greeting;
  private long reported;
  private long reportedPending = -1;
  private long sent;

  private long bytes;

  /// The id of the rejected row that is tried next, and when the last ones were.
  private long retryFrom = Long.MIN_VALUE;

  private long retried = System.nanoTime();

  public TableSender(
      String device,
      String name,
      String baseName,
      int priority,
      Outbox outbox,
      long bytesPerSecond) {
    super(name, priority);
    this.device = device;
    this.baseName = baseName;
    this.outbox = outbox;
    size = new BatchSize(bytesPerSecond);
  }

  private synchronized <T> T locked(Supplier<T> action) {
    return action.get();
  }

  @Override
  synchronized boolean hasPins() {
    return outbox.hasPins();
  }

  @Override
  synchronized boolean isCompleteSince(long nanos) {
    return !outbox.isReplaced() && outbox.isCompleteSince(nanos);
  }

  @Override
  boolean isReportDue() {
    return greeting == null || System.nanoTime() - reported > REPORT_NANOS;
  }

  /// The next connection may reach a base that knows the session but has lost batches of it.
  @Override
  void disconnected() {
    greeting = null;
  }

  @SuppressWarnings("ReferenceEquality") // An unchanged table keeps its instance.
  @Override
  public boolean step(Link link, Outbox.Scope scope) throws SQLException {
    Greeting current = takeGreeting(link);
    Outbox.Batch batch = locked(() -> outbox.next(scope, size.bytes()));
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
      } else if (outbox.isOutdated()) {
        current = null;
      }
    }
    return current == null || current.source().table() != locked(outbox::table)
        ? greet(link)
        : current;
  }

  private Greeting greet(Link link) throws SQLException {
    Outbox.Source source = locked(outbox::source);
    Greeting fresh =
        Greeting.exchange(link, parts, device, source, locked(outbox::writer), source.generation());
    if (fresh.welcome().sweep()) {
      var _ = compare(link, fresh, Comparison.Mode.SWEEP);
      fresh =
          Greeting.exchange(
              link,
              parts,
              device,
              source,
              locked(outbox::writer),
              source.generation().settled(fresh.shape().identity()));
    }
    synchronized (this) {
      outbox.connected(fresh.welcome().position(), fresh.welcome().session());
      outbox.rejected(fresh.welcome().rejected());
    }
    baseName = fresh.shape().name();
    staleNote |= fresh.welcome().noted();
    reported = System.nanoTime() - 2 * REPORT_NANOS;
    return fresh;
  }

  @Override
  Differences compare(Link link, Comparison.Mode mode) throws SQLException {
    // The base's column types and its history may have changed since the last greeting.
    greeting = null;
    Differences found = compare(link, takeGreeting(link), mode);
    if (mode == Comparison.Mode.REPAIR) {
      synchronized (this) {
        outbox.repaired();
      }
    }
    return found;
  }

  private Differences compare(Link link, Greeting current, Comparison.Mode mode)
      throws SQLException {
    Outbox.Source source = current.source();
    return new Comparison(link, current, outbox.rows(source), mode, keys -> resend(source, keys))
        .run(name);
  }

  private synchronized void resend(Outbox.Source source, List<byte[]> keys) {
    outbox.resend(source, keys);
  }

  @Override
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

  @Override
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
    long session = current.welcome().session();
    List<Outbox.Change> changes = new ArrayList<>(batch.changes());
    // A batch ends with the row that fills it.
    Outbox.Change last = changes.isEmpty() ? null : changes.getLast();
    boolean large =
        last != null && !last.deleted() && Values.sizeOfAll(last.row()) > Messages.BATCH_BYTES_MAX;
    if (large && last != null && tooLarge >= TOO_LARGE_ATTEMPTS) {
      changes.set(
          changes.size() - 1,
          new Outbox.Change(Outbox.Action.SET_ASIDE, last.syncId(), last.firstTime(), last.row()));
    }
    long start = System.nanoTime();
    byte[] reply;
    try {
      reply =
          parts.call(
              link,
              current.shape(),
              Messages.BATCH,
              Messages.rows(current.shape(), session, batch, changes));
    } catch (SQLException e) {
      size.halve();
      if (Failure.ofBase(e).tooLarge()) {
        adapted =
            (String.valueOf(e.getMessage()).contains("max-request") && parts.shrink())
                || (large && tooLarge++ < TOO_LARGE_ATTEMPTS);
      }
      throw e;
    }
    tooLarge = large ? 0 : tooLarge;
    reported = System.nanoTime();
    reportedPending = batch.progress().pending();
    size.took(reported - start, batch.more() && !batch.changes().isEmpty());
    synchronized (this) {
      sent += batch.changes().size();

      bytes += parts.sentBytes;
      outbox.delivered();
      outbox.rejected(Messages.readRejected(Messages.openReply(reply)));
    }
  }

  @Override
  boolean shrink() {
    boolean done = adapted;
    adapted = false;
    if (done) {
      return true;
    }
    var _ = parts.shrink();
    return size.shrink();
  }

  @Override
  String baseName() {
    return baseName;
  }

  @Override
  synchronized List<PinAccess.Range> pins() {
    return outbox.pins();
  }

  @Override
  synchronized String rejection() {
    RejectedRows rows = outbox.rejected();
    return rows.count() > 0
        ? "rejected rows: " + rows.reason()
        : outbox.needsRepair() ? NEEDS_REPAIR : "";
  }

  synchronized boolean needsRepair() {
    return outbox.needsRepair();
  }

  synchronized long takeLosses() {
    return outbox.takeLosses();
  }

  @Override
  boolean takeStaleNote() {
    boolean stale = staleNote;
    staleNote = false;
    return stale;
  }

  /// Returns whether the base knows that nothing is waiting.
  boolean isIdle() {
    return greeting != null && failure == null && !behind && reportedPending == 0;
  }

  synchronized void writeIdle(Bytes.Out out) {
    out.text(baseName)
        .number(requireNonNull(greeting).welcome().session())
        .number(Math.clamp(outbox.lag().toMillis(), 0, Messages.COUNT_MAX));
  }

  void reportedIdle() {
    reported = System.nanoTime();
  }

  @Override
  synchronized long delivered() {
    return sent;
  }

  @Override
  synchronized TableProgress status(@Nullable Failure ofLink) {
    Failure known = ofLink != null ? ofLink : failure;
    String problem = known != null ? known.message() : needsRepair() ? NEEDS_REPAIR : null;
    try {
      return new TableProgress(
          name, sent, bytes, outbox.progress(), problem, outbox.rejected(), false);
    } catch (RuntimeException e) {
      Outbox.Progress unknown = new Outbox.Progress(0, 0, Duration.ZERO);
      return new TableProgress(
          name, sent, bytes, unknown, Failure.ofDevice(e).message(), RejectedRows.NONE, false);
    }
  }

  @Override
  synchronized void flush() {
    try {
      outbox.flush();
    } catch (RuntimeException _) {
      // The next greeting learns from the base that the batch has arrived.
    }
  }

  @Override
  public synchronized void close() {
    flush();
    outbox.close();
  }
}
