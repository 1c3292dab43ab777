package dev.varve.sync.device;

import dev.varve.sql.function.PinAccess;
import dev.varve.sql.storage.outbox.Outbox;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One table's sync in one direction, as the [Sender] schedules it.
///
/// @threads one at a time, except for [#status]
abstract sealed class Flow permits TableSender, TableFetcher {
  final String name;
  final int priority;

  /// When the table is to be looked at next, as a [System#nanoTime].
  long due = System.nanoTime();

  /// Whether the last step left more to do.
  boolean behind = true;

  int failures;
  volatile @Nullable Failure failure;

  Flow(String name, int priority) {
    this.name = name;
    this.priority = priority;
  }

  /// Transfers the next batch of a scope, if there is one, and returns whether more may follow.
  abstract boolean step(Link link, Outbox.Scope scope) throws SQLException;

  /// Compares the table with the base's. After a repair, rows may be waiting to be sent.
  abstract Differences compare(Link link, Comparison.Mode mode) throws SQLException;

  /// Tries each rejected row again.
  abstract void retryRejected(Link link) throws SQLException;

  abstract boolean isCompleteSince(long nanos);

  /// Keeps later batches below the size that has failed. Returns false if they cannot shrink.
  abstract boolean shrink();

  abstract long delivered();

  abstract long rejected();

  abstract TableProgress status(@Nullable Failure ofLink);

  abstract void close();

  /// Makes the table due, and forgets its failure.
  void hurry(long now) {
    due = now;
    behind = true;
    failure = null;
  }

  /// Returns whether the next step counts as progress for [DeviceSync#once].
  boolean isAwaited() {
    return true;
  }

  /// Returns the least wait after the table has caught up.
  long restNanos() {
    return 0;
  }

  boolean hasPins() {
    return false;
  }

  /// Returns the table's [name][Shape#name] on the base.
  abstract String baseName();

  List<PinAccess.Range> pins() {
    return List.of();
  }

  /// Returns the error of a rejected row, or the empty string.
  String rejection() {
    return "";
  }

  /// Returns true once if the base may have an outdated [note][TableNote] of the table.
  abstract boolean takeStaleNote();

  boolean isReportDue() {
    return false;
  }

  void disconnected() {}

  void flush() {}
}
