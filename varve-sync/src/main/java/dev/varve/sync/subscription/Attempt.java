package dev.varve.sync.subscription;

import dev.varve.sql.catalog.Subscription;
import dev.varve.sql.catalog.Subscription.Option;
import dev.varve.sql.session.SubscriberSession;
import dev.varve.sql.storage.changes.PgOutput;
import dev.varve.sql.storage.changes.Subscriber;
import dev.varve.sql.storage.changes.SubscriptionProgress;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.time.DateTimes;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.postgresql.copy.CopyDual;

/// Follows a publisher for as long as one connection lasts: copies the new tables, and then
/// streams.
///
/// Transactions that have arrived share one local commit, which also stores their position. The
/// publisher learns only of stored positions.
///
/// @threads the worker's, except for [#stop]
final class Attempt implements AutoCloseable {
  private static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

  final Subscription subscription;
  volatile boolean stopped;

  /// Whether the publisher has another history, so that no retry may follow.
  boolean diverged;

  /// The position of the commit whose changes are being applied, or 0.
  private long transaction;

  /// The number of transactions since the last local commit, and the position of the last one.
  int batched;

  long lastTransaction;

  private final SubscriberSession local;
  private final Publisher publisher;
  private final Copier copier;
  private final Subscriber.Status status;
  private final long skipped;
  private long received;
  private long stored;
  private long reportedAt;

  Attempt(Subscription subscription, SubscriberSession local, Subscriber.Status status) {
    this.subscription = subscription;
    this.local = local;
    this.status = status;
    publisher = new Publisher(subscription);
    copier = new Copier(subscription, local, status, this::check);
    skipped = Lsn.parse(subscription.get(Option.SKIP_LSN));
  }

  /// Ends only with an exception.
  ///
  /// @param failed the position up to which each transaction commits alone, since one of them has
  ///   failed
  void run(long failed) throws SQLException {
    if (local.read(SubscriptionProgress::isCopy)) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "this store is a restored or plain copy, and would take the changes of its original. If"
              + " it replaces the original, run ALTER SUBSCRIPTION "
              + Quoting.name(subscription.name())
              + " ENABLE");
    }
    long confirmed = publisher.open(this::check, publisher::confirmed);
    status.pid = local.session.activity().pid();
    SubscriptionProgress.Applied applied = local.read(SubscriptionProgress::applied);
    if (confirmed < 0) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT, "its replication slot does not exist on the publisher");
    }
    if (confirmed > applied.position()
        && applied.slot().equals(subscription.get(Option.SLOT_NAME))) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "its slot is at %s, but changes were applied only up to %s: something else has read the slot, or this store was restored; subscribe again"
              .formatted(Lsn.text(confirmed), Lsn.text(applied.position())));
    }
    long end = publisher.end();
    // Once the publisher's log has grown past the position, nothing would reveal the gap.
    diverged = end < applied.position();
    if (diverged) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "changes were applied up to %s, but the publisher's log ends at %s: it was restored or replaced; subscribe again"
              .formatted(Lsn.text(applied.position()), Lsn.text(end)));
    }
    copier.run();
    status.received = received = stored = Math.max(applied.position(), confirmed);
    follow(publisher.stream(stored), failed);
  }

  private void follow(CopyDual stream, long failed) throws SQLException {
    Applier applier = new Applier(local, status, copier);
    report(stream);
    long batchStart = System.nanoTime();
    while (stream.isActive()) {
      check();
      boolean idle = transaction == 0 && received == stored;
      if (idle && copier.isRetryDue()) {
        copier.run();
        status.error = copier.error;
      }
      byte[] message = stream.readFromCopy(transaction != 0 || (idle && copier.error == null));
      if (idle && message == null) {
        LockSupport.parkNanos(BATCH_NANOS / 10);
      }
      long now = System.nanoTime();
      batchStart = batched == 0 && received == stored ? now : batchStart;
      Event event = message == null ? null : Event.parse(message);
      if (event != null) {
        handle(event, applier);
      }
      boolean due =
          message == null
              || now - batchStart > BATCH_NANOS
              || (batched > 0 && lastTransaction <= failed);
      if (transaction == 0 && received > stored && due) {
        commit(stream);
      } else if (now - reportedAt > REPORT_NANOS
          || (event instanceof Event.Keepalive alive && alive.wantsReply())) {
        report(stream);
      }
      if (stored > failed) {
        status.error = copier.error;
      }
    }
    throw new SQLException("it has ended the stream");
  }

  private void handle(Event event, Applier applier) {
    boolean skips = transaction != 0 && transaction == skipped;
    switch (event) {
      case Event.Keepalive alive ->
          received = transaction == 0 ? Math.max(received, alive.position()) : received;
      case Event.Begin begin -> {
        transaction = lastTransaction = begin.position();
        batched++;
      }
      case Event.Commit commit -> {
        transaction = 0;
        received = commit.end();
      }
      case Event.Relation relation -> applier.describe(relation);
      case Event.Change _, Event.Truncate _ when skips -> {}
      case Event.Change change -> applier.change(change, transaction);
      case Event.Truncate truncate -> applier.truncate(truncate, transaction);
    }
    status.received = received;
  }

  private void commit(CopyDual stream) throws SQLException {
    boolean empty = batched == 0;
    local.commit(progress -> progress.advance(received));
    stored = received;
    batched = 0;
    report(stream);
    if (empty) {
      // The publisher's other tables must not cause a commit here for each of theirs.
      LockSupport.parkNanos(BATCH_NANOS);
    }
  }

  private void report(CopyDual stream) throws SQLException {
    Instant now = Instant.now().truncatedTo(ChronoUnit.MICROS);
    byte[] message =
        ByteBuffer.allocate(34)
            .put((byte) 'r')
            .putLong(received)
            .putLong(stored)
            .putLong(stored)
            .putLong(DateTimes.micros(now) - PgOutput.EPOCH_MICROS)
            .array();
    stream.writeToCopy(message, 0, message.length);
    stream.flushCopy();
    reportedAt = System.nanoTime();
    status.confirmed = stored;
    status.confirmedAt = now;
  }

  private void check() {
    if (stopped || local.session.isClosed()) {
      throw new SqlException(SqlState.ADMIN_SHUTDOWN, "its session was ended");
    }
  }

  /// Asks [#run] to end. A statement that starts just now needs another call.
  void stop() {
    stopped = true;
    local.session.cancel();
    publisher.abort();
    copier.abort();
  }

  @Override
  public void close() {
    status.pid = 0;
    publisher.abort();
    copier.abort();
    local.close();
  }
}
