package dev.varve.sync.subscription;

import dev.varve.sql.catalog.Subscription;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.SubscriberSession;
import dev.varve.sql.storage.changes.Subscriber;
import dev.varve.sql.storage.changes.SubscriptionProgress;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.InputStream;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Copies a subscription's new tables, on a connection of its own. A table whose copy fails is
/// tried again later, and the others receive their changes meanwhile.
///
/// The stream pauses during a copy, so the copy's snapshot is never behind it. Retries therefore
/// take at most a tenth of the time.
///
/// @threads the worker's, except for [#abort]
final class Copier {
  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /// The first error of the last round, or null if all tables are copied.
  @Nullable String error;

  private final Subscription subscription;
  private final SubscriberSession local;
  private final Subscriber.Status status;
  private final Runnable check;
  private Map<Integer, Long> starts = Map.of();
  private volatile @Nullable Publisher publisher;
  private long snapshot;
  private long due;
  private long pauseNanos = TimeUnit.MILLISECONDS.toNanos(50);

  /// How long a retry waits for the publisher's open transactions. It doubles when it runs out.
  private long patienceNanos = TimeUnit.SECONDS.toNanos(1);

  /// @param check throws if the subscription must stop
  Copier(
      Subscription subscription,
      SubscriberSession local,
      Subscriber.Status status,
      Runnable check) {
    this.subscription = subscription;
    this.local = local;
    this.status = status;
    this.check = check;
  }

  /// Returns whether a table has been copied, and its copy lacks the commit at a position.
  boolean needs(Table table, long position) {
    long start = starts.getOrDefault(table.id(), SubscriptionProgress.UNCOPIED);
    return start != SubscriptionProgress.UNCOPIED && position >= start;
  }

  boolean isRetryDue() {
    return error != null && System.nanoTime() - due >= 0;
  }

  /// Tries each table that has yet to be copied. No local transaction may be open.
  void run() {
    long began = System.nanoTime();
    String first = null;
    for (Map.Entry<Integer, Long> start : local.read(SubscriptionProgress::starts).entrySet()) {
      Table table = local.session.schema().findTable(start.getKey());
      if (table != null && start.getValue() == SubscriptionProgress.UNCOPIED) {
        String failure = tryCopy(table);
        first = first == null ? failure : first;
      }
    }
    Optional.ofNullable(publisher).ifPresent(Publisher::close);
    publisher = null;
    status.copying = 0;
    starts = local.read(SubscriptionProgress::starts);
    if (first != null && !first.equals(status.error)) {
      Worker.warn("The " + subscription + " " + first);
      status.error = first;
    }
    error = first;
    pauseNanos = Math.min(PAUSE_NANOS_MAX, 2 * pauseNanos);
    long now = System.nanoTime();
    due = now + Math.max(pauseNanos, 9 * (now - began));
  }

  /// Returns the error, or null.
  private @Nullable String tryCopy(Table table) {
    status.copying = table.id();
    try {
      copy(table);
      return null;
    } catch (SQLException | SqlException e) {
      check.run();
      SqlException failure =
          e instanceof SQLException remote ? Publisher.failure(remote) : (SqlException) e;
      if (subscription.is(Subscription.Option.DISABLE_ON_ERROR) && Worker.isRejection(failure)) {
        throw failure;
      }
      abort();
      publisher = null;
      local.session.rollback();
      status.copyErrors.incrementAndGet();
      return "cannot copy table " + Names.quote(table.name()) + ": " + failure.reasonAndDetail();
    }
  }

  private void copy(Table table) throws SQLException {
    Publisher from = publisher;
    if (from == null) {
      publisher = from = new Publisher(subscription);
      long began = System.nanoTime();
      snapshot = from.open(() -> awaitSnapshot(began), from::beginSnapshot);
    }
    Publisher.Source source =
        from.describe(new Name(local.session.schema().schemaName(table), table.name(), -1));
    List<String> columns = TargetTable.assignable(table, source.columns());
    String copy =
        "COPY %s (%s) FROM STDIN".formatted(Quoting.table(source.name()), Quoting.names(columns));
    InputStream rows = from.copy(source, columns);
    local.begin();
    local.change(table, () -> local.session.copyFrom(copy, rows));
    local.commit(progress -> progress.start(table.id(), snapshot));
  }

  private void awaitSnapshot(long began) {
    check.run();
    if (error != null && System.nanoTime() - began > patienceNanos) {
      patienceNanos *= 2;
      throw new SqlException(
          SqlState.QUERY_CANCELED,
          "the publisher has given no snapshot in time; it may be waiting for an open transaction");
    }
  }

  /// Makes the running copy fail.
  void abort() {
    Optional.ofNullable(publisher).ifPresent(Publisher::abort);
  }
}
