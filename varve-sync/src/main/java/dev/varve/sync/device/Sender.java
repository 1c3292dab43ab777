package dev.varve.sync.device;

import dev.varve.kv.StoreClosedException;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.type.SqlException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Decides which table sends or receives next, and when to try again after a failure.
///
/// Pinned rows of any table go first. Otherwise a table sends only while none of a higher priority
/// is behind, and equal ones take turns.
///
/// @threads one at a time
final class Sender {
  static final System.Logger LOG = System.getLogger("dev.varve.sync.Sync");
  private static final long RETRY_NANOS_MIN = 50_000_000L;
  private static final long RETRY_NANOS_MAX = 10_000_000_000L;

  /// A server locks out a user after a few failed logins in a minute.
  private static final long LASTING_RETRY_NANOS = 30_000_000_000L;

  volatile List<Flow> tables;
  final Discovery discovery;
  private final Reporter reporter;
  private long discovered = System.nanoTime();
  volatile @Nullable Failure linkFailure;
  volatile boolean closed;

  /// Whether changes of a problem are logged.
  boolean logs;

  /// The number of steps that have moved a table on.
  long advances;

  private final Link link;
  private final long intervalNanos;
  private long linkDue = System.nanoTime();
  private int linkFailures;

  Sender(Link link, String device, List<Flow> tables, Discovery discovery, long intervalNanos) {
    this.link = link;
    this.tables = tables;
    this.discovery = discovery;
    reporter = new Reporter(device);
    this.intervalNanos = intervalNanos;
    discover();
  }

  /// Follows the tables that match patterns.
  void discover() {
    discovered = System.nanoTime();
    tables =
        discovery.update(tables).stream()
            .sorted(Comparator.comparingInt((Flow t) -> t.priority).reversed())
            .toList();
    discovery.problems.forEach((table, problem) -> reporter.observe(table, problem, List.of()));
  }

  /// Reports idle tables, errors and pins when that is due, or with `now` at once.
  void tellBase(boolean now) {
    try {
      if (linkFailure == null && !closed) {
        reporter.send(link, tables, now);
      }
    } catch (SQLException | SqlException _) {
      // The next table connects again, and reports the failure.
      disconnect();
    }
  }

  private void disconnect() {
    link.disconnect();
    tables.forEach(Flow::disconnected);
    reporter.disconnected();
  }

  /// Makes every table due, and forgets failures.
  void hurry() {
    linkDue = System.nanoTime();
    linkFailure = null;
    for (Flow table : tables) {
      table.hurry(linkDue);
    }
  }

  /// Sends at most one batch of rows, and returns the nanoseconds until there is more to do.
  long step() {
    if (!closed && System.nanoTime() - discovered >= intervalNanos) {
      discover();
    }
    return Math.min(step(tables), intervalNanos);
  }

  /// Like [#step()], for some of the tables.
  long step(List<Flow> chosen) {
    long now = System.nanoTime();
    if (linkDue - now > 0) {
      return linkDue - now;
    }
    Flow next = null;
    long wait = Long.MAX_VALUE;
    for (Flow table : chosen) {
      wait = Math.min(wait, table.due - now);
      if (table.due - now <= 0
          && (next == null || (table.priority == next.priority && table.due - next.due < 0))) {
        next = table;
      }
    }
    if (next == null) {
      return wait;
    }
    if (next.behind && sendsFirst(next)) {
      return 0;
    }
    tellBase(false);
    boolean more = attempt(next, Outbox.Scope.ALL);
    if (linkFailure == null) {
      reporter.observe(next);
    }
    if (next.failure == null && linkFailure == null) {
      next.behind = more;
      next.due = System.nanoTime() + (more ? 0 : Math.max(intervalNanos, next.restNanos()));
    }
    return 0;
  }

  /// While a table is behind, the others still send their pinned rows and report their progress.
  /// Returns whether `next` has to wait.
  private boolean sendsFirst(Flow next) {
    for (Flow table : tables) {
      if (table.failure != null && table.due - System.nanoTime() > 0) {
        continue;
      }
      if (table.hasPins() && attempt(table, Outbox.Scope.PINNED)) {
        return true;
      }
      if (linkDue - System.nanoTime() <= 0 && table != next && table.isReportDue()) {
        var _ = attempt(table, Outbox.Scope.NONE);
      }
      if (linkDue - System.nanoTime() > 0) {
        return true;
      }
    }
    return next.due - System.nanoTime() > 0;
  }

  /// Returns whether the step succeeded and left more to send.
  private boolean attempt(Flow table, Outbox.Scope scope) {
    Failure failure;
    try {
      long before = table.delivered();
      boolean awaited = table.isAwaited();
      boolean more = table.step(link, scope);
      advances += awaited && (more || table.delivered() > before) ? 1 : 0;
      report("the base", linkFailure, null);
      linkFailure = null;
      // A table whose rows are rejected can still report its progress.
      if (scope == Outbox.Scope.ALL || more) {
        linkFailures = 0;
        report(table.name, table.failure, null);
        table.failure = null;
        table.failures = 0;
      }
      return more;
    } catch (SQLException e) {
      failure = Failure.ofBase(e);
    } catch (StoreClosedException e) {
      throw e;
    } catch (RuntimeException e) {
      failure = Failure.ofDevice(e);
    }
    if (failure.ofLink()) {
      disconnect();
      report("the base", linkFailure, failure);
      linkFailure = failure;
      linkDue = retryTime(failure, linkFailures++);
    } else {
      if (failure.tooLarge() && !table.shrink()) {
        failure = new Failure(failure.message(), false, true, true);
      }
      linkFailure = null;
      report(table.name, table.failure, failure);
      table.failure = failure;
      table.due = retryTime(failure, table.failures++);
      reporter.observe(table);
    }
    return false;
  }

  /// An exchange with the base outside the schedule.
  interface Exchange<T> {
    T run(Flow table, Link link) throws SQLException;
  }

  /// Runs an exchange for each table, and throws [IncompleteException] if one fails.
  ///
  /// @param verb says in an error what was tried
  <T> List<T> forEach(String verb, Exchange<T> exchange) {
    List<T> results = new ArrayList<>();
    for (Flow table : tables) {
      Failure failure;
      try {
        results.add(exchange.run(table, link));
        continue;
      } catch (SQLException e) {
        failure = Failure.ofBase(e);
      } catch (SqlException e) {
        failure = Failure.ofDevice(e);
      }
      disconnect();
      throw new IncompleteException("cannot " + verb + " " + table.name + ": " + failure.message());
    }
    return results;
  }

  /// The delays are random, so that a fleet does not return all at once.
  private static long retryTime(Failure failure, int earlier) {
    long limit = Math.min(RETRY_NANOS_MAX, RETRY_NANOS_MIN << Math.min(earlier, 20));
    return System.nanoTime()
        + (failure.lasting() && failure.ofLink()
            ? LASTING_RETRY_NANOS
            : ThreadLocalRandom.current().nextLong(limit / 2, limit));
  }

  private void report(String subject, @Nullable Failure before, @Nullable Failure now) {
    if (!logs || closed) {
      return;
    }
    if (now != null && (before == null || !before.message().equals(now.message()))) {
      LOG.log(System.Logger.Level.WARNING, "sync is waiting for " + subject + ": " + now.message());
    } else if (now == null && before != null) {
      LOG.log(System.Logger.Level.INFO, "sync has resumed for " + subject);
    }
  }
}
